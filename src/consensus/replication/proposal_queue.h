// Proposals on their way to the metadata. However long nobody answers there, each partition has one
// that was sent, and the newest of those that were not: nothing piles up, and when the metadata is
// back nothing that is out of date stands in the way.
#pragma once

#include <deque>
#include <optional>
#include <set>

#include "consensus/replication/ready.h"

namespace lynxdb::replication {

// Not thread-safe.
class ProposalQueue {
 public:
  // Returns the one that it takes the place of: that was never sent (ProposalOutcome::kNotSent).
  std::optional<Proposal> push(Proposal proposal);
  // The next to send. Nullopt: none, or only such of partitions whose last one is not answered.
  std::optional<Proposal> take();
  // The one that was taken of this partition has an outcome.
  void answered(PartitionId partition) { sent_.erase(partition); }
  std::size_t size() const { return waiting_.size(); }

 private:
  std::deque<Proposal> waiting_;
  std::set<PartitionId> sent_;
};

}  // namespace lynxdb::replication
