// What is done for many groups changes no answer: sharing them between workers, spilling some,
// choosing the first before rows are made, and leaving them unsorted.
#include <fmt/format.h>
#include <gmock/gmock.h>

#include <algorithm>
#include <map>
#include <random>

#include "query/engine/testing/aggregation_harness.h"

namespace lynxdb::query {
namespace {

using testing::Harness;
using testing::HarnessOptions;

// Keys of every type; many are equal as text, or in order only.
std::string any_key(std::mt19937& random, unsigned values) {
  const unsigned n = static_cast<unsigned>(random() % values);
  switch (random() % 12) {
    case 0:
      return random() % 4 == 0 ? "null" : n % 2 == 0 ? "true" : "\"true\"";
    case 1:
      return fmt::format("{}", n);
    case 2:
      return fmt::format("\"{}\"", n);
    case 3:
      return fmt::format("\"{}.0\"", n);
    case 4:
      return fmt::format("{}.5", n);
    case 5:
      return fmt::format("[\"u{}\",{}]", n, n);
    case 6:
      return fmt::format("\"-1{:022}\"", n);
    case 7:
      return fmt::format("\"u{}\"", n);
    default:
      return fmt::format("\"/api/v1/orders/{}\"", n * 7919);
  }
}

std::vector<std::string> lines_of_many_groups(unsigned seed) {
  std::mt19937 random(seed);
  std::vector<std::string> lines;
  for (int i = 0; i < 1200; ++i) {
    const std::string key = any_key(random, 60);
    const std::string other = any_key(random, 2);
    const std::string value = any_key(random, 5);
    lines.push_back(
        fmt::format(R"({{"_time":{},"k":{},"g":{},"x":{}}})", i % 97, key, other, value));
  }
  return lines;
}

std::vector<HarnessOptions> ways_to_share() {
  constexpr std::size_t kNever = std::size_t{1} << 30U;
  const auto with = [](SharedGroups::Limits limits, std::size_t memory_bytes = 1U << 30U) {
    return HarnessOptions{
        .parts = 3, .rows_per_batch = 100, .memory_bytes = memory_bytes, .sharing = limits};
  };
  return {with({1, kNever, kNever, kNever}), with({30, 150, kNever, kNever}),
          with({kNever, 20, kNever, 100'000}), with({kNever, 60, kNever, kNever}, 400'000)};
}

TEST(ManyGroups, AreTheSameWhenWorkersShareThem) {
  const std::vector<std::string> lines = lines_of_many_groups(1);
  for (const char* command :
       {"stats count, sum(x), dc(x), p90(x), values(x), list(x), first(x), latest(x) by k",
        "stats count(x), max(x) by g, k", "top limit=3 k", "rare limit=2 g by k",
        "timechart span=30s limit=4 count by k", "timechart dc(x) by k"}) {
    const auto expected = Harness({.rows_per_batch = 100}).stage(command, lines);
    ASSERT_GT(expected.size(), 1U) << command << expected[0];
    for (const HarnessOptions& options : ways_to_share())
      EXPECT_EQ(Harness(options).stage(command, lines), expected) << command;
  }
}

// Without a limit no count is left out before the sort. Rows of a group begin alike, up to `k`.
TEST(ManyGroups, TopByGivesTheFirstRowsOfEachGroupWithTheSharesOfAll) {
  const std::vector<std::string> lines = lines_of_many_groups(3);
  for (const char* form :
       {"top limit={} k by g", "rare limit={} k by g", "top limit={} k by g, x"}) {
    const auto command = [&](int limit) { return fmt::format(fmt::runtime(form), limit); };
    const auto all = Harness({.rows_per_batch = 100}).stage(command(0), lines);
    for (const int limit : {1, 2}) {
      std::map<std::string, int> seen;
      std::vector<std::string> expected;
      for (const std::string& row : all)
        if (seen[row.substr(0, row.find("\"k\":"))]++ < limit) expected.push_back(row);
      ASSERT_LT(expected.size(), all.size());
      EXPECT_EQ(Harness({.rows_per_batch = 100}).stage(command(limit), lines), expected) << form;
      for (const HarnessOptions& options : ways_to_share())
        EXPECT_EQ(Harness(options).stage(command(limit), lines), expected) << form;
    }
  }
}

TEST(ManyGroups, GoToDiskBeyondTheirLimitThoughTheQueryHasMemory) {
  const std::vector<std::string> lines = lines_of_many_groups(2);
  Harness roomy(ways_to_share()[0]);
  Harness limited(ways_to_share()[2]);
  EXPECT_EQ(limited.stage("stats list(x) by k, g", lines),
            roomy.stage("stats list(x) by k, g", lines));
  EXPECT_EQ(roomy.spilled_bytes(), 0U);
  EXPECT_GT(limited.spilled_bytes(), 0U);
}

// As segments give them: a dictionary for each batch. Every seventh row has no id.
event::EventBatch batch_of_ids(std::size_t first_id, std::size_t ids, std::size_t rows,
                               std::map<std::string, int>& counts) {
  event::ColumnBuilder entries;
  for (std::size_t i = 0; i < ids; ++i)
    entries.append_string(fmt::format("trace-{:014}", first_id + i));
  const event::ColumnPtr dictionary = entries.finish();
  std::vector<std::uint32_t> codes(rows);
  event::NullBitmap nulls;
  for (std::size_t row = 0; row < rows; ++row) {
    if (row % 7 == 0) {
      nulls.set(row);
      continue;
    }
    codes[row] = static_cast<std::uint32_t>(row * 31 % ids);
    ++counts[std::string(dictionary->string_values()[codes[row]])];
  }
  event::EventBatch batch(rows);
  batch.set("id", event::Column::dictionary(std::move(codes), dictionary, std::move(nulls)));
  return batch;
}

TEST(ManyGroups, CountIdsThatComeAndGoInMemoryAndOnDisk) {
  std::map<std::string, int> counts;
  std::vector<event::EventBatch> batches;
  for (std::size_t i = 0; i < 12; ++i) batches.push_back(batch_of_ids(i * 900, 1000, 2000, counts));
  std::vector<std::string> expected;
  for (const auto& [id, count] : counts)
    expected.push_back(fmt::format(R"({{"id":"{}","n":{},"d":1}})", id, count));
  constexpr std::size_t kNever = std::size_t{1} << 30U;
  for (const std::size_t resident_bytes : {kNever, std::size_t{300'000}}) {
    Harness harness({.parts = 2, .sharing = {{kNever, kNever, 1, resident_bytes}}});
    std::vector<std::string> rows =
        harness.stage("stats count(id) AS n, dc(id) AS d by id", batches);
    std::erase(rows, R"({"id":null,"n":0,"d":0})");
    EXPECT_EQ(rows, expected);
    EXPECT_EQ(harness.spilled_bytes() > 0, resident_bytes != kNever);
  }
}

// Ids that come once, then the same ones again and again, then new ones.
std::vector<std::string> lines_of_changing_ids() {
  std::vector<std::string> lines;
  std::mt19937 random(5);
  for (unsigned i = 0; i < 4000; ++i) {
    const unsigned id = i < 600 || i >= 3000 ? i : i % 600;
    lines.push_back(fmt::format(R"({{"_time":{},"k":{},"x":{}}})", i % 7, id, any_key(random, 9)));
  }
  return lines;
}

TEST(ManyGroups, AreTheSameWhenTheirRowsWaitInMemoryOrOnDisk) {
  constexpr std::size_t kNever = std::size_t{1} << 30U;
  const std::vector<std::string> lines = lines_of_changing_ids();
  for (const char* command : {"stats count, sum(x), list(x) by k", "stats first(x), last(x) by k",
                              "stats earliest(x), latest(x) by k", "top limit=3 k"}) {
    const auto expected = Harness({.rows_per_batch = 200}).stage(command, lines);
    // The groups of top are only counts. Its 1,600 keys need more than this, however they are
    // shared.
    const std::size_t too_little = std::string_view(command).starts_with("top") ? 50'000 : 150'000;
    for (const auto& [resident, memory] :
         {std::pair{kNever, kNever}, {20'000, kNever}, {kNever, too_little}}) {
      Harness harness({.parts = 2,
                       .rows_per_batch = 200,
                       .memory_bytes = memory,
                       .sharing = {{1, kNever, kNever, resident}}});
      EXPECT_EQ(harness.stage(command, lines), expected) << command;
      EXPECT_EQ(harness.spilled_bytes() > 0, std::min(resident, memory) != kNever) << command;
    }
  }
}

TEST(ManyGroups, DoNotKeepRowsThatAreLargerThanTheirGroups) {
  constexpr std::size_t kNever = std::size_t{1} << 30U;
  std::vector<std::string> lines;
  for (int i = 0; i < 1000; ++i)
    lines.push_back(fmt::format(R"({{"ids":[{},{}],"body":"{:x>1000}"}})", i, -i - 1, i));
  Harness harness({.parts = 2, .rows_per_batch = 250, .sharing = {{1, kNever, kNever, 800'000}}});
  EXPECT_EQ(harness.stage("stats count(body) by ids", lines).size(), 2000U);
  EXPECT_EQ(harness.spilled_bytes(), 0U);
}

// What SharedGroups makes of batches in which each id has that many rows.
struct SharedIds {
  std::size_t batches_before_sharing = 0;
  std::size_t partitions_with_rows = 0;
};

SharedIds share_ids(std::size_t rows_per_id, bool come_again) {
  constexpr std::size_t kRows = 20'000;
  Harness harness;
  const auto spec =
      (*make_stage(std::get<spl2::StatsCommand>(testing::command_of("stats count by id").node), {}))
          ->spec();
  const auto shared = SharedGroups::make(spec, harness.execution(), 1);
  PartialAggregation part(spec, harness.execution(), shared);
  SharedIds result;
  for (std::size_t b = 0; b < 12; ++b) {
    std::vector<std::int64_t> ids(kRows);
    for (std::size_t row = 0; row < kRows; ++row)
      ids[row] = static_cast<std::int64_t>(((come_again ? b % 2 : b) * kRows + row) / rows_per_id);
    event::EventBatch batch(kRows);
    batch.set("id", event::Column::ints(std::move(ids)));
    EXPECT_TRUE(part.consume(batch));
    result.batches_before_sharing += shared->is_used() ? 0 : 1;
  }
  const auto partitions = shared->finish();
  for (const GroupPartition& partition : *partitions)
    result.partitions_with_rows += partition.blocks.empty() ? 0 : 1;
  return result;
}

TEST(ManyGroups, AreSharedWhileKeysKeepComingAndWaitAsRowsWhileTheyHardlyRepeat) {
  const SharedIds unique = share_ids(1, false);
  EXPECT_EQ(unique.batches_before_sharing, 0U);
  EXPECT_EQ(unique.partitions_with_rows, kGroupPartitions - 1);
  EXPECT_EQ(share_ids(1, true).partitions_with_rows, 0U);
  const SharedIds traces = share_ids(5, false);
  EXPECT_EQ(traces.batches_before_sharing, 7U);
  EXPECT_EQ(traces.partitions_with_rows, 0U);
  EXPECT_EQ(share_ids(5, true).batches_before_sharing, 12U);
}

TEST(ManyGroups, StayWithTheirWorkerWhileMostRowsFindTheirGroup) {
  constexpr std::size_t kNever = std::size_t{1} << 30U;
  for (const std::size_t rows_per_id : {2U, 4U}) {
    Harness harness;
    const auto spec =
        (*make_stage(std::get<spl2::StatsCommand>(testing::command_of("stats count by id").node),
                     {}))
            ->spec();
    const auto shared = std::make_shared<SharedGroups>(
        spec, harness.execution(), SharedGroups::Limits{kNever, 100, kNever, kNever});
    PartialAggregation part(spec, harness.execution(), shared);
    std::vector<std::int64_t> ids(1000);
    for (std::size_t row = 0; row < ids.size(); ++row)
      ids[row] = static_cast<std::int64_t>(row / rows_per_id);
    event::EventBatch batch(ids.size());
    batch.set("id", event::Column::ints(std::move(ids)));
    ASSERT_TRUE(part.consume(batch));
    ASSERT_TRUE(part.consume(batch.slice(0, 10)));
    EXPECT_EQ(shared->is_used(), rows_per_id == 2);
  }
}

bool shares_pairs_of(std::uint32_t firsts, std::uint32_t seconds) {
  constexpr std::size_t kRows = 50'000;
  Harness harness;
  const auto spec =
      (*make_stage(std::get<spl2::StatsCommand>(testing::command_of("stats count by a, b").node),
                   {}))
          ->spec();
  const auto shared = SharedGroups::make(spec, harness.execution(), 1);
  PartialAggregation part(spec, harness.execution(), shared);
  std::mt19937 random(1);
  const auto below = [&](std::uint32_t limit) {
    std::vector<std::int64_t> values(kRows);
    for (std::int64_t& value : values) value = static_cast<std::int64_t>(random() % limit);
    return event::Column::ints(std::move(values));
  };
  for (int b = 0; b < 2; ++b) {
    event::EventBatch batch(kRows);
    batch.set("a", below(firsts));
    batch.set("b", below(seconds));
    EXPECT_TRUE(part.consume(batch));
  }
  return shared->is_used();
}

TEST(ManyGroups, AreSharedEarlyIfFewValuesMakeManyPairs) {
  EXPECT_TRUE(shares_pairs_of(5000, 5000));
  EXPECT_FALSE(shares_pairs_of(300, 300));
  EXPECT_FALSE(shares_pairs_of(80'000, 5));
}

TEST(ManyGroups, AreAllThereInAnyOrder) {
  const std::vector<std::string> lines = lines_of_many_groups(3);
  auto expected = Harness().stage("stats count by k, g", lines);
  std::ranges::sort(expected);
  std::vector<HarnessOptions> ways = ways_to_share();
  ways.push_back({.parts = 2});
  ways.push_back({.parts = 2, .rows_per_batch = 100, .memory_bytes = 50'000});
  for (HarnessOptions& options : ways) {
    options.context.any_order = true;
    auto rows = Harness(options).stage("stats count by k, g", lines);
    std::ranges::sort(rows);
    EXPECT_EQ(rows, expected);
  }
}

std::vector<std::string> sorted_head(const std::vector<std::string>& rows, const FirstRows& first) {
  std::vector<spl2::SortKey> keys;
  for (const FirstRows::By& by : first.order) keys.push_back({by.column, by.descending, {}});
  Harness harness;
  const OperatorPtr sorted = make_sort(testing::operator_of({testing::batch_of_json(rows, 0)}),
                                       keys, first.count, harness.execution());
  return *testing::drain(*sorted);
}

TEST(ManyGroups, SeriesAreChosenByTheirExactTotals) {
  std::vector<std::string> lines;
  for (int i = 0; i < 3; ++i)
    lines.push_back(fmt::format(R"({{"_time":0,"k":"s{0}","v":176847120000000000{0}}})", i));
  EXPECT_THAT(Harness().stage("timechart span=5m limit=1 useother=false sum(v) by k", lines),
              ::testing::ElementsAre(::testing::HasSubstr("s2")));
}

TEST(ManyGroups, PercentilesOfOneFieldAreThoseOfEachAlone) {
  const std::vector<std::string> lines = lines_of_many_groups(5);
  const auto apart =
      Harness().stage("stats p10(x) AS a, count, p90(eval(coalesce(x, x))) AS b by k", lines);
  ASSERT_GT(apart.size(), 100U) << apart[0];
  for (const HarnessOptions& options : ways_to_share())
    EXPECT_EQ(Harness(options).stage("stats p10(x) AS a, count, p90(x) AS b by k", lines), apart);
}

TEST(ManyGroups, KeepTheFirstOfAnySortWithTiesInTheOrderOfRows) {
  const std::vector<std::string> lines = lines_of_many_groups(4);
  const std::string command = "stats count, sum(x) AS s, max(x) AS m, values(x) AS v by k, g";
  const auto all = Harness().stage(command, lines);
  const std::vector<std::vector<FirstRows::By>> orders = {
      {{"count", true}},
      {{"count", false}},
      {{"count", false}, {"k", true}},
      {{"g", false}, {"s", true}},
      {{"s", false}},
      {{"m", true}, {"count", true}, {"g", true}},
      {{"count", true}, {"v", true}, {"k", false}}};
  std::size_t turn = 0;
  for (const auto& order : orders) {
    for (const std::uint64_t count : {1U, 25U}) {
      SCOPED_TRACE(fmt::format("{} of order {}", count, turn / 2));
      const FirstRows first{order, count};
      const auto expected = sorted_head(all, first);
      for (HarnessOptions options : {HarnessOptions{.parts = 2}, ways_to_share()[turn++ % 4]}) {
        options.context.first_rows = first;
        const auto rows = Harness(options).stage(command, lines);
        EXPECT_EQ(sorted_head(rows, first), expected);
        if (!options.sharing) EXPECT_LT(rows.size(), all.size() / 2);
      }
    }
  }
}

}  // namespace
}  // namespace lynxdb::query
