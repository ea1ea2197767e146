// What this node runs for its clients, and the jobs whose results it keeps.
#pragma once

#include <chrono>
#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "platform/base/periodic_thread.h"
#include "server/activity/activity.h"
#include "server/activity/inquiry.h"

namespace lynxdb::server {

// Thread-safe.
class Activities {
 public:
  // Beyond these the oldest jobs that have ended expire early.
  static constexpr std::size_t kJobsMax = 1000;
  static constexpr std::size_t kKeptBytesMax = std::size_t{256} << 20U;
  static constexpr std::size_t kSlowMax = 100;

  struct Options {
    std::string node;
    std::chrono::nanoseconds job_ttl;
    std::chrono::nanoseconds gc_interval;
    AskNodes ask_nodes;                    // None: there are no others.
    std::function<std::string()> rates{};  // Answers kRates.
  };

  // `clock` must outlive it and its activities.
  Activities(const base::Clock& clock, Options options);

  // A job is known until it expires, anything else as long as the caller keeps it.
  ActivityPtr add(Activity::About about, const Request& request) EXCLUDES(mutex_);
  void drop_expired() EXCLUDES(mutex_);
  // The jobs that exist now and read this index are cancelled, and expire.
  void withdraw_results(const std::string& index) EXCLUDES(mutex_);
  // Of one that has ended. The last kSlowMax are kept, without their results.
  void note_slow(const Activity& activity) EXCLUDES(mutex_);

  // Of this node. Errors: those of Activity::json().
  Result<std::string> answer(const Inquiry& inquiry) EXCLUDES(mutex_);

  struct Findings {
    std::vector<std::string> items;   // JSON.
    std::vector<std::string> silent;  // Nodes that gave no answer.
  };
  // Of all nodes; blocks.
  Result<Findings> ask(const Inquiry& inquiry);

 private:
  struct Slow {
    std::string owner;
    std::string json;
  };

  void cancel_withdrawn() EXCLUDES(mutex_);
  std::string slow_lines(const Inquiry& inquiry) EXCLUDES(mutex_);

  const base::Clock& clock_;
  const Options options_;
  base::Mutex mutex_;
  std::vector<std::weak_ptr<Activity>> others_ GUARDED_BY(mutex_);
  std::vector<ActivityPtr> jobs_ GUARDED_BY(mutex_);    // Oldest first.
  std::deque<std::string> expired_ GUARDED_BY(mutex_);  // Ids of the last ones.
  std::deque<Slow> slow_ GUARDED_BY(mutex_);
  base::PeriodicThread collector_;
};

}  // namespace lynxdb::server
