// Queries over segments in an object store give what they give over local ones, with many requests
// at a time but few for each segment, fetch little that they do not need, and count what they did.
#include "query/scan/read_ahead.h"
#include "platform/io/whole_file.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <numeric>
#include <random>
#include <ranges>

#include "data/event/parse/event_parser.h"
#include "platform/base/stop_scope.h"
#include "platform/io/local_object_store.h"
#include "platform/io/memory_file.h"
#include "platform/io/testing.h"
#include "query/engine/engine.h"
#include "query/scan/store_source.h"
#include "query/spl2/parser.h"
#include "storage/segment/keys/key_index.h"
#include "storage/segment/log_positions.h"
#include "storage/segment/segment_head.h"
#include "storage/segment/segment_writer.h"

namespace lynxdb::scan {
namespace {

constexpr std::size_t kThreadsAhead = 6;
constexpr int kRecordedSegments = 7;

// Can hold requests until so many are under way, or nobody waits for them.
class HoldingStore final : public io::testing::ForwardingObjectStore {
 public:
  using ForwardingObjectStore::ForwardingObjectStore;

  void hold_until(std::size_t at_once, std::function<void()> then = nullptr) {
    const base::MutexLock lock(mutex_);
    wanted_ = at_once;
    then_ = std::move(then);
    most_ = 0;
  }
  std::size_t most_at_once() {
    const base::MutexLock lock(mutex_);
    return most_;
  }

 private:
  Result<> reading() override {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes(1);
    const base::MutexLock lock(mutex_);
    most_ = std::max(most_, ++held_);
    if (most_ >= wanted_ && then_) then_();
    changed_.notify_all();
    while ((most_ < wanted_ || then_) && !base::must_stop() &&
           changed_.wait_until(mutex_, deadline)) {
    }
    if (std::chrono::steady_clock::now() >= deadline) wanted_ = 0;
    --held_;
    if (base::must_stop()) return Error{ErrorCode::kTimeout, "no answer in time"};
    return {};
  }

  base::Mutex mutex_;
  base::CondVar changed_;
  std::function<void()> then_ GUARDED_BY(mutex_);
  std::size_t wanted_ GUARDED_BY(mutex_) = 0;
  std::size_t held_ GUARDED_BY(mutex_) = 0;
  std::size_t most_ GUARDED_BY(mutex_) = 0;
};

class Remote : public ::testing::Test {
 protected:
  Remote() { restart(); }

  // With an empty cache.
  void restart(std::uint64_t cache_bytes = 1U << 30U) {
    opener_.reset();
    remote_.reset();
    cache_ = *io::RangeCache::open(files_, "/cache", store_, {cache_bytes, 0});
    remote_.emplace(*cache_, kThreadsAhead);
    opener_.emplace([this](const auto& entry) { return remote_->bytes_of(entry); }, ForgetBytes(),
                    base::real_clock(), &*remote_, cache_bytes / 4);
  }

  // Newest first, `step` seconds apart; `noise` letters make the rows large.
  event::EventBatch events(int newest, int step, int rows, std::size_t noise = 0) {
    auto text = std::make_shared<std::string>();
    for (int row = 0; row < rows; ++row, ++number_) {
      *text += fmt::format(R"({{"_time":{},"n":{},"k":"k{}","noise":")",
                           1'768'000'000 + newest - row * step, number_, number_ % 7);
      for (std::size_t i = 0; i < noise; ++i) *text += static_cast<char>('a' + random_() % 16);
      *text += "\"}\n";
    }
    const std::size_t size = text->size();
    text->append(event::EventParser::kPaddingBytes, '\n');
    event::EventParser parser({});
    return parser.parse(std::string_view(*text).substr(0, size), text).batch;
  }

  void flushed(const event::EventBatch& batch, std::size_t row_group_rows, int copies = 1) {
    segment::StringSink sink;
    segment::SegmentWriter writer(
        sink,
        {.segment_id = "s",
         .index = "main",
         .row_group_rows = row_group_rows,
         .key_index = has_keys_ ? segment::make_key_index_writer({.data_bytes_min = 0}) : nullptr});
    ASSERT_TRUE(writer.add(batch));
    ASSERT_TRUE(writer.finish({{0, end_, end_ + batch.rows(), batch.rows()}}));
    end_ += batch.rows();
    for (int copy = 0; copy < copies; ++copy) put_segment(sink.bytes());
  }

