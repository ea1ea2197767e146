// A cache gives what the store would give, whatever happened to its own copies, and stays within
// its limits.
#include "platform/io/range_cache.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <atomic>
#include <future>
#include <latch>
#include <random>
#include <thread>

#include "platform/base/bytes.h"
#include "platform/base/clock.h"
#include "platform/base/stop_scope.h"
#include "platform/io/block_file_format.h"
#include "platform/io/fault_file.h"
#include "platform/io/local_object_store.h"

namespace lynxdb::io {
namespace {

Result<std::string> read_one(RangeCache& cache, std::string_view key, std::uint64_t object_bytes,
                             ByteRange range, RangeCache::Observer* observer = nullptr) {
  return TRY(cache.read_many({key, object_bytes}, {&range, 1}, observer)).front();
}

using ::testing::IsEmpty;
using ::testing::SizeIs;

constexpr std::uint64_t kBlock = RangeCache::kBlockBytes;
constexpr std::uint64_t kPage = RangeCache::kPageBytes;
constexpr std::uint64_t kSize = 3 * kBlock + 1'000;  // Four blocks, the last one short.

std::string noise(std::size_t size) {
  std::mt19937_64 random(size);
  std::string bytes(size, '\0');
  for (char& c : bytes) c = static_cast<char>(random());
  return bytes;
}

class Cache : public ::testing::Test {
 protected:
  Cache() {
    store_ = *LocalObjectStore::open(remote_, "/objects", base::real_clock());
    EXPECT_TRUE(store_->put("a", content_));
    reopen();
  }
  void reopen() {
    cache_.reset();
    cache_ = *RangeCache::open(disk_, "/cache", *store_, limits_);
  }
  void await_loading() {
    while (cache_->is_loading()) base::sleep_for(std::chrono::milliseconds(1));
  }
  // Each is a request, and so a file.
  void read_pages(std::uint64_t count) {
    for (std::uint64_t i = 0; i < count; ++i)
      EXPECT_EQ(read(i * kPage, 9), content_.substr(i * kPage, 9));
  }
  std::string read(std::uint64_t offset, std::uint64_t size) {
    const auto bytes = read_one(*cache_, "a", kSize, {offset, size});
    EXPECT_TRUE(bytes) << bytes.error().message;
    return bytes ? *bytes : std::string();
  }
  // Whether a read of each block is right, and how many blocks came from the store.
  std::uint64_t misses_of_all() {
    const std::uint64_t before = cache_->stats().misses;
    for (std::uint64_t at = 0; at < kSize; at += kBlock)
      EXPECT_TRUE(read(at, std::min(kBlock, kSize - at)) == content_.substr(at, kBlock));
    return cache_->stats().misses - before;
  }
  std::vector<std::string> files() { return *disk_.list("/cache"); }
  std::uint64_t requests() const { return store_->stats().requests; }

