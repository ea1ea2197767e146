// Merges and erasures read a large segment in few requests, and an erasure leaves nothing of its
// events in the head, the key index or the summary.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>

#include "services/deletes/testing.h"
#include "storage/segment/segment_head.h"
#include "storage/segment/summary/summary.h"
#include "storage/store/compaction/merge_read_cache.h"

namespace lynxdb::deletes {
namespace {

constexpr std::string_view kErasedId = "0123456789abcdef0123456789abcdef";

// One segment of many row groups, with an id in each event.
struct NodeWithLargeSegment : testing::ErasingNode {
  // The event with kErasedId also has `secret` in its text, as its label, and as a field's name.
  explicit NodeWithLargeSegment(const std::string& secret) {
    stop();
    options.flush.row_group_rows = 512;
    start();
    std::vector<std::string> texts(20'000);
    std::mt19937_64 random(texts.size());
    event::ColumnBuilder host;
    event::ColumnBuilder extra;
    event::ColumnBuilder time;
    for (std::size_t i = 0; i < texts.size(); ++i) {
      const bool is_erased = i == texts.size() / 2;
      texts[i] = is_erased ? fmt::format("{} {}", kErasedId, secret)
                           : fmt::format("{:016x}{:016x}", random(), random());
      host.append_string(is_erased ? secret : "web");
      is_erased ? extra.append_string(secret) : extra.append_null();
      time.append_timestamp(testing::kNow + static_cast<std::int64_t>(i));
    }
    event::EventBatch batch = storage::testing::events(texts);
    batch.set(event::kTime, time.finish());
    batch.set("host", host.finish());
    batch.set(secret, extra.finish());
    store->append_and_wait(storage::testing::request(std::move(batch))).value();
    store->flush_now().value();
  }

  std::shared_ptr<segment::ByteSource> source() {
    return storage::object_source(*objects, *metadata->state()->segments.begin()->second);
  }
  scan::HeadPtr head() { return segment::SegmentHead::open(source()).value(); }
  std::string section(segment::Section segment::Footer::* which) {
    const segment::Section found = head()->footer().*which;
    return found.directory +
           std::string(source()->read(found.bytes.offset, found.bytes.size)->view);
  }
  std::size_t candidates_of(std::string_view word) {
    return scan::DeleteMatcher::compile(filter_for(word))->candidates(*head()).value().size();
  }
  // What finding and rewriting the segment took.
  io::ObjectStoreStats erase(std::string_view word) {
    request_delete(filter_for(word));
    const io::ObjectStoreStats before = objects->stats();
    EXPECT_TRUE(run_until(metadata::DeletePhase::kPurging));
    const io::ObjectStoreStats after = objects->stats();
    EXPECT_TRUE(run_until(metadata::DeletePhase::kDone));
    return {.requests = after.requests - before.requests,
            .bytes_received = after.bytes_received - before.bytes_received};
  }
};

// The sections hold hashes and compressed text, so compare two segments that differed in the
// secret.
TEST(LargeSegment, NothingOfAnErasedEventRemainsInHeadOrSections) {
  NodeWithLargeSegment node("hunter2");
  NodeWithLargeSegment twin("swordfish");
  const auto sections = {&segment::Footer::key_index, &segment::Footer::summary};
  for (const auto which : sections) ASSERT_TRUE(node.section(which) != twin.section(which));
  EXPECT_EQ(node.candidates_of(kErasedId), 1U);

  EXPECT_LE(node.erase(kErasedId).requests, 12U);
  twin.erase(kErasedId);
  EXPECT_EQ(node.entry().erased_events, 1U);
  for (const auto which : sections) {
    EXPECT_FALSE(node.section(which).empty());
    EXPECT_TRUE(node.section(which) == twin.section(which));
  }
  EXPECT_EQ(node.head()->footer().columns, twin.head()->footer().columns);
  EXPECT_EQ(node.head()->footer().raw_bytes, twin.head()->footer().raw_bytes);
  EXPECT_EQ(node.candidates_of(kErasedId), 0U);
  EXPECT_TRUE(segment::check_summary(*node.head()));
  EXPECT_THAT(node.files_with("hunter2"), ::testing::IsEmpty());
}

TEST(LargeSegment, TheKeyIndexSparesASegmentWithoutMatches) {
  NodeWithLargeSegment node("hunter2");
  const io::ObjectStoreStats cost = node.erase("fedcba9876543210fedcba9876543210");
  EXPECT_EQ(node.entry().rewritten_segments, 0U);
  EXPECT_LE(cost.requests, 4U);
  EXPECT_LT(cost.bytes_received, node.source()->size() / 3);
}

TEST(LargeSegment, AMergeReadsBandsInWindows) {
  NodeWithLargeSegment node("hunter2");
  const std::uint64_t before = node.objects->stats().requests;
  const auto reader = storage::MergeReadCache(node.source()->size()).open(node.source()).value();
  const std::size_t groups = reader->footer().row_groups.size();
  std::size_t rows = 0;
  for (std::size_t i = 0; i < groups; ++i) rows += reader->read(i, reader->field_names(i))->rows();
  EXPECT_EQ(rows, 20'000U);
  EXPECT_LE(node.objects->stats().requests - before, groups / 4);
}

}  // namespace
}  // namespace lynxdb::deletes