  // A segment of version 1 with events(number * 100, 1, 60), one in each row group.
  void recorded(int number) {
    const std::string path =
        fmt::format("{}/tests/storage/data/single_rows_{}.lsg", LYNXDB_SOURCE_DIR, number);
    put_segment(io::read_file(io::posix(), path, 1U << 20U).value());
    end_ += 60;
    number_ = std::max(number_, (number + 1) * 60);
  }

  void put_segment(const std::string& bytes) {
    const auto head =
        segment::SegmentHead::open(std::make_shared<segment::MemoryByteSource>(bytes)).value();
    auto entry = std::make_shared<metadata::SegmentEntry>();
    entry->id = metadata::SegmentId(state_.segments.size() + 1);
    entry->object_key = fmt::format("segment{}", entry->id.value());
    entry->size_bytes = bytes.size();
    entry->rows = head->footer().rows;
    entry->index = "main";
    entry->time_min_ns = head->footer().time_min_ns;
    entry->time_max_ns = head->footer().time_max_ns;
    ASSERT_TRUE(objects_->put(entry->object_key, bytes));
    state_.segments.put(entry);
  }

  void unflushed(const event::EventBatch& batch) {
    const event::ColumnPtr times = *batch.find(event::kTime);
    tail_.push_back(std::make_shared<storage::TailBatch>(
        storage::TailBatch{.partition = {},
                           .base_offset = std::exchange(end_, end_ + batch.rows()),
                           .rows = batch.rows(),
                           .time_min_ns = times->view(batch.rows() - 1).as_int(),
                           .time_max_ns = times->view(0).as_int(),
                           .events = std::make_shared<event::EventBatch>(batch)}));
  }

  // The values of all rows as text.
  Result<std::string> ask(const std::string& text, SegmentOpener& opener, std::size_t threads = 1) {
    counters_.emplace();
    const io::ObjectStoreStats before = store_.stats();
    query::QueryOptions options;
    options.threads = threads;
    options.memory_limit_bytes = memory_bytes_;
    options.from_ns = from_ns_;
    options.newest_first = true;
    options.cancellation = &cancellation_;
    const storage::ReadView view(std::make_shared<metadata::State>(state_), {}, tail_,
                                 {INT64_MIN, {}}, nullptr);
    auto running = TRY(query::start(
        std::make_shared<spl2::Query>(std::get<spl2::Query>(spl2::parse(text))), options,
        [&](const auto& names, query::ScanRequest request, query::Execution& execution) {
          request.window = window_;
          return open_store_source(view, opener, names, request, execution, *counters_);
        }));
    std::string rows;
    while (const auto batch = TRY(running->next()))
      for (std::size_t row = 0; row < batch->rows(); ++row)
        for (const std::size_t field : event::print_order(*batch))
          rows += event::text(batch->fields()[field].column->view(row)) + " ";
    scanned_ = running->progress().events;
    running.reset();
    requests_ = store_.stats().requests - before.requests;
    bytes_ = store_.stats().bytes_received - before.bytes_received;
    return rows;
  }
  std::string ask(const std::string& text, std::size_t threads = 1) {
    const auto rows = ask(text, *opener_, threads);
    EXPECT_TRUE(rows) << rows.error().message;
    return rows ? *rows : "";
  }