  FaultFileSystem remote_;
  FaultFileSystem disk_;
  const std::string content_ = noise(kSize);
  RangeCache::Limits limits_{.memory_bytes = 16 * kBlock, .disk_bytes = 16 * kBlock};
  std::unique_ptr<LocalObjectStore> store_;
  std::unique_ptr<RangeCache> cache_;
};

TEST_F(Cache, GivesWayToOtherFilesOnItsDisk) {
  limits_.memory_bytes = 0;
  reopen();
  std::uint64_t other_bytes = 68 * kBlock;
  const auto used = [&] {
    std::uint64_t bytes = other_bytes;
    for (const std::string& name : files()) bytes += disk_.status("/cache/" + name)->size_bytes;
    return bytes;
  };
  const auto measure = [&] {
    return Result<DiskSpace>(DiskSpace{100 * kBlock, (100 * kBlock) - used()});
  };
  cache_->set_disk_ceiling({measure, 85, 75});
  EXPECT_EQ(misses_of_all(), 4U);
  EXPECT_LE(used(), 70 * kBlock);
  EXPECT_THAT(files(), SizeIs(2));

  other_bytes = 69 * kBlock;
  cache_->trim_disk();
  EXPECT_THAT(files(), SizeIs(1));
  other_bytes = 90 * kBlock;
  cache_->trim_disk();
  EXPECT_EQ(misses_of_all(), 4U);
  EXPECT_THAT(files(), IsEmpty());

  other_bytes = 0;
  EXPECT_EQ(misses_of_all(), 4U);
  EXPECT_EQ(misses_of_all(), 0U);
}

TEST_F(Cache, KeepsBlocksOnALargeDiskUnlessTheyHoldUpWrites) {
  constexpr std::uint64_t kGigabyte = std::uint64_t{1} << 30U;
  limits_.memory_bytes = 0;
  reopen();
  std::uint64_t other_bytes = 0;
  const auto measure = [&] {
    DiskSpace space{1000 * kGigabyte, (1000 * kGigabyte) - other_bytes};
    for (const std::string& name : files())
      space.free_bytes -= disk_.status("/cache/" + name)->size_bytes;
    return Result<DiskSpace>(space);
  };
  cache_->set_disk_ceiling({measure, 85, 75});
  const auto blocks_kept_beside = [&](std::uint64_t bytes) {
    other_bytes = bytes;
    cache_->trim_disk();
    misses_of_all();
    return files().size();
  };
  EXPECT_EQ(blocks_kept_beside(740 * kGigabyte), 4U);
  EXPECT_EQ(blocks_kept_beside((750 * kGigabyte) - kBlock), 0U);
  EXPECT_EQ(blocks_kept_beside(840 * kGigabyte), 4U);
  EXPECT_EQ(blocks_kept_beside(847 * kGigabyte), 0U);
}

TEST_F(Cache, ReportsADiskThatCannotBeMeasuredAndAddsNothingToIt) {
  Result<DiskSpace> space = Error{ErrorCode::kIo, "no"};
  cache_->set_disk_ceiling({[&] { return space; }});
  EXPECT_EQ(misses_of_all(), 4U);
  EXPECT_THAT(files(), SizeIs(0));
  EXPECT_EQ(cache_->disk_failure(), "no");
  space = DiskSpace{100 * kBlock, 100 * kBlock};
  cache_->trim_disk();
  EXPECT_EQ(cache_->disk_failure(), "");
}

TEST_F(Cache, CanBeUsedWhileTheDiskIsMeasured) {
  const auto measure = [this]() -> Result<DiskSpace> {
    EXPECT_EQ(cache_->disk_failure(), "");
    return DiskSpace{100 * kBlock, (100 * kBlock) - cache_->stats().disk_bytes};
  };
  cache_->set_disk_ceiling({measure});
  EXPECT_EQ(misses_of_all(), 4U);
  EXPECT_THAT(files(), SizeIs(4));
}

TEST_F(Cache, UnusedBlocksLeaveMemoryAndComeBackFromDisk) {
  constexpr std::chrono::minutes kTtl{4};
  EXPECT_EQ(misses_of_all(), 4U);
  cache_->expire(kTtl, kTtl);
  EXPECT_EQ(cache_->stats().memory_bytes, kSize);
  read(kBlock, 1);
  cache_->expire(kTtl / 2, kTtl);
  EXPECT_EQ(cache_->stats().memory_bytes, kBlock);
  EXPECT_EQ(misses_of_all(), 0U);
  EXPECT_EQ(cache_->stats().disk_hits, 3U);
}

TEST_F(Cache, BlocksThatAreNotOnDiskDoNotExpire) {
  limits_.disk_bytes = 0;
  reopen();
  EXPECT_EQ(misses_of_all(), 4U);
  cache_->expire(std::chrono::hours(1), std::chrono::minutes(5));
  EXPECT_EQ(misses_of_all(), 0U);
}

TEST_F(Cache, FetchesOnlyThePagesAskedForAndJoinsNeighbours) {
  const std::vector<ByteRange> ranges{{2 * kBlock + 1, kPage}, {5, 10}, {3 * kPage, 1}};
  const ObjectStoreStats before = store_->stats();
  EXPECT_EQ(cache_->missing_bytes({"a", kSize}, ranges), 6 * kPage);
  ASSERT_TRUE(cache_->fetch({"a", kSize}, ranges));
  EXPECT_EQ(cache_->missing_bytes({"a", kSize}, ranges), 0U);
  ASSERT_TRUE(cache_->read_many({"a", kSize}, ranges));
  EXPECT_EQ(requests() - before.requests, 2U);
  EXPECT_EQ(store_->stats().bytes_received - before.bytes_received, 6 * kPage);
  EXPECT_EQ(cache_->stats().memory_bytes, 6 * kPage);
}

TEST_F(Cache, ALargeRequestSpansCachedPagesAndReplacesTheirFiles) {
  read(kBlock, 1);
  read(2 * kBlock, 1);
  const std::uint64_t before = requests();
  EXPECT_TRUE(read(0, kSize) == content_);
  ASSERT_THAT(files(), SizeIs(1));
  const std::string file = disk_.contents("/cache/" + files().front());
  EXPECT_TRUE(block_file_content(file).bytes == content_);
  reopen();
  EXPECT_EQ(read(kBlock + kPage, 9), content_.substr(kBlock + kPage, 9));
  EXPECT_EQ(cache_->stats().memory_bytes, kPage);
  EXPECT_EQ(requests() - before, 1U);
}

struct ScanObserver final : RangeCache::Observer {
  std::uint64_t reader() const override { return id; }
  void found(std::string_view /*key*/, std::uint64_t /*offset*/) override {}
  void requested(std::string_view /*key*/, ByteRange /*range*/) override { on_request(); }
  void received(std::uint64_t /*bytes*/) override {}
  void set_waiting(bool /*is_waiting*/) override {}

