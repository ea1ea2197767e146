// The range cache's requests to the object store. Readers that miss the same bytes share one.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "platform/base/mutex.h"
#include "platform/io/range_cache.h"

namespace lynxdb::io {

// Thread-safe. What it is given outlives it. All ranges are whole pages.
class RangeFlights {
 public:
  using Object = RangeCache::Object;
  using Observer = RangeCache::Observer;

  // One request. Others may read its result after await().
  struct Flight {
    std::uint64_t object_bytes = 0;
    ByteRange range;
    bool has_ended = false;
    bool is_forgotten = false;
    // Neither: its sender gave up, and whoever still wants the bytes asks again.
    std::string bytes{};
    std::optional<Error> error{};
    base::CondVar ended{};
  };
  using FlightPtr = std::shared_ptr<Flight>;
  struct Claim {
    std::vector<FlightPtr> own;  // The caller must send() these before it waits for the others.
    std::vector<FlightPtr> others;
  };

  RangeFlights(ObjectStore& store, MemoryBlocks& memory, BlockFiles& files)
      : store_(store), memory_(memory), files_(files) {}

  void set_refusal(std::function<std::optional<Error>()> refusal) { refusal_ = std::move(refusal); }

  // The flights that bring the parts of `ranges` which are not cached.
  Claim claim(Object object, const std::vector<ByteRange>& ranges) EXCLUDES(mutex_);
  // The flights that claim() would add.
  std::vector<ByteRange> requests_for(Object object, const std::vector<ByteRange>& ranges) const
      EXCLUDES(mutex_);
  // Ends them all, and caches what arrives. Errors: those of ObjectStore::get.
  Result<> send(Object object, std::vector<FlightPtr> flights, Observer* observer) EXCLUDES(mutex_);
  Result<> await(Flight& flight) EXCLUDES(mutex_);
  // What is now under way for this key will not stay in the cache.
  void forget(std::string_view key) EXCLUDES(mutex_);

  std::uint64_t fetched_blocks() const { return fetched_blocks_; }

 private:
  std::vector<ByteRange> plan(Object object, const std::vector<ByteRange>& ranges,
                              std::vector<FlightPtr>& others) const REQUIRES(mutex_);
  Result<> send_one(Object object, Flight& flight, Observer* observer) EXCLUDES(mutex_);
  void land(Object object, Flight& flight, std::uint64_t reader) EXCLUDES(mutex_);
  void give_up(Object object, Flight& flight, std::optional<Error> error) REQUIRES(mutex_);
  void withdraw(Object object, const Flight& flight) REQUIRES(mutex_);

  ObjectStore& store_;
  MemoryBlocks& memory_;
  BlockFiles& files_;
  std::function<std::optional<Error>()> refusal_ = [] { return std::nullopt; };
  std::atomic<std::uint64_t> fetched_blocks_{0};
  mutable base::Mutex mutex_;
  std::map<std::string, std::vector<FlightPtr>, std::less<>> flights_ GUARDED_BY(mutex_);
  std::size_t extra_requests_ GUARDED_BY(mutex_) = 0;  // Beyond one for each caller.
};

}  // namespace lynxdb::io
