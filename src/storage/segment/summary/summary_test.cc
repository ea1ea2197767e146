// A summary has exactly the counts of its segment's events, however the segment was made, stays
// small, and notices damage.
#include "storage/segment/summary/summary.h"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <functional>
#include <map>
#include <random>

#include "data/event/line_fields.h"
#include "data/event/row_weights.h"
#include "storage/segment/segment_head.h"
#include "storage/segment/segment_reader.h"
#include "storage/segment/segment_writer.h"
#include "storage/segment/summary/table_choice.h"
#include "storage/segment/summary/weighted_rows.h"

namespace lynxdb::segment::summary {
namespace {

using event::EventBatch;
using ::testing::UnorderedElementsAre;
using Reader = std::shared_ptr<const SegmentReader>;
using Totals = std::map<std::string, std::pair<std::uint64_t, std::uint64_t>>;

constexpr std::int64_t kOneMinute = 60'000'000'000;
constexpr std::size_t kGroupRows = 6000;

void set_texts(EventBatch& batch, std::string_view name,
               const std::function<std::string(std::size_t)>& text_of) {
  event::ColumnBuilder column;
  for (std::size_t row = 0; row < batch.rows(); ++row) column.append_string(text_of(row));
  batch.set(name, column.finish());
}

// Row group `number` of a segment that crosses the year 1970.
EventBatch events_of(std::uint32_t number, std::int64_t gap_ns = kOneMinute / 2000) {
  std::mt19937_64 random(number);
  EventBatch batch(kGroupRows);
  event::ColumnBuilder times;
  event::ColumnBuilder levels;
  const std::vector<event::Value> choices{
      {}, event::Value::string("30"), event::Value::integer(30), event::Value::floating(3.5, 2)};
  for (std::size_t row = 0; row < kGroupRows; ++row) {
    times.append_timestamp((9000 - static_cast<std::int64_t>((number * kGroupRows) + row)) *
                           gap_ns);
    levels.append(choices[random() % choices.size()]);
  }
  batch.set(event::kTime, times.finish());
  batch.set("level", levels.finish());
  set_texts(batch, event::kRaw, [&](auto) { return fmt::format("{:x} {:x}", random(), random()); });
  set_texts(batch, "pod", [&](std::size_t row) { return fmt::format("p{}-{}", number, row % 6); });
  set_texts(batch, "shelf", [](std::size_t row) { return fmt::format("s{}", row % 2); });
  set_texts(batch, "order", [](std::size_t row) { return fmt::format("o{}", row); });
  return batch;
}

struct SummarySegment {
  explicit SummarySegment(bool has_summary = true)
      : writer(sink, {.segment_id = "s",
                      .index = "main",
                      .summary = has_summary ? make_summary_writer() : nullptr}),
        has_notes(has_summary) {}

  void add(const EventBatch& batch) {
    EXPECT_TRUE(writer.add(batch).has_value() && writer.cut().has_value());
    events.push_back(batch);
    if (has_notes) events.back().set(event::kLineFields, event::compare_lines_with_fields(batch));
  }
  void copy(const SummarySegment& input, std::size_t row_group) {
    EXPECT_TRUE(writer.copy_row_group(input.reader, row_group).has_value());
    events.push_back(input.events[row_group]);
  }
  void finish() {
    EXPECT_TRUE(writer.finish({}).has_value());
    reader = *SegmentReader::open(std::make_shared<MemoryByteSource>(sink.bytes()));
  }
  void damage_summary(std::size_t offset) {
    std::string bytes = sink.bytes();
    bytes[reader->footer().summary.bytes.offset + offset] ^= 4;
    reader = *SegmentReader::open(std::make_shared<MemoryByteSource>(bytes));
  }
  Table table() const {
    return *TableReader::fetch(decode_directory(reader->footer())->tables.at(0),
                               *reader->head()->source())
                ->read_table();
  }

