// A merge holds little, fetches each byte about once, and gives way to writes without stopping.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "platform/base/thread.h"
#include "platform/io/local_object_store.h"
#include "platform/io/memory_file.h"
#include "storage/segment/segment_writer.h"
#include "storage/store/compaction/merge_read_cache.h"
#include "storage/store/compaction/segment_merge.h"
#include "storage/store/compaction/write_yield.h"
#include "storage/store/object_source.h"

namespace lynxdb::storage {
namespace {

class CountedSource final : public segment::ByteSource {
 public:
  explicit CountedSource(std::string bytes) : bytes_(std::move(bytes)) {}

  std::uint64_t size() const override { return bytes_.size(); }
  Result<segment::SharedBytes> read(std::uint64_t offset, std::uint64_t size) override {
    ++reads;
    if (fails) return Error{ErrorCode::kUnavailable, "503"};
    return segment::SharedBytes::of(bytes_.substr(offset, size));
  }
  std::uint64_t gap_bytes() const override { return 1024; }

  int reads = 0;
  bool fails = false;

 private:
  const std::string bytes_;
};

TEST(MergeReadCache, ServesRangesWithinRecentReadsOfTheSameSource) {
  MergeReadCache cache(8);
  const auto digits = std::make_shared<CountedSource>("0123456789");
  const auto cached = cache.wrap(digits);
  const auto letters = cache.wrap(std::make_shared<CountedSource>("abcdefghij"));
  EXPECT_EQ(cached->read(2, 4)->view, "2345");
  EXPECT_EQ(letters->read(2, 4)->view, "cdef");
  const segment::SharedBytes kept = *cached->read(3, 3);
  EXPECT_EQ(digits->reads, 1);
  EXPECT_EQ(cached->read(3, 4)->view, "3456");
  EXPECT_EQ(letters->read(0, 8)->view, "abcdefgh");
  EXPECT_EQ(kept.view, "345") << "evicted bytes stay valid";

  digits->fails = true;
  EXPECT_FALSE(cached->read(3, 3));
  digits->fails = false;
  EXPECT_EQ(cached->read(3, 3)->view, "345");
  EXPECT_EQ(digits->reads, 4);
}

TEST(MergeReadCache, FetchesEachWindowOfAPlanOnce) {
  const auto digits = std::make_shared<CountedSource>("0123456789ab");
  const auto cached = MergeReadCache(8).wrap(digits);
  ReadPlan plan;
  for (std::uint64_t at = 0; at < 12; ++at) plan.push_back({{at, 1}});
  cached->expect({plan});
  std::string read;
  for (std::uint64_t at = 0; at < 12; ++at) read += cached->read(at, 1)->view;
  EXPECT_EQ(read, "0123456789ab");
  EXPECT_EQ(digits->reads, 3);
  EXPECT_EQ(cached->read(0, 1)->view, "0");
  EXPECT_EQ(cached->read(1, 1)->view, "1");
  EXPECT_EQ(digits->reads, 5);
}

TEST(ObjectSource, SplitsLongRangesAndJoinsShortOnes) {
  std::string bytes(9'000'000, 'x');
  for (std::size_t at = 0; at < bytes.size(); at += 7) bytes[at] = static_cast<char>(at % 251);
  io::MemoryFileSystem files(base::real_clock());
  const auto objects = io::LocalObjectStore::open(files, "/objects", base::real_clock()).value();
  ASSERT_TRUE(objects->put("a", bytes));
  metadata::SegmentEntry entry;
  entry.object_key = "a";
  entry.size_bytes = bytes.size();
  const std::vector<segment::ByteRange> ranges{{8'510'000, 90}, {3, 8'500'000}, {0, 0}, {70, 90}};
  const std::uint64_t before = objects->stats().requests;
  const auto parts = object_source(*objects, entry)->read_many(ranges).value();
  for (std::size_t i = 0; i < ranges.size(); ++i)
    EXPECT_TRUE(parts[i].view == bytes.substr(ranges[i].offset, ranges[i].size)) << i;
  EXPECT_EQ(objects->stats().requests - before, 2U);
  entry.object_key = "absent";
  EXPECT_TRUE(is_missing_object(object_source(*objects, entry)->read_many(ranges).error()));
}

constexpr std::size_t kLongLineBytes = 1000;

// One row group, whose times interleave with those of the other `phase`s.
std::shared_ptr<CountedSource> segment_of_long_lines(std::int64_t phase) {
  event::ColumnBuilder time;
  event::ColumnBuilder raw;
  for (std::int64_t row = 200; row > 0; --row) {
    time.append_timestamp(4 * row + phase);
    raw.append_string(std::to_string(4 * row + phase) + std::string(kLongLineBytes, 'x'));
  }
  event::EventBatch batch(200);
  batch.set(event::kTime, time.finish());
  batch.set(event::kRaw, raw.finish());
  segment::StringSink sink;
  segment::SegmentWriter writer(sink, {.segment_id = "s", .index = "main"});
  EXPECT_TRUE(writer.add(batch) && writer.finish({}));
  return std::make_shared<CountedSource>(sink.take());
}

struct LineCollector final : MergeSink {
  Result<> add(const event::EventBatch& batch) override {
    rows_max = std::max(rows_max, batch.rows());
    for (std::size_t row = 0; row < batch.rows(); ++row)
      numbers.push_back(std::stoi(std::string((*batch.find(event::kRaw))->view(row).as_string())));
    return {};
  }
  Result<> cut() override { return {}; }
  Result<> begin_stripe() override { return {}; }
  Result<> end_stripe() override { return {}; }
  Result<> copy(std::size_t /*input*/, std::size_t /*row_group*/,
                const event::Column* /*tie_breaks*/) override {
    return Error{ErrorCode::kConflict, "overlapping row groups cannot be copied"};
  }