  std::uint64_t id = 0;
  std::function<void()> on_request = [] {};
};

TEST_F(Cache, SendsTheRequestsOfOneCallAtTheSameTime) {
  std::latch together(3);
  ScanObserver observer;
  observer.on_request = [&] { together.arrive_and_wait(); };
  const std::vector<ByteRange> ranges{{0, 1}, {kBlock, 1}, {2 * kBlock, 1}};
  EXPECT_TRUE(cache_->read_many({"a", kSize}, ranges, &observer));
  for (int round = 0; round < 2; ++round)
    EXPECT_EQ(cache_->read_many({"absent", kSize}, ranges).error().code, ErrorCode::kNotFound);
}

TEST_F(Cache, KeepsNothingOfAnObjectThatWasForgottenOnItsWay) {
  ScanObserver observer;
  observer.on_request = [&] { cache_->forget("a"); };
  EXPECT_EQ(*read_one(*cache_, "a", kSize, {0, 9}, &observer), content_.substr(0, 9));
  EXPECT_THAT(cache_->keys(), IsEmpty());
  EXPECT_THAT(files(), IsEmpty());
}

// Of objects of one page each, in tiers that hold about twenty.
class CacheScans : public Cache {
 protected:
  static constexpr std::uint64_t kTierBytes = 21 * kPage;
  static constexpr std::uint64_t kDiskTierBytes =
      kPage * 2 * 20;  // With its header, a page takes two.

  CacheScans() {
    for (int i = 0; i < 100; ++i) EXPECT_TRUE(store_->put(std::to_string(i), noise(kPage)));
  }
  // Fetches ahead and then reads, as a query does. Returns the requests.
  std::uint64_t scan(int first, int count) {
    ++observer_.id;
    const ByteRange all{0, kPage};
    const std::uint64_t before = requests();
    for (int i = first; i < first + count; ++i) {
      EXPECT_TRUE(cache_->fetch({std::to_string(i), kPage}, {&all, 1}, &observer_));
      EXPECT_TRUE(read_one(*cache_, std::to_string(i), kPage, all, &observer_));
    }
    return requests() - before;
  }

