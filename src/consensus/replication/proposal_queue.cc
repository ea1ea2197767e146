#include "consensus/replication/proposal_queue.h"

#include <algorithm>
#include <utility>

namespace lynxdb::replication {

std::optional<Proposal> ProposalQueue::push(Proposal proposal) {
  const auto older = std::ranges::find_if(waiting_, [&](const Proposal& one) {
    return one.command.partition == proposal.command.partition;
  });
  if (older != waiting_.end()) return std::exchange(*older, std::move(proposal));
  waiting_.push_back(std::move(proposal));
  return std::nullopt;
}

std::optional<Proposal> ProposalQueue::take() {
  const auto next = std::ranges::find_if(
      waiting_, [&](const Proposal& one) { return !sent_.contains(one.command.partition); });
  if (next == waiting_.end()) return std::nullopt;
  Proposal proposal = std::move(*next);
  waiting_.erase(next);
  sent_.insert(proposal.command.partition);
  return proposal;
}

}  // namespace lynxdb::replication
