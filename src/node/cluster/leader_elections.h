// On the metadata leader: gives leaders to the partitions whose complete replicas have all
// restarted, by the rules of replication/election.h, and says why where it has to wait.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "consensus/metadata/metadata_store.h"
#include "consensus/replication/election.h"
#include "node/cluster/cluster_reports.h"
#include "platform/base/clock.h"
#include "platform/base/log.h"
#include "platform/base/mutex.h"
#include "platform/base/problems.h"

namespace lynxdb::node {

// The logs of the partition's running replicas, as far as the reports show them at rest.
replication::LogSummaries reported_logs(const metadata::State& state,
                                        metadata::PartitionId partition,
                                        const ReportsByNode& reports);

// step() is for one thread, problems() for any.
class LeaderElections {
 public:
  // How long a partition that could safely continue waits for its other replicas.
  static constexpr std::chrono::seconds kPatience{15};

  // All must outlive it.
  struct Parts {
    metadata::MetadataStore& metadata;
    std::function<bool()> leads;
    std::function<ReportsByNode()> reports;
    const base::Clock& clock;
    base::Log log;
  };

  explicit LeaderElections(Parts parts) : parts_(std::move(parts)) {}

  // Returns the time until the next step.
  std::chrono::milliseconds step() EXCLUDES(mutex_);
  // Why partitions have no leader.
  std::vector<base::Problem> problems() const EXCLUDES(mutex_);

 private:
  using Results = std::map<metadata::PartitionId, replication::ElectionResult>;

  bool is_overdue(metadata::PartitionId partition) const;
  void propose(const metadata::State& state, metadata::ElectLeaders elected,
               const Results& results);
  void note_waiting(const metadata::State& state, const Results& results) EXCLUDES(mutex_);

  const Parts parts_;
  // Since when each partition could have continued without its absent replicas.
  std::map<metadata::PartitionId, base::Clock::Monotonic> safe_since_;
  mutable base::Mutex mutex_;
  std::vector<base::Problem> problems_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::node
