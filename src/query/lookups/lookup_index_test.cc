// An index finds the same rows, in the same order, as comparing the event with every row would.
#include "query/lookups/lookup_index.h"

#include <fnmatch.h>
#include <gmock/gmock.h>
#include <strings.h>

#include <algorithm>
#include <map>
#include <optional>

#include "platform/base/random.h"
#include "query/execution/testing/batch_source.h"
#include "query/lookups/testing.h"

namespace lynxdb::lookups {
namespace {

using base::testing::outcome_of;
using event::Value;

// Each address of the test with its family and leading bits, so that the reference parses nothing.
const std::map<std::string, std::string> kAddressBits = {
    {"10.0.0.0", "4:00001010000000000000000000000000"},
    {"10.0.0.1", "4:00001010000000000000000000000001"},
    {"10.64.0.0", "4:00001010010000000000000000000000"},
    {"138.0.0.0", "4:10001010000000000000000000000000"},
    {"a00::", "6:00001010000000000000000000000000"},
    {"A40:0::", "6:00001010010000000000000000000000"}};

std::string random_key(base::Random& random, MatchMode mode, bool is_cell) {
  const auto pick = [&](const std::vector<std::string>& all) {
    return all[random.below(all.size())];
  };
  if (mode == MatchMode::kCidr) {
    if (random.chance(10)) return pick({"x", "10.0.0", "10.0.0.0/33", "10.0.0.0/", "10.0.0.0/8x"});
    const auto address = std::next(kAddressBits.begin(), static_cast<int>(random.below(6)));
    return address->first +
           (is_cell ? pick({"", "/0", "/1", "/8", "/9", "/10", "/31", "/32"}) : "");
  }
  if (mode != MatchMode::kWildcard) return pick({"a", "A", "aa", "7", "*"});
  std::string text;
  // Long enough to pass the length at which the index cuts a pattern's fixed part.
  for (auto left = random.between(1, 4); left > 0; --left)
    text += is_cell && random.chance(50) ? "*" : pick({"a", "b", std::string(25, 'a')});
  return text;
}

// The length of the network's prefix, or 0 in other modes. Nothing if the cell does not match.
std::optional<std::size_t> reference_match(MatchMode mode, const std::string& cell,
                                           const std::string& text) {
  const auto only_if = [](bool matches, std::size_t bits = 0) {
    return matches ? std::optional(bits) : std::nullopt;
  };
  if (cell.empty()) return std::nullopt;
  if (mode == MatchMode::kExact) return only_if(cell == text);
  if (mode == MatchMode::kNoCase) return only_if(::strcasecmp(cell.c_str(), text.c_str()) == 0);
  if (mode == MatchMode::kWildcard) return only_if(::fnmatch(cell.c_str(), text.c_str(), 0) == 0);
  const std::size_t slash = cell.find('/');
  const auto network = kAddressBits.find(cell.substr(0, slash));
  if (network == kAddressBits.end() || !kAddressBits.contains(text) || cell.ends_with('/') ||
      cell.ends_with('x') || cell.ends_with("/33"))
    return std::nullopt;
  const std::size_t whole = network->second[0] == '4' ? 32 : 128;
  const std::size_t bits = slash == std::string::npos ? whole : std::stoul(cell.substr(slash + 1));
  return only_if(kAddressBits.at(text).starts_with(network->second.substr(0, 2 + bits)), bits);
}

std::vector<std::uint32_t> reference_matches(const std::vector<MatchMode>& modes,
                                             const event::EventBatch& table,
                                             const std::vector<Value>& values) {
  const auto ranked =
      static_cast<std::size_t>(std::ranges::find(modes, MatchMode::kCidr) - modes.begin());
  std::multimap<std::size_t, std::uint32_t, std::greater<>> by_prefix;
  for (std::uint32_t row = 0; row < table.rows(); ++row) {
    std::size_t prefix = 0;
    std::size_t matched = 0;
    for (std::size_t i = 0; i < modes.size() && !values[i].is_null(); ++i) {
      const std::string cell = event::text(table.fields()[i].column->view(row));
      const Value list = Value::list({values[i]});
      for (const Value& element : list.as_list()) {
        const auto bits = reference_match(modes[i], cell, event::text(element));
        if (!bits) continue;
        if (i == ranked) prefix = *bits;
        ++matched;
        break;
      }
    }
    if (matched == modes.size()) by_prefix.emplace(prefix, row);
  }
  std::vector<std::uint32_t> rows;
  for (const auto& [prefix, row] : by_prefix) rows.push_back(row);
  return rows;
}

event::ColumnPtr random_keys(base::Random& random, MatchMode mode, bool is_table, bool has_lists) {
  const auto scalar = [&] {
    const std::string text = random_key(random, mode, is_table);
    return text == "7" && random.chance(50) ? Value::integer(7) : Value::string(text);
  };
  std::vector<Value> values(is_table ? 30 : 12);
  for (Value& value : values)
    if (random.chance(90))
      value = has_lists && random.chance(40) ? Value::list({scalar(), scalar()}) : scalar();
  return event::Column::mixed(std::move(values));
}

TEST(LookupIndex, AgreesWithABruteForceSearch) {
  std::size_t total = 0;
  for (std::uint64_t seed = 0; seed < 400; ++seed) {
    SCOPED_TRACE(seed);
    base::Random random(seed);
    IndexSpec spec;
    event::EventBatch cells(30);
    std::vector<event::ColumnPtr> events;
    const bool has_lists = random.chance(30);
    for (std::size_t i = 0; i <= seed % 3; ++i) {
      spec.keys.push_back(i);
      spec.modes.push_back(static_cast<MatchMode>(random.below(4)));
      cells.set("k" + std::to_string(i), random_keys(random, spec.modes[i], true, false), true);
      events.push_back(random_keys(random, spec.modes[i], false, has_lists));
    }
    testing::TestQuery query;
    query.execution.threads = random.between(1, 2);
    query::testing::BatchSource blocks({cells.slice(0, 7), cells.slice(7, 1), cells.slice(8, 22)});
    const TablePtr table = table_of_rows(blocks, query.execution).value();
    base::MemoryReservation memory(query.execution.memory);
    const auto index = load_index(*table, spec, query.execution, memory).value();
    const std::size_t max = random.chance(50) ? 100 : random.between(1, 3);
    const Matches matches = index->matcher.match(events, max, query.execution.memory).value();
    for (std::size_t row = 0; row < events[0]->size(); ++row) {
      std::vector<Value> values;
      for (const event::ColumnPtr& column : events) values.push_back(column->value(row));
      std::vector<std::uint32_t> expected = reference_matches(spec.modes, cells, values);
      expected.resize(std::min(expected.size(), max));
      ASSERT_EQ(std::vector(matches.of(row).begin(), matches.of(row).end()), expected)
          << ::testing::PrintToString(values) << " in" << testing::rows_text(cells);
      total += expected.size();
    }
  }
  EXPECT_GT(total, 3000U);
}

// Looks up the first field of `events` in the first column, and outputs the second as `out`.
Result<std::string> look_up(const std::string& csv, event::EventBatch events,
                            query::Execution& execution, bool only_new = false) {
  base::MemoryReservation memory(execution.memory);
  const auto index = TRY(
      load_index(**testing::csv_table(csv), {{0}, {MatchMode::kExact}, {1}}, execution, memory));
  const Matches matches =
      TRY(index->matcher.match({&events.fields()[0].column, 1}, 10'000, execution.memory));
  const MatchedField field{"out", index->outputs[0], only_new};
  TRY(set_matched_fields({&field, 1}, matches, execution.memory, events));
  return testing::rows_text(events);
}

event::EventBatch events_of(const std::string& csv) {
  return testing::blocks_of(**testing::csv_table(csv))->front();
}

TEST(LookupIndex, OutputsValuesAndListsAndLeavesOtherEventsAlone) {
  testing::TestQuery query;
  const std::string teams = "user,team\namy,red\nbob,red\nbob,\nbob,green\ncy,\n";
  const event::EventBatch events = events_of("user,out\namy,old\nbob,\ncy,old\ndi,old\n");
  EXPECT_EQ(*look_up(teams, events, query.execution),
            R"( / "amy" "red" / "bob" ["red","green"] / "cy" null / "di" "old")");
  EXPECT_EQ(*look_up(teams, events, query.execution, true),
            R"( / "amy" "old" / "bob" ["red","green"] / "cy" "old" / "di" "old")");
  EXPECT_EQ(*look_up("user,team\n", events, query.execution), testing::rows_text(events));

  event::NullBitmap nulls;
  nulls.set(3);
  event::EventBatch coded(4);
  coded.set("user",
            event::Column::dictionary({1, 0, 1, 0}, *events.slice(0, 2).find("user"), nulls));
  EXPECT_EQ(*look_up(teams, coded, query.execution),
            R"( / "bob" ["red","green"] / "amy" "red" / "bob" ["red","green"] / null null)");
}

TEST(LookupIndex, GivesTheRightAnswerOrNamesTheMemoryLimit) {
  std::string csv = "k,v\n";
  for (int i = 0; i < 4200; ++i) csv += std::to_string(i) + (i % 3 == 0 ? ",\n" : ",x\n");
  testing::TestQuery roomy;
  EXPECT_EQ(*look_up(csv, events_of("k\n4199\n3\n4200\n"), roomy.execution),
            R"( / 4199 "x" / 3 null / 4200 null)");

  std::string one_key = "k,v\n";
  for (int i = 0; i < 100; ++i) one_key += "1,x\n";
  std::size_t bytes = 1000;
  for (;; bytes += bytes / 2) {
    testing::TestQuery query(bytes);
    const auto rows = look_up(one_key, events_of(one_key), query.execution);
    EXPECT_EQ(query.execution.memory.used_bytes(), 0U);
    if (rows) {
      EXPECT_EQ(std::ranges::count(*rows, 'x'), 100 + (100 * 100));
      break;
    }
    ASSERT_THAT(outcome_of(rows), ::testing::StartsWith("out_of_budget"));
  }
  EXPECT_GT(bytes, sizeof(Value) * 100 * 100 / 2);
}

TEST(LookupIndex, PassesOnErrorsOfTheTableAndCancellation) {
  testing::TestQuery query;
  const event::EventBatch events = events_of("k\n1\n");
  EXPECT_THAT(outcome_of(look_up("k,v\n1,2,3\n", events, query.execution)),
              ::testing::HasSubstr("line 2"));
  query.execution.cancellation.cancel();
  EXPECT_THAT(outcome_of(look_up("k,v\n1,2\n", events, query.execution)),
              ::testing::StartsWith("cancelled"));
}

}  // namespace
}  // namespace lynxdb::lookups
