// Whatever is configured, the memory settings add up to less than the machine has.
#include "platform/config/memory_shares.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <random>
#include <string>

namespace lynxdb::config {
namespace {

constexpr std::uint64_t kMb = std::uint64_t{1} << 20U;

Settings settings_with_s3(const std::map<std::string, std::string>& values) {
  Settings settings;
  EXPECT_TRUE(settings.set_flag("storage.s3_bucket", "logs").has_value());
  for (const auto& [key, value] : values) EXPECT_TRUE(settings.set_flag(key, value).has_value());
  return settings;
}

Machine machine_of(std::uint64_t megabytes) {
  return {.cores = 2, .memory_bytes = megabytes * kMb, .data_home = "/data", .aws_region = ""};
}

ServerConfig fitted(std::uint64_t megabytes, const std::map<std::string, std::string>& values) {
  return make_server_config(settings_with_s3(values), machine_of(megabytes)).value();
}

// The table of the sizing guide.
std::uint64_t sum_of_uses(const ServerConfig& config) {
  const MemoryShares shares = memory_shares(config);
  return (config.query.global_query_pool_bytes * 3 / 2) +
         (config.storage.flush_threshold_bytes * 2) + config.storage.cache_max_bytes +
         shares.segment_descriptions_bytes + config.query.result_cache_bytes +
         config.lookups.cache_bytes + shares.job_results_bytes + shares.retry_ids_bytes;
}

TEST(MemoryShares, DefaultsShrinkWithTheMachineWithoutAWarning) {
  const ServerConfig small = fitted(1024, {});
  EXPECT_EQ(small.query.global_query_pool_bytes, 256 * kMb);
  EXPECT_EQ(small.storage.flush_threshold_bytes, 128 * kMb);
  EXPECT_EQ(small.storage.cache_max_bytes, 128 * kMb);
  EXPECT_EQ(small.query.result_cache_bytes, 16 * kMb);
  EXPECT_EQ(small.lookups.cache_bytes, 32 * kMb);
  EXPECT_EQ(small.memory_warning, "");

  const ServerConfig large = fitted(65536, {});
  EXPECT_EQ(large.storage.flush_threshold_bytes, 512 * kMb);
  EXPECT_EQ(large.storage.cache_max_bytes, 1024 * kMb);
  EXPECT_EQ(large.memory_warning, "");
}

TEST(MemoryShares, ASettingThatDoesNotFitIsLoweredAndNamed) {
  const std::map<std::string, std::string> values{{"storage.flush_threshold", "512mb"},
                                                  {"storage.cache_max_bytes", "4gb"}};
  const ServerConfig config = fitted(4096, values);
  EXPECT_EQ(config.storage.flush_threshold_bytes, 512 * kMb);
  EXPECT_EQ(config.storage.cache_max_bytes, 512 * kMb);
  EXPECT_THAT(config.memory_warning,
              testing::HasSubstr("so storage.cache_max_bytes is 512mb instead of 4gb;"));
  EXPECT_EQ(value_in_use("storage.cache_max_bytes", settings_with_s3(values), machine_of(4096)),
            "512mb");

  EXPECT_EQ(fitted(16384, values).storage.cache_max_bytes, 4096 * kMb);
  EXPECT_EQ(fitted(16384, values).memory_warning, "");
}

TEST(MemoryShares, WithoutS3TheBlockCacheKeepsToItsShareAndTakesNothingFromOthers) {
  Settings settings;
  ASSERT_TRUE(settings.set_flag("storage.cache_max_bytes", "4gb").has_value());
  ASSERT_TRUE(settings.set_flag("storage.flush_threshold", "180mb").has_value());
  EXPECT_EQ(value_in_use("storage.cache_max_bytes", settings, machine_of(1024)), "128mb");
  EXPECT_EQ(make_server_config(settings, machine_of(1024)).value().memory_warning, "");
}

TEST(MemoryShares, WhatOneSettingLeavesGoesToAnother) {
  const ServerConfig config = fitted(
      4096, {{"query.global_query_pool_bytes", "256mb"}, {"storage.cache_max_bytes", "1gb"}});
  EXPECT_EQ(config.storage.cache_max_bytes, 1024 * kMb);
  EXPECT_EQ(config.memory_warning, "");
}

TEST(MemoryShares, RandomSettingsFitAndAReloadMovesOnlyThoseThatReload) {
  std::mt19937_64 random(7);
  const auto size = [&] { return std::to_string(1 + (random() % (2U << (random() % 15)))) + "mb"; };
  for (int i = 0; i < 100; ++i) {
    const std::uint64_t megabytes = 256 + (random() % 32768);
    std::map<std::string, std::string> values;
    for (const char* key : {"query.global_query_pool_bytes", "storage.flush_threshold",
                            "storage.cache_max_bytes", "query.result_cache_bytes"})
      if (random() % 3 != 0) values[key] = size();
    const ServerConfig before = fitted(megabytes, values);
    values["query.result_cache_bytes"] = size();
    values["lookups.cache_size"] = size();
    const ServerConfig after = fitted(megabytes, values);
    EXPECT_LE(sum_of_uses(before), megabytes * kMb / 8 * 7);
    EXPECT_LE(sum_of_uses(after), megabytes * kMb / 8 * 7);
    EXPECT_EQ(after.query.global_query_pool_bytes, before.query.global_query_pool_bytes);
    EXPECT_EQ(after.storage.flush_threshold_bytes, before.storage.flush_threshold_bytes);
    EXPECT_EQ(after.storage.cache_max_bytes, before.storage.cache_max_bytes);
  }
}

}  // namespace
}  // namespace lynxdb::config