  StringSink sink;
  SegmentWriter writer;
  bool has_notes;
  std::vector<EventBatch> events;
  Reader reader;
};

std::vector<std::string> label_names(const Table& table) {
  std::vector<std::string> names(table.labels.size());
  std::ranges::transform(table.labels, names.begin(), &Label::name);
  return names;
}

void expect_exact(const SummarySegment& segment) {
  EXPECT_TRUE(check_summary(*segment.reader->head()).has_value());
  const Table table = segment.table();
  const std::int64_t period = table.minutes * kOneMinute;
  Totals expected;
  for (const EventBatch& batch : segment.events) {
    for (std::size_t row = 0; row < batch.rows(); ++row) {
      const std::int64_t time = (*batch.find(event::kTime))->view(row).as_int();
      const std::int64_t past = ((time % period) + period) % period;
      std::string key = std::to_string(time - past + (past == 0 ? 0 : 1));
      for (const Label& label : table.labels) {
        const event::ColumnPtr* const column = batch.find(label.name);
        event::append_json(column == nullptr ? event::ValueView() : (*column)->view(row),
                           key += ' ');
      }
      ++expected[key].first;
      expected[key].second += (*batch.find(event::kRaw))->view(row).as_string().size();
    }
  }
  Totals found;
  for (const Cell& cell : table.cells) {
    std::string key = std::to_string(slot_start_ns(cell.slot, table.minutes));
    for (const Label& label : table.labels)
      event::append_json((*unpack_values(label.values, {&label.codes[cell.set], 1}))->view(0),
                         key += ' ');
    found[key].first += cell.events;
    found[key].second += cell.bytes;
  }
  EXPECT_EQ(found, expected);
}

TEST(Summary, FindsTheLabelsAndCountsByMinute) {
  SummarySegment segment;
  for (std::uint32_t i = 0; i < 3; ++i) segment.add(events_of(i));
  segment.finish();
  expect_exact(segment);
  EXPECT_THAT(label_names(segment.table()),
              UnorderedElementsAre("level", "pod", "shelf", event::kLineFields));
  EXPECT_EQ(segment.table().minutes, 1);
  EXPECT_LT(segment.reader->footer().summary.bytes.size, segment.sink.bytes().size() / 100);
}

TEST(Summary, CountsTheBytesOfTheLineInAnEnvelope) {
  SummarySegment segment;
  const std::array lines{R"({"log":"a b","stream":"s"})", R"({"log":"other","stream":"s"})",
                         R"({"log":"a b"})"};
  for (std::uint32_t i = 0; i < 3; ++i) {
    EventBatch batch = events_of(i);
    set_texts(batch, event::kRaw, [&](std::size_t row) { return lines[row % 3]; });
    set_texts(batch, "log", [](auto) { return "a b"; });
    segment.add(batch);
  }
  segment.finish();
  std::uint64_t bytes = 0;
  for (const Table table = segment.table(); const Cell& cell : table.cells) bytes += cell.bytes;
  EXPECT_EQ(bytes, kGroupRows * (3 + 5 + 13));
}

TEST(Summary, ASmallSegmentHasNone) {
  SummarySegment segment;
  segment.add(events_of(0));
  segment.finish();
  EXPECT_FALSE(segment.reader->footer().summary.exists());
}

TEST(Summary, SparseEventsGetLongerPeriodsAndLoseTheLargestLabel) {
  SummarySegment segment;
  for (std::uint32_t i = 0; i < 3; ++i) {
    EventBatch batch = events_of(i, kOneMinute / 30);
    set_texts(batch, "host", [](std::size_t row) { return fmt::format("h{}", row % 997); });
    segment.add(batch);
  }
  segment.finish();
  expect_exact(segment);
  EXPECT_GT(segment.table().minutes, 1);
  EXPECT_NE(segment.table().find("pod"), nullptr);
  EXPECT_EQ(segment.table().find("host"), nullptr);
  EXPECT_LT(segment.reader->footer().summary.bytes.size, segment.sink.bytes().size() / 32);
}

TEST(Summary, AMergeTakesAnyInputsAndKeepsOnlyLabelsThatAllHaveRecorded) {
  std::array inputs{SummarySegment(), SummarySegment(false), SummarySegment(), SummarySegment()};
  for (std::uint32_t i = 0; i < 12; ++i) {
    EventBatch batch = events_of(i, kOneMinute / (i < 9 ? 2000 : 30));
    if (i == 1) batch.set("shelf", *batch.find("order"));
    if (i == 10) set_texts(batch, "team", [](auto) { return "t"; });
    inputs[i / 3].add(batch);
  }
  for (SummarySegment& input : inputs) input.finish();
  inputs[2].damage_summary(9);
  SummarySegment merged;
  for (std::size_t i = 0; i < 12; ++i) merged.copy(inputs[i / 3], i % 3);
  merged.finish();
  expect_exact(merged);
  EXPECT_THAT(label_names(merged.table()),
              UnorderedElementsAre("level", "pod", "team", event::kLineFields));
}

TEST(Summary, NothingRemainsOfRowsThatAreNotCopied) {
  SummarySegment input;
  SummarySegment without;
  for (std::uint32_t i = 0; i < 4; ++i) {
    EventBatch batch = events_of(i);
    if (i == 1)
      set_texts(batch, "secret", [](auto) { return "x"; });
    else
      without.add(batch);
    input.add(batch);
  }
  input.finish();
  without.finish();
  SummarySegment erased;
  for (const std::size_t i : {0U, 2U, 3U}) erased.copy(input, i);
  erased.finish();
  const auto bytes_of = [](const SummarySegment& segment) {
    const Section& section = segment.reader->footer().summary;
    return segment.sink.bytes().substr(section.bytes.offset, section.bytes.size);
  };
  expect_exact(erased);
  EXPECT_EQ(bytes_of(erased), bytes_of(without));
}

TEST(Summary, EveryChangedByteAndEveryCutDirectoryIsNoticed) {
  SummarySegment segment;
  for (std::uint32_t i = 0; i < 3; ++i) segment.add(events_of(i));
  segment.finish();
  Footer footer = segment.reader->footer();
  for (std::size_t at = 0; at < footer.summary.bytes.size; ++at) {
    segment.damage_summary(at);
    const Result<> checked = check_summary(*segment.reader->head());
    ASSERT_TRUE(!checked && checked.error().code == ErrorCode::kCorruption) << at;
  }
  while (footer.summary.directory.size() > 1) {
    footer.summary.directory.pop_back();
    EXPECT_FALSE(decode_directory(footer).has_value());
  }
}

// 2,000 pods of 4 services, with one event of 7 bytes in each of 30 minutes.
Table busy_table() {
  Table table{.sets = 2000, .labels = {{"pod"}, {"service", {"sa", "sb", "sc", "sd"}}}};
  for (std::uint32_t set = 0; set < table.sets; ++set) {
    table.labels[0].values.push_back(fmt::format("s{}", set));
    table.labels[0].codes.push_back(set);
    table.labels[1].codes.push_back(set % 4);
    for (std::int32_t slot = 1; slot < 60; slot += 2) table.cells.push_back({0, set, slot, 1, 7});
  }
  return table;
}

TEST(Summary, RollupsAndTablesOfSeveralPagesGiveTheSameRows) {
  const std::vector<Table> tables = with_rollups(busy_table(), {});
  ASSERT_EQ(tables.size(), 3U);
  EXPECT_EQ(tables[1].cells.size(), 4U * 30);
  EXPECT_EQ(tables[2].cells.size(), 2000U * 2);
  Footer footer;
  footer.rows = 60'000;
  footer.time_max_ns = (30 * kOneMinute) - 1;
  footer.columns = {"service", "pod"};
  const EncodedSummary encoded = encode_summary(tables, footer);
  footer.summary = {{0, encoded.bytes.size()}, encoded.directory};
  MemoryByteSource source(encoded.bytes);
  const Directory directory = *decode_directory(footer);
  for (const StoredTable& stored : directory.tables) {
    WeightedRows rows = *WeightedRows::open(*TableReader::fetch(stored, source),
                                            {{15 * kOneMinute}, footer.time_max_ns}, "main");
    Totals found;
    while (rows.has_more()) {
      const EventBatch batch = *rows.next();
      for (std::size_t row = 0; row < batch.rows(); ++row) {
        const auto at = [&](std::string_view name) { return (*batch.find(name))->view(row); };
        auto& [events, bytes] = found[event::text(at("service"))];
        events += static_cast<std::uint64_t>(at(event::kRowEvents).as_int());
        bytes += static_cast<std::uint64_t>(at(event::kRowLineBytes).as_int());
      }
    }
    const std::pair<std::uint64_t, std::uint64_t> each{500 * 15, 500 * 15 * 7};
    EXPECT_EQ(found, (Totals{{"a", each}, {"b", each}, {"c", each}, {"d", each}}));
  }
}

}  // namespace
}  // namespace lynxdb::segment::summary
