// Decides whom a restarted member may vote for, until it has caught up with a leader.
//
// Raft assumes that a disk keeps what was synced. A member cannot tell that its log was truncated
// or rolled back, and its vote could then elect a leader that lacks committed entries. So it first
// learns from the other voters' pre-vote requests where their logs end, and supports only the
// newest log. It waits a limited time for absent voters, unless it has evidence of a loss.
//
// Deterministic, and belongs to the thread of its Raft.
#pragma once

#include <cstdint>
#include <map>

#include "consensus/raft/configuration.h"
#include "consensus/raft/options.h"
#include "consensus/raft/types.h"

namespace lynxdb::raft {

class RestartGuard {
 public:
  explicit RestartGuard(const Options& options)
      : id_(options.id),
        patience_ticks_(options.restart_patience_ticks),
        log_was_cut_(options.log_was_cut),
        expects_peers_(options.expects_peers) {}

  void tick();
  void hear_candidate(NodeId candidate, EntryId last);
  void hear_leader(Index commit);
  // Something outside the group proves that the log is committed at least up to `index`.
  void expect_committed(Index index);

  // Called after each tick. True once: other voters are overdue, and an election without them may
  // begin.
  bool gives_up_waiting(const Configuration& members);
  // Whether this member may vote for a log that ends at `last`, which may be its own.
  bool allows(EntryId last, const Configuration& members) const;
  // Whether its own log, ending at `last`, is ruled out until all voters have been heard.
  bool doubts(EntryId last) const { return log_was_cut_ || last.index < committed_min_; }
  // Whether a durable entry of the leader's term at `commit` covers all that it may have lost.
  bool is_caught_up_at(Index commit) const { return commit >= leader_commit_; }

 private:
  struct Heard {
    EntryId last;
    std::uint64_t tick = 0;
  };

  bool is_only_voter(const Configuration& members) const;
  bool has_heard_all(const Configuration& members) const;

  NodeId id_;
  std::uint32_t patience_ticks_;
  bool log_was_cut_;
  bool expects_peers_;
  std::uint64_t ticks_ = 0;
  std::uint64_t waiting_since_ = 0;
  bool has_given_up_ = false;
  Index committed_min_ = 0;
  Index leader_commit_ = 0;        // The first that a leader announced.
  std::map<NodeId, Heard> heard_;  // Within the last `patience_ticks_`; at most kMembersMax.
};

}  // namespace lynxdb::raft
