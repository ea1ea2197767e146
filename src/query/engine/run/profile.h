// Row counts and busy time of every step of a running query, for --analyze.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <span>
#include "platform/base/mutex.h"
#include "query/execution/operator.h"
#include "query/groups/remote_groups.h"

namespace lynxdb::query {

// What one step of the pipeline did (--analyze).
struct StepProfile {
  std::string text;   // The command, canonical.
  std::string where;  // "scan", "shard" (beside the workers) or "coordinator".
  std::uint64_t rows_in = 0;
  std::uint64_t rows_out = 0;
  std::uint64_t busy_ns = 0;  // Summed over workers; of an operator without its inputs.
};

// Counted once per batch, so that it can always be on. Thread-safe.
struct StepCounters {
  std::string text;
  std::string where;
  std::shared_ptr<const StepCounters> input;  // Whose busy time is within this one's (operators).
  std::atomic<std::uint64_t> rows_in{0};
  std::atomic<std::uint64_t> rows_out{0};
  std::atomic<std::uint64_t> busy_ns{0};
};

using StepCountersPtr = std::shared_ptr<StepCounters>;

TransformPtr profiled(TransformPtr transform, StepCountersPtr counters);
OperatorPtr profiled(OperatorPtr op, StepCountersPtr counters);
SourcePtr profiled(SourcePtr source, StepCountersPtr counters);

// Adds the rows of another node. If it has planned other commands between the scan and the
// aggregation, only those two count.
void add_step_rows(const std::vector<StepCountersPtr>& steps, std::span<const StepRows> rows);

// The steps and sources that a query has opened. Its steps belong to the query's thread; what
// concerns sources is thread-safe.
class QueryProfile {
 public:
  // Without `reads_store`, every source reads the same files again.
  explicit QueryProfile(bool reads_store) : reads_store_(reads_store) {}

  StepCountersPtr add_step(std::string text, std::string where);
  const StepCountersPtr& last_step() const { return steps_.back(); }
  std::vector<StepProfile> steps() const;

  void add_source(SourcePtr source) EXCLUDES(mutex_);
  Source::Progress progress() const EXCLUDES(mutex_);
  std::set<std::string> known_fields() const EXCLUDES(mutex_);
  // Those of the first source, if there is one.
  std::optional<event::EventBatch> first_events() const EXCLUDES(mutex_);

 private:
  const bool reads_store_;
  std::vector<StepCountersPtr> steps_;
  mutable base::Mutex mutex_;
  std::vector<SourcePtr> opened_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::query