  ScanObserver observer_;
};

TEST_F(CacheScans, LongOnesSpareWhatIsReusedAndThoseThatFitBecomeWarm) {
  for (const auto limits :
       {RangeCache::Limits{kTierBytes, 0}, RangeCache::Limits{0, kDiskTierBytes}}) {
    limits_ = limits;
    reopen();
    EXPECT_EQ(scan(0, 10), 10U);
    EXPECT_EQ(scan(40, 60), 60U);
    EXPECT_EQ(scan(0, 10), 0U);

    EXPECT_EQ(scan(10, 5), 5U);
    EXPECT_EQ(scan(10, 5), 0U);
    for (int run = 0; run < 3; ++run) EXPECT_EQ(scan(40, 60), 60U);
    EXPECT_EQ(scan(10, 5), 0U);

    EXPECT_EQ(scan(20, 19), 19U);
    scan(20, 19);
    EXPECT_EQ(scan(20, 19), 0U);
  }
}

TEST_F(CacheScans, RefreshedBlocksLastAsLongAsNewOnes) {
  for (const auto limits :
       {RangeCache::Limits{20 * kPage, 0}, RangeCache::Limits{0, kDiskTierBytes}}) {
    limits_ = limits;
    reopen();
    const ByteRange all{0, kPage};
    const auto has = [&](const char* key) {
      return cache_->missing_bytes({key, kPage}, {&all, 1}) == 0;
    };
    // The tier holds 20 objects, and protects the first ten.
    scan(0, 20);
    cache_->refresh({"10", kPage}, {&all, 1});
    cache_->refresh({"99", kPage}, {&all, 1});
    EXPECT_FALSE(has("99"));
    scan(20, 9);
    EXPECT_TRUE(has("10"));
    EXPECT_FALSE(has("19"));
    scan(29, 1);
    EXPECT_FALSE(has("10"));
    EXPECT_TRUE(has("0"));
  }
}

TEST_F(CacheScans, ARefreshedBlockOutlastsItsCopyInASmallMemoryTier) {
  limits_ = {4 * kPage, kDiskTierBytes};
  reopen();
  const ByteRange all{0, kPage};
  // Objects 10 to 19 are unprotected on the disk. The last two are also in memory.
  scan(0, 20);
  for (int i = 10; i < 19; ++i) cache_->refresh({std::to_string(i), kPage}, {&all, 1});
  scan(20, 3);
  EXPECT_EQ(cache_->missing_bytes({"18", kPage}, {&all, 1}), 0U);
  EXPECT_EQ(cache_->missing_bytes({"19", kPage}, {&all, 1}), kPage);
}

TEST_F(CacheScans, ALongOneStopsWritingToTheDisk) {
  limits_ = {kDiskTierBytes, kDiskTierBytes};
  reopen();
  EXPECT_EQ(scan(0, 100), 100U);
  EXPECT_THAT(files(), SizeIs(20));
  for (const std::string& name : files()) EXPECT_LT(std::stoi(name), 20);
}

TEST_F(Cache, LimitsTheNumberOfFiles) {
  limits_.disk_files = 10;
  reopen();
  read_pages(30);
  EXPECT_THAT(files(), SizeIs(10));
  limits_.disk_files = 4;
  reopen();
  EXPECT_THAT(files(), SizeIs(4));
}

TEST_F(Cache, LoadsManyFilesInTheBackgroundWithoutThoseForgottenMeanwhile) {
  read_pages(180);
  reopen();
  reopen();  // Interrupts the first load.
  await_loading();
  read_pages(180);
  EXPECT_EQ(cache_->stats().disk_hits, 180U);
  reopen();
  read_pages(5);
  cache_->forget("a");
  await_loading();
  EXPECT_THAT(files(), IsEmpty());
}

TEST_F(Cache, RemovesFilesOfVersion1) {
  std::string file("xBlk\1\0\0\0crc!", 12);
  base::put_string("a", file);
  file += std::string(8, '\0') + "secret";
  EXPECT_EQ(block_file_content(file).bytes, "secret");
  for (int i = 0; i < 200; ++i) disk_.set_contents("/cache/" + std::to_string(i) + ".block", file);
  reopen();
  await_loading();
  EXPECT_THAT(files(), IsEmpty());
  EXPECT_EQ(misses_of_all(), 4U);
  EXPECT_THAT(files(), SizeIs(4));
}

// Lets a second reader miss the block that the first is about to ask for.
class SecondReader final : public RangeCache::Observer {
 public:
  explicit SecondReader(RangeCache& cache) : cache_(cache) {}

  void found(std::string_view /*key*/, std::uint64_t /*offset*/) override {}
  void received(std::uint64_t /*bytes*/) override {}
  void set_waiting(bool is_waiting) override {
    if (is_waiting && waits_++ == 0) is_waiting_.set_value();
  }
  void requested(std::string_view key, ByteRange /*range*/) override {
    if (requests++ > 0) return;
    bytes = std::async(std::launch::async, [this, name = std::string(key)] {
      return read_one(cache_, name, kSize, {7, 9}, this);
    });
    is_waiting_.get_future().wait();
  }

  std::atomic<int> requests{0};
  std::future<Result<std::string>> bytes;

