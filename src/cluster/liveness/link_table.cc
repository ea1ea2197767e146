#include "cluster/liveness/link_table.h"

#include <algorithm>
#include <tuple>

#include "platform/base/check.h"

namespace lynxdb::cluster {
namespace {

// Longer than it takes to reconnect to a node that was away.
constexpr std::int64_t kEvidenceRounds = 6;
// A report of a cut may date from a stall of this node, until the peer has probed it again.
constexpr std::int64_t kReportedCutRounds = 3;
constexpr std::int64_t kLargeMissesMin = 3;
constexpr std::int64_t kLargeEvidenceRounds = 5;
// For both ends to learn each other's standing. A tie takes longer, because the other links of a
// faulty node may be found a little later.
constexpr std::int64_t kSettleRounds = 3;
constexpr std::int64_t kTieSettleRounds = 5;
constexpr std::int64_t kOverdueRounds = 16;
constexpr std::int64_t kHoldRoundsMin = 10;
constexpr std::int64_t kHoldRoundsMax = 160;
constexpr std::int64_t kRelapseRounds = 600;
constexpr std::uint32_t kIngestPriority = 1;
// Nodes without the ingest role may outnumber one ingest node, but not two, which could stop
// writes.
constexpr std::uint32_t kOtherRoleLinksMax = 2;

// The lower one stays.
auto withdrawal_rank(const NodeStanding& node) {
  return std::tuple(node.broken_links, node.is_withdrawn, -std::int64_t{node.priority}, node.node);
}

}  // namespace

void LinkTable::begin_round(const Self& self, const std::set<metadata::NodeId>& peers) {
  ++round_;
  self_ = self;
  std::erase_if(links_, [&](const auto& entry) { return !peers.contains(entry.first); });
  for (const metadata::NodeId peer : peers) {
    Link& link = links_[peer];
    link.is_witnessed = false;
    if (self.has_stalled) link.answered = std::min<Rounds>(link.answered, 1);
  }
}

Probe LinkTable::probe_for(metadata::NodeId peer) const {
  Probe probe{.from = self_.node, .to = peer};
  // Running nodes come first, so that stopped ones do not crowd them out.
  for (const bool runs : {true, false})
    for (const auto& [id, link] : links_)
      if (link.missed > 0 && link.standing.has_value() == runs &&
          probe.unreachable.size() < kProbeNodesMax)
        probe.unreachable.push_back(id);
  return probe;
}

void LinkTable::record_small(metadata::NodeId peer, const std::optional<ProbeReply>& reply) {
  Link& link = links_.at(peer);
  if (!reply) {
    ++link.missed;
    link.answered = link.large_missed = 0;
    link.reported = LinkFault::kNone;
    return;
  }
  ++link.answered;
  link.missed = 0;
  link.reported = reply->fault;
  link.reported_cut = reply->fault == LinkFault::kCut ? link.reported_cut + 1 : 0;
  link.standing = reply->standing;
  link.heard_at = round_;
  for (const NodeStanding& standing : reply->witnessed) {
    const auto other = links_.find(standing.node);
    if (other == links_.end()) continue;
    other->second.standing = standing;
    other->second.heard_at = round_;
    other->second.is_witnessed |= standing.is_steady && link.answered >= kEvidenceRounds;
  }
}

bool LinkTable::answers(metadata::NodeId peer) const {
  const auto link = links_.find(peer);
  return link != links_.end() && link->second.answered > 0;
}

void LinkTable::record_large(metadata::NodeId peer, bool has_passed) {
  if (!answers(peer)) return;
  Link& link = links_.at(peer);
  if (link.large_missed == 0) link.large_missed_since = round_;
  link.large_missed = has_passed ? 0 : link.large_missed + 1;
}

// By this node's probes alone. To them, a dead peer looks like a cut.
LinkFault LinkTable::observed(const Link& link) const {
  if (link.missed >= kEvidenceRounds) return LinkFault::kCut;
  const bool drops = link.large_missed >= kLargeMissesMin &&
                     round_ - link.large_missed_since >= kLargeEvidenceRounds;
  return drops ? LinkFault::kDropsLargePackets : LinkFault::kNone;
}

LinkFault LinkTable::proven(const Link& link) const {
  const LinkFault own = observed(link);
  if (own == LinkFault::kCut) return link.is_witnessed ? own : LinkFault::kNone;
  if (link.answered < kEvidenceRounds) return LinkFault::kNone;
  const bool may_be_stale = link.reported_cut > 0 && link.reported_cut < kReportedCutRounds;
  return own != LinkFault::kNone || may_be_stale ? own : link.reported;
}

void LinkTable::judge(Link& link) const {
  if (round_ - link.heard_at >= kEvidenceRounds) link.standing.reset();
  const bool passes =
      link.answered > 0 && link.large_missed == 0 && link.reported == LinkFault::kNone;
  link.passed = passes ? link.passed + 1 : 0;
  const LinkFault fault = proven(link);
  if (fault == LinkFault::kNone) {
    if (!link.standing || link.passed >= link.hold) link.fault = LinkFault::kNone;
    return;
  }
  if (link.fault == LinkFault::kNone) {
    const bool is_relapse = round_ - link.failed_at < kRelapseRounds;
    link.hold = std::clamp(is_relapse ? 2 * link.hold : 0, kHoldRoundsMin, kHoldRoundsMax);
    link.broken_at = round_;
  }
  LYNXDB_CHECK(link.hold >= kHoldRoundsMin && link.broken_at <= round_);
  link.fault = fault;
  link.failed_at = round_;
}

bool LinkTable::must_yield(Link& link, const NodeStanding& own) const {
  if (link.fault == LinkFault::kNone || !link.standing || link.standing->is_withdrawn ||
      !link.standing->is_fit || withdrawal_rank(own) < withdrawal_rank(*link.standing)) {
    link.outranked = 0;
    return false;
  }
  if (is_withdrawn_) return true;
  // The ends reach and clear their verdicts at different times. Neither a verdict that is only
  // being held, nor a peer that has not noticed yet, is a reason to leave.
  const std::uint32_t theirs = link.standing->broken_links;
  const bool counts = link.failed_at == round_ && (theirs > 0 || own.broken_links > 1);
  link.outranked = counts ? link.outranked + 1 : 0;
  return link.outranked >= (theirs == own.broken_links ? kTieSettleRounds : kSettleRounds);
}

void LinkTable::end_round() {
  for (auto& [id, link] : links_) judge(link);
  const NodeStanding own = own_standing();
  bool yields = false;
  for (auto& [id, link] : links_) yields |= must_yield(link, own);
  is_withdrawn_ = yields && !self_.is_irreplaceable;
}

NodeStanding LinkTable::own_standing() const {
  std::uint32_t broken = 0;
  std::uint32_t broken_to_others = 0;
  for (const auto& [id, link] : links_) {
    if (link.fault == LinkFault::kNone) continue;
    const bool is_other =
        self_.is_ingest && link.standing && (link.standing->priority & kIngestPriority) == 0;
    ++(is_other ? broken_to_others : broken);
  }
  return {.node = self_.node,
          .broken_links = broken + std::min(broken_to_others, kOtherRoleLinksMax),
          .priority = (self_.is_irreplaceable ? 4U : 0U) + (self_.has_lease ? 2U : 0U) +
                      (self_.is_ingest ? kIngestPriority : 0U),
          .is_withdrawn = is_withdrawn_,
          .is_fit = self_.is_fit};
}

std::optional<ProbeReply> LinkTable::reply_to(const Probe& probe) const {
  if (probe.to != self_.node) return std::nullopt;
  ProbeReply reply{.standing = own_standing()};
  if (const auto sender = links_.find(probe.from); sender != links_.end())
    reply.fault = observed(sender->second);
  for (const metadata::NodeId node : probe.unreachable) {
    if (!answers(node)) continue;
    const Link& link = links_.at(node);
    if (link.standing)
      reply.witnessed.emplace_back(*link.standing).is_steady = link.answered >= kEvidenceRounds;
  }
  return reply;
}

LinkStatus LinkTable::status() const {
  LinkStatus status;
  const NodeStanding own = own_standing();
  const bool is_any_unaffected = std::ranges::any_of(links_, [](const auto& entry) {
    return entry.second.standing && entry.second.standing->broken_links == 0;
  });
  if (is_withdrawn_) status.withdrawn.insert(self_.node);
  if (own.broken_links > 0) status.badly_linked.insert(self_.node);
  for (const auto& [id, link] : links_) {
    if (link.standing && link.standing->is_withdrawn) status.withdrawn.insert(id);
    if (link.standing && link.standing->broken_links > 0) status.badly_linked.insert(id);
    if (link.fault == LinkFault::kNone) continue;
    status.broken[id] = {
        .fault = link.fault,
        .is_recovering = link.passed > 0,
        .is_overdue = round_ - link.failed_at <= 1 && round_ - link.broken_at >= kOverdueRounds,
        .is_peer_isolated = !is_any_unaffected && link.standing &&
                            withdrawal_rank(own) < withdrawal_rank(*link.standing)};
  }
  return status;
}

}  // namespace lynxdb::cluster
