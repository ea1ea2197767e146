// Runs saved searches on their schedules (docs/decisions/061-schedules.md). Every node has one, and
// that of the node which evaluates the alert rules is active. A search has one run at a time: its
// tick is claimed, its query runs, its receivers take the report, and the run is finished.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "platform/base/fair_pool.h"
#include "platform/base/periodic_thread.h"
#include "platform/base/problems.h"
#include "services/notify/dispatcher.h"
#include "services/schedules/search_run.h"

namespace lynxdb::schedules {

struct Progress;

// Thread-safe.
class Scheduler {
 public:
  struct Parts {
    RunParts run;
    notify::Dispatcher& dispatcher;
    const base::Clock& clock;
    std::function<bool()> is_in_charge;
    base::Problems* problems = nullptr;
  };

  explicit Scheduler(Parts parts) : parts_(std::move(parts)) {}
  ~Scheduler() { stop(); }

  // Calls step() regularly.
  void start();
  void stop() EXCLUDES(step_mutex_);
  // Takes each search one step further. Waits for the metadata, but not for queries or receivers.
  // Returns the time until the next step.
  std::chrono::milliseconds step() EXCLUDES(step_mutex_, problem_mutex_);
  // As of the last step. Some node must then be in charge.
  bool has_work() const { return has_work_; }

  // Claims a run as of now, beside the schedule. Errors: kNotFound (no schedule), kConflict (it is
  // running), kUnavailable, and whatever stops it.
  Result<> trigger(const metadata::SavedSearch& saved) const;
  // The members `schedule`, `tz`, `notify` and `runs` of the API, if it has a schedule.
  void describe(const metadata::SavedSearch& saved, const auth::Access& viewer,
                event::JsonWriter& out) const;
  // For an erasure: withdraws older results, and clears the stored errors. Errors: kUnavailable,
  // kConflict.
  Result<> forget_results() EXCLUDES(step_mutex_);

 private:
  struct Attempt;

  Result<ScheduledSearch> find(const metadata::SavedSearch& saved) const;
  // Errors: why it cannot run now.
  Result<RunRights> check(const ScheduledSearch& search) const;
  // Empty if there is none.
  std::string problem_of(const ScheduledSearch& search) const;
  void follow(const metadata::State& state) REQUIRES(step_mutex_);
  void advance(const ScheduledSearch& search) REQUIRES(step_mutex_);
  void launch(const SearchRun& run, Attempt& attempt);
  // True once nothing is left to wait for.
  bool settle(const SearchRun& run, Attempt& attempt, Progress& progress) const;
  Result<> offer(const SearchRun& run, const RunResult& result, const Progress& progress,
                 const std::string& name, notify::Done done) const;

  const Parts parts_;
  std::atomic<bool> has_work_{false};
  std::atomic<bool> is_stopping_{false};
  base::Mutex step_mutex_;
  std::uint64_t revision_ GUARDED_BY(step_mutex_) = 0;
  std::set<std::string> deletes_ GUARDED_BY(step_mutex_);
  // Both by the search's id.
  std::map<std::string, ScheduledSearch> searches_ GUARDED_BY(step_mutex_);
  std::map<std::string, std::shared_ptr<Attempt>> attempts_ GUARDED_BY(step_mutex_);
  base::Mutex problem_mutex_;
  std::vector<std::string> problems_ GUARDED_BY(problem_mutex_);
  base::Problems::Registration problem_check_;
  base::FairPool workers_{4, SIZE_MAX};  // Each search has at most one job.
  base::PeriodicThread thread_;
};

}  // namespace lynxdb::schedules
