// Counts what a scan asks of the object store and its cache, whichever thread does it.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "data/event/read_stats.h"
#include "platform/base/mutex.h"
#include "platform/io/range_cache.h"

namespace lynxdb::scan {

// Thread-safe. Memory: the key and a bit for each block, of the objects that were read.
class FetchAccount {
 public:
  explicit FetchAccount(event::ScanCounters& counters);

 private:
  friend class FetchScope;

  // Whether the scan meets this block for the first time.
  bool is_new(std::string_view key, std::uint64_t offset) EXCLUDES(mutex_);
  void set_waiting(bool is_waiting) EXCLUDES(mutex_);

  event::ScanCounters& counters_;
  const std::uint64_t id_;
  base::Mutex mutex_;
  std::map<std::string, std::vector<bool>, std::less<>> met_ GUARDED_BY(mutex_);
  std::size_t waiting_ GUARDED_BY(mutex_) = 0;  // Workers. Time counts once, however many wait.
  std::chrono::steady_clock::time_point waiting_since_ GUARDED_BY(mutex_);
};

// While it lives, what this thread reads of cached objects goes to the account. Readers of segments
// are shared by all queries, so they cannot know whose it is.
class FetchScope final : public io::RangeCache::Observer {
 public:
  enum class Reader : std::uint8_t { kWorker, kAhead };

  explicit FetchScope(FetchAccount& account, Reader reader = Reader::kWorker);
  ~FetchScope() override;
  FetchScope(const FetchScope&) = delete;
  FetchScope& operator=(const FetchScope&) = delete;

  // The innermost of this thread; null without one.
  static FetchScope* current();
  // Calls `notify` whenever this thread is about to wait for the store, also in a nested scope.
  void before_waiting(std::function<void()> notify) { before_waiting_ = std::move(notify); }
  // Reads in this very scope then do not wait: they add their ranges to `missed`, which outlives
  // it, and fail with the cause kNotFetched.
  void defer_misses(std::vector<io::ByteRange>& missed) { missed_ = &missed; }
  std::vector<io::ByteRange>* missed() const { return missed_; }

  std::uint64_t reader() const override { return account_.id_; }
  void found(std::string_view key, std::uint64_t offset) override;
  void requested(std::string_view key, io::ByteRange range) override;
  void received(std::uint64_t bytes) override;
  void set_waiting(bool is_waiting) override;

 private:
  FetchAccount& account_;
  const Reader reader_;
  FetchScope* const outer_;
  std::function<void()> before_waiting_;
  std::vector<io::ByteRange>* missed_ = nullptr;
};

}  // namespace lynxdb::scan