  io::MemoryFileSystem files_{base::real_clock()};
  std::unique_ptr<io::ObjectStore> objects_ =
      *io::LocalObjectStore::open(files_, "/objects", base::real_clock());
  HoldingStore store_{*objects_};
  std::unique_ptr<io::RangeCache> cache_;
  std::optional<RemoteSegments> remote_;
  std::optional<SegmentOpener> opener_;
  SegmentOpener local_{[this](const auto& entry) -> Result<std::shared_ptr<segment::ByteSource>> {
    return std::shared_ptr<segment::ByteSource>(std::make_shared<segment::MemoryByteSource>(
        TRY(objects_->get(entry.object_key, {0, entry.size_bytes}))));
  }};
  metadata::State state_;
  std::vector<storage::TailBatchPtr> tail_;
  metadata::Offset end_ = 0;
  int number_ = 0;
  bool has_keys_ = false;
  std::size_t memory_bytes_ = 1U << 30U;
  std::optional<std::int64_t> from_ns_;
  std::optional<query::LogWindow> window_;
  std::mt19937 random_{1};
  query::Cancellation cancellation_;
  // Of the last query.
  std::optional<event::ScanCounters> counters_;
  std::uint64_t requests_ = 0;
  std::uint64_t bytes_ = 0;
  std::uint64_t scanned_ = 0;  // Rows that the source handed out.
};

TEST_F(Remote, RemovedSegmentsLeaveTheCacheOnceNoQueryUsesThem) {
  using Keys = std::set<std::string>;
  SegmentOpener opener([this](const auto& entry) { return remote_->bytes_of(entry); },
                       [this](std::string_view key) {
                         cache_->forget(key);
                         return true;
                       });
  flushed(events(0, 1, 10), 5, 4);
  const auto open = [&](std::uint64_t id) {
    return *opener.open(*state_.segments.at(metadata::SegmentId(id)));
  };
  for (std::uint64_t id = 1; id <= 3; ++id) open(id);
  auto held = open(4);
  query::ResultCache& results = opener.results();
  results.set_capacity(10'000);
  results.find("q", {});
  for (std::uint64_t id = 1; id <= 4; ++id)
    results.store("q", std::to_string(id), std::make_shared<query::SegmentResult>(), id);
  metadata::Segments listed;
  listed.put(state_.segments.at(metadata::SegmentId(1)));

  opener.release_unlisted(listed);
  EXPECT_EQ(cache_->keys().size(), 4U);
  open(3);
  opener.release_unlisted(listed);
  EXPECT_EQ(cache_->keys(), (Keys{"segment1", "segment3", "segment4"}));

  const std::weak_ptr<const segment::SegmentReader> watched = held;
  held.reset();
  opener.release_unlisted(listed);
  EXPECT_EQ(cache_->keys(), Keys{"segment1"});
  EXPECT_TRUE(watched.expired());
  EXPECT_EQ(results.stats().entries, 1U);
  EXPECT_NE(results.find("q", {"1"}).results[0], nullptr);
  EXPECT_EQ(*ask("| stats sum(n)", opener), "180 ");  // Still with the older manifest.
}

TEST_F(Remote, GivesWhatLocalSegmentsGive) {
  // They overlap, and many events have the same time, also at the borders of waves.
  recorded(1);
  for (int i = 0; i < 66; ++i) flushed(events(i / 2 * 10, i % 5 * 5, 12), 5);
  unflushed(events(400, 10, 50));
  for (const char* query :
       {"| table n", "| head 30 | table n", "k=k3 | head 40", "k3 | table n", "n=5 | head 1",
        "| stats count, sum(n) by k | sort k", "| dedup k | table n", "absent | head 1",
        "| where _time > 1768000100 | tail 9 | table n", "| stats first(n), last(n), count",
        "| sort -k, n | head 50", "k!=k1 | sort k | head 20 | table n"}) {
    SCOPED_TRACE(query);
    const std::string expected = *ask(query, local_);
    const std::uint64_t segments = counters_->segments_scanned();
    for (const std::size_t threads : {1, 4}) {
      restart(threads == 1 ? 1U << 30U : 20'000);
      EXPECT_EQ(ask(query, threads), expected);
      EXPECT_EQ(counters_->segments_scanned(), segments);
      EXPECT_EQ(ask(query, threads), expected);
    }
  }
}

// With this limit, a wave has about a hundred row groups.
constexpr std::size_t kMemoryForSmallWaves = 8U << 20U;

TEST_F(Remote, SmallWavesGiveWhatOneWaveGives) {
  for (int i = 0; i < kRecordedSegments; ++i) recorded(i);
  for (int i = 0; i < 9; ++i) flushed(events(i / 2 * 300, i % 4, 400), 3);
  unflushed(events(1'300, 20, 70));
  for (const char* query :
       {"| table n", "| head 2000 | table n", "k=k3 | head 300", "k3 OR n=7 | table n",
        "n=5 | head 1", "| stats count, sum(n) by k | sort k", "| stats min(n), max(n)",
        "| dedup k | table n", "| tail 9", "| stats first(n), last(n)", "absent | sort n | head 3",
        "| sort -k | head 200 | table n", "| eval m=n%100 | sort m | head 50"}) {
    SCOPED_TRACE(query);
    memory_bytes_ = 1U << 30U;
    const std::string expected = *ask(query, local_);
    memory_bytes_ = kMemoryForSmallWaves;
    EXPECT_EQ(*ask(query, local_, 4), expected);
    restart();
    EXPECT_EQ(ask(query, 4), expected);
    EXPECT_EQ(ask(query, 1), expected);
  }
  EXPECT_EQ(scanned_, 50U);
  EXPECT_EQ(counters_->slices_done, counters_->slices_total);
}

TEST_F(Remote, HoldsFewSegmentsWhateverTheRange) {
  for (int i = 0; i < kRecordedSegments; ++i) recorded(i);
  for (int i = kRecordedSegments; i < 40; ++i) flushed(events(i * 100, 1, 60), 1);
  memory_bytes_ = kMemoryForSmallWaves;
  std::vector<std::weak_ptr<segment::ByteSource>> opened;
  std::size_t most = 0;
  SegmentOpener opener(
      [&](const metadata::SegmentEntry& entry) -> Result<std::shared_ptr<segment::ByteSource>> {
        opener.close_all();  // Only the scan keeps segments open.
        std::erase_if(opened, [](const auto& source) { return source.expired(); });
        most = std::max(most, opened.size());
        auto source = remote_->bytes_of(entry);
        opened.push_back(source);
        return source;
      });
  for (const char* query : {"| table n", "| stats sum(n)", "| stats max(n)",
                            "| stats count(absent)", "| eval m=n%60 | sort m | head 40"}) {
    ASSERT_TRUE(ask(query, opener)) << query;
    EXPECT_LE(most, 5U) << query;
  }
}

TEST_F(Remote, TheOpenerKeepsHeadsAndDropsReadersAtItsLimit) {
  flushed(events(0, 1, 300), 1, 40);
  restart(32U << 20U);
  std::size_t loaded = 0;
  for (const auto& [id, entry] : state_.segments)
    loaded += (*opener_->open(*entry))->memory_bytes();
  ASSERT_GT(loaded, 8U << 20U);
  EXPECT_LE(opener_->cached_bytes(), 8U << 20U);
  for (const auto& [id, entry] : state_.segments) EXPECT_TRUE(opener_->is_open(*entry));
}

TEST_F(Remote, FetchesAColumnOfManyRowGroupsAtOnceAndNoTimesInsideTheRange) {
  flushed(events(10'000, 1, 3'000, 400), 50);
  from_ns_ = 0;
  EXPECT_EQ(ask("| stats count"), "3000 ");
  EXPECT_EQ(requests_, 1U);
  EXPECT_EQ(counters_->bytes_read, 0U);
  cache_->forget("segment1");  // Small columns came with the footer.
  EXPECT_EQ(ask("| stats sum(n)", 4), "4498500 ");
  EXPECT_EQ(requests_, 1U);
  EXPECT_LT(bytes_, state_.segments.begin()->second->size_bytes / 20);
  from_ns_ = std::int64_t{1'768'000'000 + 10'000 - 74} * 1'000'000'000;
  EXPECT_EQ(ask("| stats count"), "75 ");
}

TEST_F(Remote, LooksForAnAbsentKeyInManySegmentsAtOnceAndLoadsOnlyHeads) {
  has_keys_ = true;
  for (int i = 0; i < 50; ++i) flushed(events(i * 100, 1, 20), 10);
  for (const char* query : {"k=absent | stats count", "segfaulted | head 10 | stats count"}) {
    SCOPED_TRACE(query);
    restart();
    store_.hold_until(4);
    EXPECT_EQ(ask(query), "0 ");
    EXPECT_GE(store_.most_at_once(), 4U);
    EXPECT_EQ(requests_, 50U);
    EXPECT_EQ(counters_->segments_scanned(), 0U);
    EXPECT_EQ(counters_->row_groups_skipped_by_keys, 100U);
    EXPECT_EQ(counters_->slices_total, 0U);
  }
}

TEST_F(Remote, FetchesOnlyHeadsForWordsThatNoValueCanHold) {
  flushed(events(1'000, 1, 900, 2'500), 450);
  EXPECT_EQ(ask("\"zyx wvu tsr\" OR trace_id=zyx | stats count"), "0 ");
  EXPECT_LT(bytes_, state_.segments.begin()->second->size_bytes / 2);
  EXPECT_EQ(ask("\"zyx wvu tsr\" OR n=7 | stats count"), "1 ");
  restart();
  EXPECT_EQ(ask("\"zyx wvu tsr\" OR NOT trace_id=zyx | stats count"), "900 ");
}

TEST_F(Remote, FetchesNoCodesOfALabelWhoseValuesAllPassOrAllFail) {
  constexpr int kRows = 400'000;
  std::vector<std::int64_t> times(kRows);
  std::ranges::iota(times | std::views::reverse, 1'768'000'000'000'000'000);
  std::vector<std::string> names;
  for (int i = 0; i < 200; ++i) names.push_back(fmt::format("pod-{}", i));
  std::vector<std::string_view> pods(kRows);
  for (std::string_view& pod : pods) pod = names[random_() % names.size()];
  const auto sevens = std::ranges::count_if(pods, [](auto pod) { return pod.ends_with('7'); });
  event::EventBatch batch(kRows);
  batch.set(event::kTime, event::Column::timestamps(std::move(times)));
  batch.set("pod", event::Column::strings(std::move(pods), {}));
  flushed(batch, 50'000);
  for (const auto& [filter, count] :
       {std::pair("pod=*", kRows), {"| where len(pod) > 4", kRows}, {"| where len(pod) > 7", 0}}) {
    restart();
    EXPECT_EQ(ask(fmt::format("{} | stats count", filter)), fmt::format("{} ", count)) << filter;
    EXPECT_LT(bytes_, kRows / 2) << filter;
  }
  EXPECT_EQ(ask("| where endswith(pod, \"7\") | stats count"), fmt::format("{} ", sevens));
}

TEST_F(Remote, FetchesOnlyThePagesOfFewRowsAndFiltersOnce) {
  flushed(events(20'000, 1, 16'000, 400), 4'000);
  const std::uint64_t stored_bytes = state_.segments.begin()->second->size_bytes;
  for (const char* query : {"| where n % 3001 = 7", "| where n % 3001 = 7 | head 100", "| head 20",
                            "| where n % 3001 = 7 | stats max(noise) by k | sort k",
                            "| sort -k, n | head 3", "k=k3 n>15990 | head 2"}) {
    SCOPED_TRACE(query);
    const std::string expected = *ask(query, local_);
    for (const std::size_t threads : {1, 4}) {
      restart();
      EXPECT_EQ(ask(query, threads), expected);
      EXPECT_LT(bytes_, stored_bytes / 4);
      EXPECT_LE(requests_, 30U);
      EXPECT_LE(counters_->rows_read, 16'000U);
    }
    // No round of such a cache lasts until the next.
    restart(8'192);
    EXPECT_EQ(ask(query), expected);
  }
}

TEST_F(Remote, OrdersAWindowByTheLogAlsoWhereReadAheadHasFiltered) {
  event::EventBatch batch = events(0, 0, 4'000, 400);
  std::vector<std::int64_t> offsets(batch.rows());
  std::iota(offsets.begin(), offsets.end(), 0);
  batch.set(segment::kLogPartition, event::Column::ints(std::vector<std::int64_t>(batch.rows())));
  batch.set(segment::kLogOffset, event::Column::ints(std::move(offsets)));
  flushed(batch, 4'000);
  window_ = {{0}, {3'000}};
  const std::string query = "| where n % 1000 = 7 AND len(noise) > 0 | table n";
  EXPECT_EQ(*ask(query, local_), "2007 1007 7 ");
  EXPECT_EQ(ask(query), "2007 1007 7 ");
}

TEST_F(Remote, CountsTheBodiesOfChunksAsRead) {
  flushed(events(20'000, 1, 4'000, 400), 4'000);
  ask("| stats dc(noise)");
  EXPECT_GT(counters_->bytes_read, 4'000U * 100);
}

TEST_F(Remote, FetchesNothingAgainForTheSameQuery) {
  flushed(events(20'000, 1, 16'000, 400), 4'000);
  const std::string query = "| where n % 3001 = 7 | stats max(noise)";
  const std::string expected = ask(query);
  EXPECT_EQ(ask(query), expected);
  EXPECT_EQ(requests_, 0U);
  EXPECT_EQ(counters_->fetch_wait_us, 0U);
}

TEST_F(Remote, OpensFewSegmentsForTheNewestRows) {
  for (int i = 0; i < 20; ++i) flushed(events(i * 100, 1, 20), 100);
  ask("| head 10");
  EXPECT_EQ(requests_, 4U);
  ask("| head 10");
  EXPECT_EQ(requests_, 0U);
  unflushed(events(5'000, 1, 2'000));
  EXPECT_EQ(ask("n=0 | head 1 | table n"), "0 ");
  EXPECT_EQ(requests_, 16U);
}

TEST_F(Remote, HasManyRequestsUnderWayForOneWorkerAndCountsThem) {
  constexpr int kSegments = 12;
  flushed(events(1'000, 1, 450, 2'500), 1'000, kSegments);
  ASSERT_GT(state_.segments.begin()->second->size_bytes, 2 * io::RangeCache::kBlockBytes);
  // First footers, then columns: one request for each segment.
  for (const char* query : {"| stats count", "| stats max(noise), sum(n) by k"}) {
    SCOPED_TRACE(query);
    store_.hold_until(kThreadsAhead);
    ask(query);
    EXPECT_GE(store_.most_at_once(), kThreadsAhead);
    EXPECT_LE(store_.most_at_once(), kThreadsAhead + 1);
    EXPECT_GE(requests_, kSegments);
    EXPECT_LE(requests_, 2 * kSegments);
    EXPECT_EQ(counters_->fetch_requests, requests_);
    EXPECT_EQ(counters_->fetch_bytes, bytes_);
    EXPECT_LE(counters_->fetch_cache_hits, 2 * kSegments);
  }
  ask("| stats max(noise), sum(n) by k");
  EXPECT_EQ(requests_, 0U);
  EXPECT_EQ(counters_->fetch_wait_us, 0U);
  EXPECT_GE(counters_->fetch_cache_hits, kSegments);

  restart();
  const std::uint64_t stored_bytes = kSegments * state_.segments.begin()->second->size_bytes;
  EXPECT_EQ(ask("\"zyx wvu tsr\" | stats count"), "0 ");
  EXPECT_LE(bytes_, stored_bytes - kSegments * io::RangeCache::kBlockBytes);
  EXPECT_EQ(counters_->fetch_cache_hits, 0U);
}

TEST_F(Remote, ManyScansShareWhatMayWaitInTheCache) {
  flushed(events(1000, 1, 1000), 100);
  EXPECT_EQ(ask("| stats sum(n)"), "499500 ");
  EXPECT_EQ(remote_->ahead_bytes_share(), remote_->ahead_bytes_max());
  for (int scan = 0; scan < 16; ++scan) remote_->begin_scan();
  EXPECT_LT(16 * remote_->ahead_bytes_share(), cache_->buffer_bytes() / 4);
  EXPECT_EQ(ask("| stats dc(k)"), "7 ");
  for (int scan = 0; scan < 15; ++scan) remote_->end_scan();
  remote_->begin_scan();
  EXPECT_EQ(remote_->ahead_bytes_share(), remote_->ahead_bytes_max());
}

TEST_F(Remote, KeepsCachedBytesUntilItReadsThem) {
  constexpr int kSegments = 48;
  flushed(events(1'000, 1, 400, 1'000), 16, kSegments);
  const std::string query = "| stats max(noise), sum(n)";
  const std::string expected = *ask(query, local_);
  // The first run also fetches the heads, which the opener keeps. The second fetches what a scan
  // needs.
  restart(kSegments * state_.segments.begin()->second->size_bytes / 4);
  for (int run = 0; run < 2; ++run) ask(query);
  const std::uint64_t needed_bytes = bytes_;
  // In a cache that is just too small, each fetch evicts what the scan needs next.
  for (const std::uint64_t percent : {40, 96, 98}) {
    SCOPED_TRACE(percent);
    restart(needed_bytes * percent / 100);
    EXPECT_EQ(ask(query), expected);
    const std::uint64_t cold_requests = requests_;
    for (int run = 0; run < 3; ++run) {
      EXPECT_EQ(ask(query), expected);
      EXPECT_GT(requests_, 0U);
      EXPECT_LE(requests_, cold_requests);
    }
  }
}

TEST_F(Remote, EndsItsRequestsWithTheQuery) {
  flushed(events(1'000, 1, 10), 100, 30);
  store_.hold_until(kThreadsAhead, [this] { cancellation_.cancel(); });
  EXPECT_FALSE(ask("| stats sum(n)", *opener_));
  EXPECT_LE(counters_->fetch_requests, kThreadsAhead + 1);
}

TEST_F(Remote, FailsOnlyWhereAMissingSegmentIsNeeded) {
  for (int i = 0; i < 10; ++i) flushed(events(i * 100, 1, 20), 100);
  const std::string oldest = "segment1";
  ASSERT_TRUE(objects_->remove({&oldest, 1}));
  EXPECT_EQ(ask("| head 1 | table n"), "180 ");
  for (const char* query : {"| table n", "| stats sum(n)"}) {
    restart();
    const auto rows = ask(query, *opener_, 4);
    ASSERT_FALSE(rows);
    EXPECT_EQ(rows.error().code, ErrorCode::kCorruption);
  }
}

}  // namespace
}  // namespace lynxdb::scan