  std::vector<int> numbers;
  std::size_t rows_max = 0;
};

TEST(MergeLimits, UngroupedRowGroupsAreDecodedInPiecesButFetchedOnce) {
  const MergeGrouping grouping{.stripe_bytes = 100 * kLongLineBytes};
  std::vector<int> expected;
  for (int number = 803; number >= 4; --number) expected.push_back(number);
  for (const bool is_cached : {false, true}) {
    MergeReadCache cache;
    std::vector<std::shared_ptr<CountedSource>> sources;
    std::vector<std::shared_ptr<const segment::SegmentReader>> readers;
    for (std::int64_t phase = 0; phase < 4; ++phase) {
      const std::shared_ptr<segment::ByteSource> source =
          sources.emplace_back(segment_of_long_lines(phase));
      readers.push_back(*segment::SegmentReader::open(is_cached ? cache.wrap(source) : source));
    }
    LineCollector sink;
    ASSERT_TRUE(merge_segments(readers, segment::kRowGroupRowsMax, sink, grouping));
    EXPECT_EQ(sink.numbers, expected);
    EXPECT_LE(sink.rows_max * kLongLineBytes, grouping.stripe_bytes);
    EXPECT_EQ(merge_memory_bytes(readers, grouping), 2 * grouping.stripe_bytes);
    // The inputs have eight times what may be decoded at once.
    EXPECT_TRUE(is_cached ? sources[0]->reads == 1 : sources[0]->reads > 8) << sources[0]->reads;
  }
}

TEST(WriteYield, PausesWhileWritesAreLateButNoLongerThanItWorked) {
  using std::chrono::milliseconds;
  base::ManualClock clock(0);
  base::Clock::Monotonic late_until;
  WriteYield yield(
      clock, [&] { return clock.monotonic() < late_until; },
      [&](std::chrono::nanoseconds time) { clock.advance(time); });
  const auto pause_after = [&](milliseconds work, milliseconds late) {
    clock.advance(work);
    const auto began = clock.monotonic();
    late_until = began + late;
    yield.pause();
    return clock.monotonic() - began;
  };
  EXPECT_EQ(pause_after(milliseconds(100), std::chrono::hours(1)), milliseconds(100));
  EXPECT_EQ(pause_after(milliseconds(0), std::chrono::hours(1)), milliseconds(0));
  EXPECT_EQ(pause_after(milliseconds(100), milliseconds(0)), milliseconds(0));
  EXPECT_EQ(pause_after(milliseconds(100), milliseconds(15)), milliseconds(15));
  EXPECT_EQ(pause_after(std::chrono::hours(1), std::chrono::hours(1)), WriteYield::kPauseMax);
}

}  // namespace
}  // namespace lynxdb::storage
