#include "consensus/raft/restart_guard.h"

#include <algorithm>
#include <utility>

namespace lynxdb::raft {

// A voter that has fallen silent must not block elections with its newer log.
void RestartGuard::tick() {
  ++ticks_;
  std::erase_if(heard_,
                [this](const auto& each) { return ticks_ - each.second.tick > patience_ticks_; });
}

void RestartGuard::hear_candidate(NodeId candidate, EntryId last) {
  if (heard_.size() < kMembersMax || heard_.contains(candidate)) heard_[candidate] = {last, ticks_};
}

void RestartGuard::hear_leader(Index commit) {
  if (leader_commit_ == 0) leader_commit_ = commit;
  waiting_since_ = ticks_;
  has_given_up_ = false;
  heard_.clear();
}

void RestartGuard::expect_committed(Index index) {
  committed_min_ = std::max(committed_min_, index);
}

bool RestartGuard::is_only_voter(const Configuration& members) const {
  return members.voters.size() == 1 && members.is_voter(id_);
}

bool RestartGuard::has_heard_all(const Configuration& members) const {
  // The log may have lost the entries that added the other voters.
  if (is_only_voter(members)) return !expects_peers_;
  const auto is_heard = [this](NodeId voter) { return voter == id_ || heard_.contains(voter); };
  return !members.voters.empty() && std::ranges::all_of(members.voters, is_heard);
}

bool RestartGuard::gives_up_waiting(const Configuration& members) {
  if (has_given_up_ || ticks_ - waiting_since_ < patience_ticks_) return false;
  has_given_up_ = is_only_voter(members);
  if (has_given_up_ || log_was_cut_) return false;
  // Without another candidate, this member may merely be cut off from a working leader.
  has_given_up_ = !heard_.empty() && !has_heard_all(members);
  return has_given_up_;
}

bool RestartGuard::allows(EntryId last, const Configuration& members) const {
  // Any candidate counts: this member's list of voters may be out of date.
  for (const auto& [node, heard] : heard_)
    if (std::pair(heard.last.term, heard.last.index) > std::pair(last.term, last.index))
      return false;
  return has_heard_all(members) || (has_given_up_ && last.index >= committed_min_);
}

}  // namespace lynxdb::raft
