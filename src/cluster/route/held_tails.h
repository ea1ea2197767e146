// Rows of this node's partitions that are kept for readers, however far flushes have gone.
#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <vector>

#include "platform/base/clock.h"
#include "platform/base/mutex.h"
#include "platform/base/runtime.h"
#include "storage/store/read_view.h"

namespace lynxdb::cluster {

// Thread-safe.
class HeldTails {
 public:
  using Batches = std::shared_ptr<const std::vector<storage::TailBatchPtr>>;

  static constexpr std::chrono::seconds kUnusedMax{120};

  // Readers that were silent for so long are gone, and do not need what they held: those that live
  // ask for it in time (HoldKeeper).
  explicit HeldTails(std::chrono::milliseconds unused_max = kUnusedMax) : unused_max_(unused_max) {}

  std::uint64_t hold(std::vector<storage::TailBatchPtr> batches) EXCLUDES(mutex_) {
    drop_unused();
    const base::MutexLock lock(mutex_);
    holds_[++last_] = {
        std::make_shared<const std::vector<storage::TailBatchPtr>>(std::move(batches)),
        base::steady_now()};
    return last_;
  }
  // Null: not any longer.
  Batches find(std::uint64_t id) EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    const auto hold = holds_.find(id);
    if (hold == holds_.end()) return nullptr;
    hold->second.used = base::steady_now();
    return hold->second.batches;
  }
  void release(std::uint64_t id) EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    holds_.erase(id);
  }
  // To be called now and then, also when there are no queries.
  void drop_unused() EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    const auto now = base::steady_now();
    std::erase_if(holds_, [&](const auto& hold) { return now - hold.second.used > unused_max_; });
  }

 private:
  struct Hold {
    Batches batches;
    std::chrono::steady_clock::time_point used;
  };

  const std::chrono::milliseconds unused_max_;
  base::Mutex mutex_;
  // Not from 0: a hold of the node's life before is none of this one.
  std::uint64_t last_ GUARDED_BY(mutex_) = static_cast<std::uint64_t>(base::real_clock().wall_ns());
  std::map<std::uint64_t, Hold> holds_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::cluster
