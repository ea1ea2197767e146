// Remembers for how long each step of an erasure has been blocked, so that status can report it.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "platform/base/clock.h"
#include "platform/base/mutex.h"
#include "platform/base/problems.h"
#include "platform/base/result.h"

namespace lynxdb::deletes {

// Thread-safe. Holds one entry for each blocked step.
class Stalls {
 public:
  // Shorter waits are normal: a flush, a running query, a change of leader.
  static constexpr std::chrono::seconds kPatience{15};
  // For reasons with kOverloaded: a backup or a query is in the way, and ends by itself.
  static constexpr std::chrono::hours kPatienceWithReaders{1};

  // `clock` must outlive it.
  explicit Stalls(const base::Clock& clock) : clock_(clock) {}

  // `step` names it for the user. Its time keeps running if only the reason changes.
  void block(const std::string& step, Error reason) EXCLUDES(mutex_);
  void unblock(const std::string& step) EXCLUDES(mutex_);
  void keep_only(const std::set<std::string>& steps) EXCLUDES(mutex_);

  // Adds the step that has been blocked longest, if that is longer than its patience.
  void report(std::vector<base::Problem>& out) const EXCLUDES(mutex_);

 private:
  struct Stall {
    base::Clock::Monotonic since{};
    std::int64_t since_ns = 0;
    Error reason;
  };

  const base::Clock& clock_;
  mutable base::Mutex mutex_;
  std::map<std::string, Stall> stalls_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::deletes
