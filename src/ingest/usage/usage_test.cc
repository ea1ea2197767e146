// Quotas hold over all nodes, whatever the size of the batches, and the history stays bounded.
#include <gtest/gtest.h>

#include <deque>
#include <random>

#include "ingest/usage/history.h"
#include "ingest/usage/quotas.h"

namespace lynxdb::usage {
namespace {

using namespace std::chrono_literals;

constexpr std::int64_t kNoonS = 20'000 * kSecondsPerDay + 43'200;
const Subject kWeb{Subject::Kind::kIndex, "web"};

struct Nodes {
  Nodes(std::size_t count, const LimitSettings& settings) {
    for (std::size_t i = 0; i < count; ++i)
      quotas
          .emplace_back(clock, "n" + std::to_string(i),
                        [this](base::Severity, std::string_view line) { log.emplace_back(line); })
          .set_limits({{{kWeb, settings}}});
  }

  void share() {
    for (Quotas& from : quotas) {
      const QuotaReport news = *QuotaReport::decode(from.take_news().encode());
      for (Quotas& to : quotas)
        if (&to != &from) to.hear(news);
    }
  }

  base::ManualClock clock{kNoonS * 1'000'000'000};
  std::deque<Quotas> quotas;
  std::vector<std::string> log;
};

TEST(Quotas, AFloodGetsTheWholeRateThroughOneNodeOrMany) {
  constexpr std::int64_t kRate = 10'000;
  constexpr std::int64_t kSeconds = 120;
  for (const std::size_t flooded : {1U, 2U, 5U}) {
    for (const std::int64_t batch_bytes : {300, 50'000}) {
      Nodes nodes(5, {.bytes_per_second = kRate});
      std::mt19937 random(7);
      std::int64_t admitted = 0;
      for (int tick = 0; tick < kSeconds * 100; ++tick) {
        nodes.clock.advance(10ms);
        if (tick % 50 == 0) nodes.share();
        Quotas& node = nodes.quotas[random() % flooded];
        if (node.check(kWeb)) continue;
        node.charge(kWeb, batch_bytes);
        admitted += batch_bytes;
      }
      EXPECT_GE(admitted, kRate * kSeconds) << flooded << " nodes, " << batch_bytes;
      EXPECT_LE(admitted, kRate * kSeconds + 5 * (2 * kRate + batch_bytes));
    }
  }
}

TEST(Quotas, ARefusalSaysWhenTheDebtIsPaid) {
  Nodes nodes(1, {.bytes_per_second = 1024});
  nodes.quotas[0].charge(kWeb, 10'000);
  const std::optional<Breach> breach = nodes.quotas[0].check(kWeb);
  ASSERT_TRUE(breach);
  EXPECT_EQ(breach->error.message,
            "the index 'web' is over its ingest_rate of 1kb per second; retry in 8s");
  nodes.clock.advance(breach->retry_after - 1s);
  EXPECT_TRUE(nodes.quotas[0].check(kWeb));
  nodes.clock.advance(1s);
  EXPECT_FALSE(nodes.quotas[0].check(kWeb));
}

TEST(Quotas, ADailyLimitWarnsOnceAndResetsAtMidnight) {
  Nodes nodes(2, {.daily_bytes = 1000});
  nodes.quotas[0].charge(kWeb, 799);
  EXPECT_TRUE(nodes.log.empty());
  nodes.quotas[0].charge(kWeb, 1);
  nodes.quotas[0].charge(kWeb, 1);
  EXPECT_EQ(nodes.log.size(), 1U);
  EXPECT_EQ(nodes.quotas[0].statuses().front().state(), "warning");
  nodes.quotas[1].charge(kWeb, 199);
  nodes.share();
  for (Quotas& node : nodes.quotas) EXPECT_TRUE(node.check(kWeb));
  const QuotaReport yesterday = nodes.quotas[0].daily_totals();
  nodes.clock.advance(12h);
  nodes.quotas[1].hear(yesterday);
  for (Quotas& node : nodes.quotas) EXPECT_EQ(node.statuses().front().today_bytes, 0U);
}

TEST(Limits, EachSettingComesFromTheMostSpecificDefinition) {
  const Limits limits{{{{Subject::Kind::kIndex, "*"}, {.bytes_per_second = 1, .daily_bytes = 2}},
                       {{Subject::Kind::kIndex, "we*"}, {.daily_bytes = 3, .drops = true}},
                       {kWeb, {.bytes_per_second = 0}}}};
  const Limit web = limits.of(kWeb);
  EXPECT_EQ(std::tuple(web.bytes_per_second, web.daily_bytes, web.drops), std::tuple(0U, 3U, true));
  EXPECT_EQ(limits.of({Subject::Kind::kIndex, "db"}).daily_bytes, 2U);
  EXPECT_FALSE(limits.of({Subject::Kind::kKey, "web"}).limits_ingest());
}

TEST(History, RollingUpKeepsTheTotalsAndBoundsTheRows) {
  History history;
  std::uint64_t bytes = 0;
  constexpr std::int64_t kEndS = kNoonS + 4 * kSecondsPerDay;
  for (std::int64_t now_s = kNoonS; now_s < kEndS; now_s += 1700) {
    for (std::uint64_t source = 0; source < 120; ++source) {
      history.add(now_s, {"web", std::to_string(source), "k"}, {.events = 1, .bytes = source});
      bytes += source;
    }
  }
  history.roll_up(kEndS);
  const std::vector<Row> rows = *decode_rows(encode_rows(history.rows(0, kEndS)));
  std::map<std::int64_t, std::size_t> sizes;
  for (const Row& row : rows) {
    bytes -= row.counts.bytes;
    ++sizes[row.time_s];
  }
  EXPECT_EQ(bytes, 0U);
  EXPECT_EQ(sizes[kNoonS], 51U);
  EXPECT_EQ(sizes.rbegin()->second, 120U);
  EXPECT_EQ(history.totals(1).size(), History::kLabelsMax + 1);
  history.roll_up(kEndS + 36 * kSecondsPerDay);
  EXPECT_TRUE(history.rows(0, kEndS).empty());
}

}  // namespace
}  // namespace lynxdb::usage
