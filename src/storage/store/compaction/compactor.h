// Merges segments and puts the result in their place, in one metadata command.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "consensus/metadata/metadata_store.h"
#include "platform/base/backoff.h"
#include "platform/base/clock.h"
#include "platform/base/memory_gate.h"
#include "platform/base/mutex.h"
#include "platform/base/result.h"
#include "storage/store/compaction/compaction_plan.h"
#include "storage/store/compaction/garbage.h"
#include "storage/store/compaction/merge_assignment.h"
#include "storage/store/compaction/merge_backlog.h"
#include "storage/store/compaction/rate_limit.h"
#include "storage/store/pins.h"
#include "storage/store/segment_builder.h"

namespace lynxdb::storage {

// One round at a time.
class Compactor {
 public:
  Compactor(const SegmentContext& context, metadata::MetadataStore& metadata, Pins& pins,
            Garbage& garbage, RateLimit& rate);

  enum class Retry : std::uint8_t { kAll, kWhenTimeHasPassed };

  // Does this node's part of what is planned now, with `compaction.workers` threads. A job that
  // fails changes nothing and does not keep the others from being done; the first error is
  // returned. One that failed on damage would fail again: kWhenTimeHasPassed leaves it alone for a
  // while, a longer one each time, and also ends a long round early. `visible` lacks the segments
  // of dropped indexes.
  Result<> run(Retry retry, const metadata::StatePtr& visible, const retention::Rules& limits)
      EXCLUDES(mutex_);

  std::uint64_t compactions() const { return compactions_.load(); }
  std::uint64_t failures() const { return failures_.load(); }
  // Why a job is left alone; nothing when none is.
  std::optional<Error> problem() const EXCLUDES(mutex_);
  // Of all nodes, as planned in the last round.
  MergeBacklog::Size backlog() const { return backlog_.size(*metadata_.state()); }
  const MergeDeadlines& deadlines() const { return deadlines_; }

 private:
  struct Task {
    CompactionJob job;
    base::Clock::Monotonic due_since;
    bool is_takeover = false;
  };
  // A job by its inputs.
  using JobKey = std::vector<metadata::SegmentId>;
  struct Failed {
    Error error;
    base::Backoff backoff{std::chrono::minutes(1), std::chrono::hours(1)};
    base::Clock::Monotonic retry_at;
  };

  std::vector<Task> plan(const metadata::State& visible, const retention::Rules& limits);
  static JobKey key_of(const CompactionJob& job);
  void forget_others(std::span<const Task> tasks) EXCLUDES(mutex_);
  bool must_wait(const CompactionJob& job) const EXCLUDES(mutex_);
  void note(const CompactionJob& job, const Result<>& done) EXCLUDES(mutex_);
  Result<> compact(const Task& task);
  Result<std::unique_ptr<SegmentBuilder>> merge(const Task& task);
  Result<> commit(const CompactionJob& job, SegmentBuilder& builder);

  const SegmentContext& context_;
  metadata::MetadataStore& metadata_;
  Pins& pins_;
  Garbage& garbage_;
  RateLimit& rate_;
  const MergeDeadlines deadlines_;
  CompactionPlanner planner_;
  MergeBacklog backlog_;
  base::MemoryGate memory_;
  std::atomic<std::uint64_t> compactions_{0};
  std::atomic<std::uint64_t> failures_{0};
  mutable base::Mutex mutex_;
  std::map<JobKey, Failed> failed_ GUARDED_BY(mutex_);  // Of this node's planned jobs.
};

}  // namespace lynxdb::storage
