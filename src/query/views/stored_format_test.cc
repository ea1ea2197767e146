// Views store these bytes, so a change here needs a new feature level (docs/formats/views.md).
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <random>

#include "consensus/metadata/views.h"
#include "query/groups/aggregates/packed_values.h"
#include "query/views/layout.h"

namespace lynxdb::views {
namespace {

std::string as_hex(std::string_view bytes) {
  std::string text;
  for (const char c : bytes) text += fmt::format("{:02x}", static_cast<unsigned char>(c));
  return text;
}

spl2::Aggregate aggregate_named(const std::string& function) {
  const std::string text = "| stats " + function + "(x)";
  return make_layout({&text, 1}).value()->states.back();
}

std::string state_of(const std::string& function, const event::ColumnPtr& values) {
  const auto states = query::make_states(aggregate_named(function));
  states->resize(1);
  states->update(std::vector<std::uint32_t>(values->size()), values.get(), {});
  std::string bytes;
  states->encode(0, bytes);
  if (function == "median") query::pack_percentile_state(bytes);
  return bytes;
}

TEST(ViewFormat, StatesKeepTheirBytes) {
  const std::pair<const char*, const char*> known[] = {
      {"count", "03"},
      {"median", "924e000203010400"},
      {"sum", "03000d000000000000000000000000000000"},
      {"avg", "03000d000000000000000000000000000000"},
      {"min", "020300000000000000"},
      {"max", "020700000000000000"},
      {"range", "020300000000000000020700000000000000"},
      {"stdev",
       "0300000000000008400000000000001c40000d00000000000000000000000000000000430000000000000000000"
       "0000000000000"},
      {"sumsq", "030043000000000000000000000000000000"},
      {"dc", "03e32cb66b0001ae112dbf4527f9cbe3da"},
      {"values", "00020202030000000000000001020700000000000000"},
      {"mode", "020202030000000000000001020700000000000000"}};
  for (const auto& [function, hex] : known)
    EXPECT_EQ(as_hex(state_of(function, event::Column::ints({3, 7, 3}))), hex) << function;
}

TEST(ViewFormat, PackingKeepsEveryValue) {
  std::mt19937 random(1);
  for (const double divisor : {1.0, 100.0, 1e6, 7.0, 1e-15}) {
    std::vector<double> values(101);
    for (double& value : values) value = (static_cast<int>(random() % 200) - 100) / divisor;
    const std::string state = state_of("median", event::Column::floats(values));
    std::ranges::sort(values);
    for (const unsigned rank : {0U, 25U, 50U, 100U}) {
      spl2::Aggregate aggregate = aggregate_named("median");
      aggregate.percentile = rank;
      const auto states = query::make_states(aggregate);
      std::string_view cut = std::string_view(state).substr(0, state.size() - 1);
      EXPECT_FALSE(states->decode_append(cut));
      std::string_view bytes = state;
      ASSERT_TRUE(states->decode_append(bytes));
      EXPECT_EQ(states->current(0).as_float(), values[rank]) << divisor;
    }
  }
}

TEST(ViewFormat, TheRecordKeepsItsBytesAndRefusesAnyPrefix) {
  const metadata::View view{.created_ns = 5,
                            .groups_max = 10,
                            .current = {.queries = {"q"},
                                        .phase = metadata::ViewPhase::kReady,
                                        .cursor_ns = 0,
                                        .checkpoint = {7},
                                        .parts = {{"k", 9, 8, 7, 6, 5, 4, 2, 3}}}};
  const metadata::Record record = put_view(view).record;
  EXPECT_EQ(as_hex(record.body),
            "01000500000a0000000000"
            "010101710200000107"
            "0100016b0908070605040203"
            "00000000000000");
  EXPECT_TRUE(metadata::decode_view(record).value() == view);
  for (std::size_t size = 0; size < record.body.size(); ++size)
    EXPECT_FALSE(metadata::decode_view({.body = record.body.substr(0, size)})) << size;
}

}  // namespace
}  // namespace lynxdb::views
