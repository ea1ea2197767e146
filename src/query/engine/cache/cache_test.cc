// The cache stays within its limit, and a query's key is the same whenever its result would be.
#include <gtest/gtest.h>

#include <thread>

#include "query/engine/cache/cacheable_shard.h"
#include "query/engine/cache/result_cache.h"

namespace lynxdb::query {
namespace {

constexpr std::int64_t kHourNs = 3'600'000'000'000;
constexpr std::int64_t kNoonNs = 1'768'478'400'000'000'000;

std::optional<CacheableShard> shard_at(const std::string& text, std::int64_t now_ns,
                                       std::optional<std::int64_t> from_ns = {}) {
  ScanRequest scan;
  scan.shard_text = text;
  scan.query_from_ns = from_ns;
  return cacheable_shard(scan, now_ns);
}

std::string key_at(const std::string& text, std::int64_t now_ns,
                   std::optional<std::int64_t> from_ns = {}) {
  return shard_at(text, now_ns, from_ns).value_or(CacheableShard()).text;
}

SegmentResultPtr result_of_size(std::size_t bytes) {
  return std::make_shared<const SegmentResult>(SegmentResult{.groups = {std::string(bytes, 'x')}});
}

TEST(CacheableShard, MovesTimeBoundsOutOfTheKey) {
  const CacheableShard shard =
      shard_at("search a=1 _time>=-2h _time<-1h | stats count", kNoonNs).value_or(CacheableShard());
  EXPECT_EQ(shard.text, key_at("search a=1 | stats count", 0));
  EXPECT_EQ(shard.from_ns, kNoonNs - 2 * kHourNs);
  EXPECT_EQ(shard.to_ns, kNoonNs - kHourNs);
}

TEST(CacheableShard, KeysATimechartByItsSpan) {
  const std::string chart = "timechart count";
  EXPECT_EQ(key_at(chart, kNoonNs, kNoonNs - kHourNs), key_at(chart, kNoonNs + kHourNs, kNoonNs));
  EXPECT_NE(key_at(chart, kNoonNs, kNoonNs - kHourNs),
            key_at(chart, kNoonNs, kNoonNs - 100 * kHourNs));
}

TEST(CacheableShard, RefusesWhatMayReadTheClock) {
  for (const char* text :
       {"eval age = now() - _time", "search a=1 OR _time>=-1h", "search seen>@d",
        "where seen > \"-1h\"", "where _time > seen", "eval h = strftime(seen, \"%H\")",
        "rename seen AS _time | search _time>=-1h",
        "eval _time = seen | eval h = strftime(_time, \"%H\")"})
    EXPECT_FALSE(shard_at(std::string(text) + " | stats count", kNoonNs)) << text;
  for (const char* text : {"search now", "search seen>2026-01-15", "where ms > 5",
                           "eval h = strftime(_time, \"%H\")", "bin _time span=1h"})
    EXPECT_TRUE(shard_at(std::string(text) + " | stats count", kNoonNs)) << text;
}

TEST(ResultCache, EvictsTheLeastRecentlyUsedResult) {
  ResultCache cache;
  cache.set_capacity(25'000);
  EXPECT_FALSE(cache.find("q", {}).is_repeated);
  cache.store("q", "a", result_of_size(10'000));
  cache.store("q", "b", result_of_size(10'000));
  EXPECT_TRUE(cache.find("q", {"a"}).is_repeated);
  cache.store("q", "c", result_of_size(10'000));
  const auto results = cache.find("q", {"a", "b", "c"}).results;
  EXPECT_TRUE(results[0] && !results[1] && results[2]);
  EXPECT_EQ(cache.find("other", {"a"}).results[0], nullptr);
  EXPECT_EQ(cache.stats().evictions, 1U);
}

TEST(ResultCache, ForgetsTheResultsOfRemovedSegmentsForEveryQuery) {
  ResultCache cache;
  cache.set_capacity(100'000);
  for (const char* query : {"p", "q"}) {
    cache.find(query, {});
    cache.store(query, "a", result_of_size(10'000), 1);
    cache.store(query, "b", result_of_size(100), 2);
    cache.store(query, "period", result_of_size(100));
  }
  cache.forget({0, 1});
  for (const char* query : {"p", "q"}) {
    const auto results = cache.find(query, {"a", "b", "period"}).results;
    EXPECT_TRUE(!results[0] && results[1] && results[2]);
  }
  EXPECT_EQ(cache.stats().entries, 4U);
  EXPECT_LT(cache.stats().bytes, 10'000U);
}

TEST(ResultCache, StaysWithinItsLimitUnderConcurrentUse) {
  constexpr std::size_t kCapacity = 20'000;
  ResultCache cache;
  cache.set_capacity(kCapacity);
  const auto use = [&](std::size_t seed) {
    for (std::size_t i = 0; i < 2000; ++i) {
      const std::size_t size = (i * seed) % 50;
      const std::string query(size, 'q');
      if (const SegmentResultPtr found = cache.find(query, {"s"}).results[0])
        EXPECT_EQ(found->groups[0].size(), 20 * size);
      else
        cache.store(query, "s", result_of_size(20 * size));
      if (i % 500 == 0) cache.clear();
      EXPECT_LE(cache.stats().bytes, kCapacity);
    }
  };
  const std::jthread other(use, 3);
  use(7);
}

}  // namespace
}  // namespace lynxdb::query
