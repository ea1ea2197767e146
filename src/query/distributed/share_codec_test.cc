// Parts of queries come back as they were sent; whatever else comes is refused.
#include "query/distributed/share_codec.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "query/spl2/stored_rules.h"

namespace lynxdb::distributed {
namespace {

ShareRequest full_request() {
  ShareRequest request;
  request.now_ns = 123;
  request.scan.all_fields = false;
  request.scan.fields = {"a", "b.c"};
  request.scan.raw_contains = {"needle"};
  request.scan.from_ns = -5;
  request.scan.to_ns = 77;
  request.scan.rows_wanted = 10;
  request.scan.passing_wanted = 11;
  request.scan.any_order = true;
  request.scan.filter_text = "search a=1";
  request.scan.shard_text = "search a=1 | stats count";
  request.scan.query_from_ns = -5;
  request.indexes = {"main", "web"};
  request.border = {.all_ns = 9, .by_index = {{"web", 11}}};
  auto segment = std::make_shared<metadata::SegmentEntry>();
  segment->id = metadata::SegmentId(7);
  segment->object_key = "x/7";
  segment->index = "web";
  segment->parts = {{metadata::PartitionId(3), {10, 20}, 10}};
  request.segments = {segment};
  request.memory_bytes = 1U << 20U;
  return request;
}

TEST(ShareCodec, ARequestComesBackAsItWas) {
  const ShareRequest sent = full_request();
  const auto got = decode_share_request(encode(sent));
  ASSERT_TRUE(got.has_value()) << got.error().message;
  EXPECT_EQ(got->now_ns, sent.now_ns);
  EXPECT_EQ(got->scan.fields, sent.scan.fields);
  EXPECT_EQ(got->scan.raw_contains, sent.scan.raw_contains);
  EXPECT_EQ(got->scan.rows_wanted, sent.scan.rows_wanted);
  EXPECT_EQ(got->scan.passing_wanted, sent.scan.passing_wanted);
  EXPECT_EQ(got->scan.filter_text, sent.scan.filter_text);
  EXPECT_EQ(got->scan.shard_text, sent.scan.shard_text);
  EXPECT_EQ(got->scan.query_from_ns, sent.scan.query_from_ns);
  EXPECT_EQ(got->scan.query_to_ns, std::nullopt);
  EXPECT_EQ(got->indexes, sent.indexes);
  EXPECT_EQ(got->border.by_index, sent.border.by_index);
  ASSERT_EQ(got->segments.size(), 1U);
  EXPECT_EQ(*got->segments.front(), *sent.segments.front());
  EXPECT_EQ(encode(*got), encode(sent));
}

TEST(ShareCodec, PatternsTravelAmongTheFields) {
  ShareRequest sent = full_request();
  sent.scan.all_fields = true;
  sent.scan.field_patterns = {"took*", "host"};
  const auto got = decode_share_request(encode(sent));
  ASSERT_TRUE(got.has_value()) << got.error().message;
  EXPECT_EQ(got->scan.fields, sent.scan.fields);
  EXPECT_EQ(got->scan.field_patterns, sent.scan.field_patterns);
}

TEST(ShareCodec, NoFieldIsTakenForAPattern) {
  ShareRequest sent = full_request();
  sent.scan.all_fields = true;
  sent.scan.fields = {"_pattern#a*", "\x01\xffpattern:a*"};
  EXPECT_TRUE(decode_share_request(encode(sent)).value().scan.field_patterns.empty());
}

TEST(ShareCodec, ARequestNamesItsLevel) {
  ShareRequest request = full_request();
  EXPECT_TRUE(encode(request).starts_with("\x03\x0a"));
  for (const auto level : {spl2::kViewLevel, base::kFloorFeatureLevel, base::kNewestFeatureLevel}) {
    request.scan.level = level;
    EXPECT_EQ(decode_share_request(encode(request)).value().scan.level, level);
  }
  request.scan.level = base::FeatureLevel::kShipperEvents;
  EXPECT_EQ(decode_share_request(encode(request)).error().code, ErrorCode::kCorruption);
  request.scan.level = static_cast<base::FeatureLevel>(99);
  EXPECT_EQ(decode_share_request(encode(request)).error().code, ErrorCode::kTooNew);
}

TEST(ShareCodec, AWindowFollowsWhatVersion3Has) {
  ShareRequest request = full_request();
  const std::string plain = encode(request);
  request.scan.window = {{1, 5}, {2, 300}};
  const std::string bytes = encode(request);
  EXPECT_EQ(bytes.substr(0, bytes.size() - 4),
            '\4' + plain.substr(1, plain.size() - 5) + "\x02\x01\x02\x05\xac\x02");
  EXPECT_EQ(encode(decode_share_request(bytes).value()), bytes);
}

TEST(ShareCodec, AHeavyQuerySaysSo) {
  ShareRequest request = full_request();
  const std::string plain = encode(request);
  request.is_heavy = true;
  for (const query::CacheUse cache : {query::CacheUse::kOff, query::CacheUse::kAtOnce}) {
    request.cache = cache;
    const std::string bytes = encode(request);
    EXPECT_EQ(bytes.substr(0, bytes.size() - 4),
              '\6' + plain.substr(1, plain.size() - 5) + static_cast<char>(cache));
    const auto got = decode_share_request(bytes);
    ASSERT_TRUE(got.has_value());
    EXPECT_TRUE(got->is_heavy);
    EXPECT_EQ(got->cache, cache);
  }
  request.cache = static_cast<query::CacheUse>(3);
  EXPECT_FALSE(decode_share_request(encode(request)).has_value());
}

TEST(ShareCodec, EveryCutAndEveryFlippedBitIsRefused) {
  for (const std::string& bytes :
       {encode(full_request()), encode_frame(FrameKind::kRows, "payload")}) {
    const auto refuses = [](const std::string& damaged) {
      return !decode_share_request(damaged).has_value() && !decode_frame(damaged).has_value();
    };
    for (std::size_t i = 0; i < bytes.size(); ++i) {
      EXPECT_TRUE(refuses(bytes.substr(0, i))) << i;
      std::string flipped = bytes;
      flipped[i] = static_cast<char>(flipped[i] ^ 0x10);
      EXPECT_TRUE(refuses(flipped)) << i;
    }
  }
}

TEST(ShareCodec, AFrameOfAnotherVersionOrKindIsRefused) {
  EXPECT_EQ(decode_frame(encode_frame(static_cast<FrameKind>(9), "")).error().code,
            ErrorCode::kCorruption);
  EXPECT_EQ(decode_frame("").error().code, ErrorCode::kCorruption);
}

TEST(ShareCodec, AReportComesBackAsItWas) {
  ShareReport report;
  report.rows_read = 5;
  report.segments_skipped[2] = 300;
  report.hints = {"careful"};
  report.fetch_requests = 7;
  report.fetch_wait_us = 20'000;
  report.segments_cached = 3;
  report.segments_summarized = 4;
  report.row_groups_skipped_by_keys = 900;
  const std::string bytes = encode(report);
  const auto got = decode_share_report(bytes);
  ASSERT_TRUE(got.has_value());
  EXPECT_EQ(got->rows_read, 5U);
  EXPECT_EQ(got->segments_skipped[2], 300U);
  EXPECT_EQ(got->hints, report.hints);
  EXPECT_EQ(got->fetch_requests, 7U);
  EXPECT_EQ(got->fetch_wait_us, 20'000U);
  EXPECT_EQ(got->segments_cached, 3U);
  EXPECT_EQ(got->segments_summarized, 4U);
  EXPECT_EQ(got->row_groups_skipped_by_keys, 900U);
  EXPECT_FALSE(decode_share_report(bytes + "x").has_value());
}

TEST(ShareCodec, ReadsTheShorterReportsThatThePreviousReleaseSendsForAView) {
  const std::string counts = std::string(11, '\0') + std::string("\7\0\0\0", 4);
  EXPECT_EQ(decode_share_report(counts).value().fetch_requests, 7U);
  EXPECT_EQ(decode_share_report(counts + '\3').value().segments_cached, 3U);
  EXPECT_FALSE(decode_share_report(counts.substr(0, 11)).has_value());
}

}  // namespace
}  // namespace lynxdb::distributed