 private:
  RangeCache& cache_;
  std::atomic<int> waits_{0};
  std::promise<void> is_waiting_;
};

TEST_F(Cache, SharesARequestThatIsUnderWayAndItsError) {
  const ByteRange all{0, kSize};
  SecondReader served(*cache_);
  ASSERT_TRUE(cache_->fetch({"a", kSize}, {&all, 1}, &served));
  EXPECT_EQ(*served.bytes.get(), content_.substr(7, 9));
  EXPECT_EQ(served.requests, 1);

  SecondReader failed(*cache_);
  ASSERT_FALSE(cache_->fetch({"absent", kSize}, {&all, 1}, &failed));
  EXPECT_EQ(failed.bytes.get().error().code, ErrorCode::kNotFound);
  EXPECT_EQ(failed.requests, 1);
}

TEST_F(Cache, AsksAgainWhenTheReaderThatItWaitedForGaveUp) {
  const ByteRange all{0, kSize};
  const auto asks = [] { return true; };
  const base::StopScope scope(asks);
  SecondReader second(*cache_);
  ASSERT_FALSE(cache_->fetch({"absent", kSize}, {&all, 1}, &second));
  EXPECT_FALSE(second.bytes.get());
  EXPECT_EQ(second.requests, 2);
}

TEST_F(Cache, GivesEveryRange) {
  for (const std::uint64_t offset :
       {std::uint64_t{0}, std::uint64_t{1}, kBlock - 1, kBlock, 2 * kBlock + 5, kSize - 1, kSize}) {
    for (const std::uint64_t size :
         {std::uint64_t{0}, std::uint64_t{1}, kBlock, 2 * kBlock, kSize}) {
      if (offset + size > kSize) continue;
      EXPECT_TRUE(read(offset, size) == content_.substr(offset, size)) << offset << " " << size;
    }
  }
  EXPECT_EQ(cache_->stats().memory_bytes, kSize);
}

TEST_F(Cache, GivesWhatItHasWhenItIsInVainToAskForMore) {
  (void)read(0, kBlock);
  const std::uint64_t before = requests();
  cache_->set_refusal([] { return Error{ErrorCode::kUnavailable, "no answer for 20 s"}; });
  EXPECT_TRUE(read(0, kBlock) == content_.substr(0, kBlock));
  const auto more = read_one(*cache_, "a", kSize, {0, kSize});
  ASSERT_FALSE(more);
  EXPECT_EQ(more.error().message, "no answer for 20 s");
  EXPECT_EQ(requests(), before);
}

TEST_F(Cache, FetchesWhatIsMissingSideBySideAtOnce) {
  (void)read(kPage, 2 * kBlock);
  const std::uint64_t before = requests();
  EXPECT_TRUE(read(0, kSize) == content_);
  EXPECT_EQ(requests() - before, 2U);  // Before and after what was there.
  EXPECT_EQ(misses_of_all(), 0U);
  EXPECT_EQ(requests() - before, 2U);
}

TEST_F(Cache, RefusesARangeOutside) {
  for (const ByteRange range : {ByteRange{0, kSize + 1}, ByteRange{kSize + 1, 0},
                                ByteRange{1, ~0ULL}, ByteRange{~0ULL, 2}}) {
    const auto bytes = read_one(*cache_, "a", kSize, range);
    ASSERT_FALSE(bytes);
    EXPECT_EQ(bytes.error().code, ErrorCode::kInvalidArgument);
  }
}

TEST_F(Cache, PassesOnTheErrorsOfTheStore) {
  const auto bytes = read_one(*cache_, "none", 10, {0, 10});
  ASSERT_FALSE(bytes);
  EXPECT_EQ(bytes.error().code, ErrorCode::kNotFound);
}

TEST_F(Cache, FindsItsBlocksAfterARestart) {
  EXPECT_EQ(misses_of_all(), 4U);
  reopen();
  EXPECT_EQ(misses_of_all(), 0U);
  EXPECT_EQ(cache_->stats().disk_hits, 4U);
}

TEST_F(Cache, FetchesAgainWhatTheDiskDamaged) {
  EXPECT_EQ(misses_of_all(), 4U);
  std::uint64_t damaged = 0;
  for (const std::string& name : files()) {
    const std::string path = "/cache/" + name;
    disk_.flip_bit(path, damaged % 2 == 0 ? 800U : 8 * disk_.contents(path).size() - 1);
    reopen();
    EXPECT_EQ(misses_of_all(), 1U) << name;
    ++damaged;
  }
  EXPECT_EQ(damaged, 4U);
}

TEST_F(Cache, FetchesAgainWhatACrashCut) {
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    (void)misses_of_all();
    disk_.crash_torn(seed);
    reopen();
    EXPECT_TRUE(read(0, kSize) == content_) << seed;
  }
}

TEST_F(Cache, TakesNoFileForABlockThatIsNone) {
  cache_.reset();
  disk_.set_contents("/cache/7.block", "");
  disk_.set_contents("/cache/8.block", std::string(5'000, '\xff'));
  disk_.set_contents("/cache/readme", "not ours");
  reopen();
  EXPECT_EQ(misses_of_all(), 4U);
  EXPECT_THAT(files(), SizeIs(5));
}

TEST_F(Cache, CountsTheDiskBlocksOfSmallFiles) {
  limits_.disk_bytes = 16 * kPage;
  reopen();
  read_pages(16);
  EXPECT_THAT(files(), SizeIs(8));
}

TEST_F(Cache, StaysWithinItsLimits) {
  limits_ = {.memory_bytes = 2 * kBlock, .disk_bytes = 3 * kBlock};
  reopen();
  for (int round = 0; round < 3; ++round) {
    (void)misses_of_all();
    EXPECT_LE(cache_->stats().memory_bytes, 2 * kBlock);
    EXPECT_LE(cache_->stats().disk_bytes, 3 * kBlock);
  }
  EXPECT_LE(files().size(), 3U);
  limits_.disk_bytes = kBlock / 2;
  reopen();
  EXPECT_THAT(files(), SizeIs(::testing::Le(1U)));  // The short last block may stay.
}

TEST_F(Cache, KeepsWhatIsUsed) {
  limits_ = {.memory_bytes = 2 * kPage, .disk_bytes = 0};
  reopen();
  (void)read(0, 1);
  (void)read(kBlock, 1);
  (void)read(0, 1);
  (void)read(2 * kBlock, 1);  // The second block goes.
  EXPECT_EQ(cache_->stats().misses, 3U);
  (void)read(0, 1);
  EXPECT_EQ(cache_->stats().misses, 3U);
  (void)read(kBlock, 1);
  EXPECT_EQ(cache_->stats().misses, 4U);
}

TEST_F(Cache, WorksWithoutADiskThatTakesAnything) {
  disk_.set_free_bytes(kBlock + 500);
  EXPECT_EQ(misses_of_all(), 4U);
  EXPECT_EQ(misses_of_all(), 0U);  // From memory.
  EXPECT_THAT(files(), SizeIs(1));
}

TEST_F(Cache, HoldsNothingThatWasForgotten) {
  EXPECT_EQ(misses_of_all(), 4U);
  EXPECT_EQ(misses_of_all(), 0U);
  cache_->forget("a");
  EXPECT_THAT(files(), IsEmpty());
  EXPECT_EQ(cache_->stats().memory_bytes, 0U);
  EXPECT_EQ(misses_of_all(), 4U);
}

TEST_F(Cache, NoticesAnObjectOfAnotherSizeUnderAnOldKey) {
  EXPECT_EQ(misses_of_all(), 4U);
  ASSERT_TRUE(store_->put("a", "short"));
  EXPECT_EQ(*read_one(*cache_, "a", 5, {1, 3}), "hor");
  reopen();
  EXPECT_EQ(*read_one(*cache_, "a", 5, {1, 3}), "hor");
}

TEST_F(Cache, ServesManyThreads) {
  limits_ = {.memory_bytes = 2 * kBlock, .disk_bytes = 3 * kBlock};
  reopen();
  std::vector<std::thread> threads;
  for (std::uint64_t t = 0; t < 4; ++t) {
    threads.emplace_back([&, t] {
      std::mt19937_64 random(t);
      for (std::uint64_t i = 0; i < 100; ++i) {
        std::vector<ByteRange> ranges(random() % 5);
        for (ByteRange& range : ranges) {
          range.offset = random() % kSize;
          range.size = (random() % (kSize - range.offset + 1)) >> (random() % 10);
        }
        if (i % 20 == t) cache_->forget("a");
        const std::vector<std::string> parts = cache_->read_many({"a", kSize}, ranges).value();
        for (std::size_t k = 0; k < ranges.size(); ++k)
          EXPECT_TRUE(parts[k] == content_.substr(ranges[k].offset, ranges[k].size));
      }
    });
  }
  for (std::thread& thread : threads) thread.join();
}

}  // namespace
}  // namespace lynxdb::io
