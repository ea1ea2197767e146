// Decides from probes which of this node's links are broken, and whether this node is the end that
// has to withdraw (docs/decisions/047-broken-links.md).
//
// A timeout alone proves nothing, since the peer may be dead or short of CPU. A link is broken only
// if probes keep failing while the same peer keeps answering others in time: smaller ones, or those
// of a third node.
//
// Time is counted in rounds of about a second, so a pause of this process is no evidence.
// Deterministic, and not thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>

#include "cluster/rpc/probe.h"

namespace lynxdb::cluster {

struct BrokenLink {
  LinkFault fault = LinkFault::kNone;
  bool is_recovering = false;  // Probes pass again, but not for long enough yet.
  bool is_overdue = false;     // It fails, and one end should have been fenced by now.
  // No node reaches all others, and the peer is the end that would withdraw if it could.
  bool is_peer_isolated = false;
};

struct LinkStatus {
  std::map<metadata::NodeId, BrokenLink> broken;  // By the other end.
  std::set<metadata::NodeId> withdrawn;           // May include this node.
  std::set<metadata::NodeId> badly_linked;        // The ends of all broken links, likewise.
};

class LinkTable {
 public:
  struct Self {
    metadata::NodeId node;
    bool has_lease = true;
    bool is_fit = true;
    bool is_ingest = true;
    // It has the only complete replica of some partition, so it never withdraws.
    bool is_irreplaceable = false;
    // This round began late, so the others may have had good reason to miss this node.
    bool has_stalled = false;
  };

  // A round sends one small probe to each peer. Other nodes are forgotten.
  void begin_round(const Self& self, const std::set<metadata::NodeId>& peers);
  Probe probe_for(metadata::NodeId peer) const;
  void record_small(metadata::NodeId peer, const std::optional<ProbeReply>& reply);
  void end_round();

  // Large probes go to the peers that answer small ones, at their own pace.
  bool answers(metadata::NodeId peer) const;
  void record_large(metadata::NodeId peer, bool has_passed);

  // Empty if the probe is meant for another node.
  std::optional<ProbeReply> reply_to(const Probe& probe) const;
  bool is_withdrawn() const { return is_withdrawn_; }
  LinkStatus status() const;

 private:
  using Rounds = std::int64_t;

  struct Link {
    Rounds answered = 0;  // Small probes in a row.
    Rounds missed = 0;
    std::int64_t large_missed = 0;  // In a row, while all small ones were answered.
    Rounds large_missed_since = 0;
    LinkFault reported = LinkFault::kNone;  // By the peer, in this round.
    Rounds reported_cut = 0;                // In a row.
    bool is_witnessed = false;              // In this round, as steady.
    std::optional<NodeStanding> standing;   // While the peer is known to run.
    Rounds heard_at = 0;

    LinkFault fault = LinkFault::kNone;  // The verdict, which outlasts the evidence.
    Rounds broken_at = 0;
    Rounds failed_at = 0;
    Rounds passed = 0;     // In a row, in every respect.
    Rounds hold = 0;       // How many of those clear the verdict.
    Rounds outranked = 0;  // In a row, in which the peer had the better claim to stay.
  };

  LinkFault observed(const Link& link) const;
  LinkFault proven(const Link& link) const;
  void judge(Link& link) const;
  bool must_yield(Link& link, const NodeStanding& own) const;
  NodeStanding own_standing() const;

  Self self_{.node = metadata::NodeId(0)};
  std::map<metadata::NodeId, Link> links_;
  Rounds round_ = 0;
  bool is_withdrawn_ = false;
};

}  // namespace lynxdb::cluster
