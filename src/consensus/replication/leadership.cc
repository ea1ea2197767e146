#include "consensus/replication/leadership.h"

#include <algorithm>
#include <limits>

namespace lynxdb::replication {

Leadership::Leadership(PartitionId partition, NodeId self, Offset start, TimeMs now)
    : partition_(partition), self_(self), start_(start), since_(now) {}

void Leadership::apply(const metadata::State& state) {
  const metadata::PartitionState& row = state.partitions.at(partition_);
  leader_epoch_ = row.leader_epoch;
  min_isr_ = state.min_isr;
  isr_ = row.copies.isr;
  departed_ = row.copies.elr;
  departed_.insert(departed_.end(), row.copies.restarted.begin(), row.copies.restarted.end());
  own_epoch_ = state.nodes.at(self_).epoch;
  peers_.clear();
  for (const NodeId node : row.copies.replicas) {
    if (node == self_) continue;
    const metadata::NodeEntry& entry = state.nodes.at(node);
    peers_[node] = {entry.epoch, entry.fenced};
  }
  std::erase_if(followers_, [&](const auto& one) { return !peers_.contains(one.first); });
  if (partition_epoch_ == row.partition_epoch) return;
  // Whatever was proposed was compared with the partition epoch of before: it came true, or never
  // will.
  partition_epoch_ = row.partition_epoch;
  possible_.clear();
  outstanding_ = 0;
  next_proposal_ = 0;
}

void Leadership::forgive(TimeMs pause_ms) {
  since_ += pause_ms;
  for (auto& [node, follower] : followers_) {
    follower.caught_up_at += pause_ms;
    follower.fetched_at += pause_ms;
    follower.target_at += pause_ms;
  }
}

bool Leadership::is_stale(NodeId from, const Fetch& fetch) const {
  const auto peer = peers_.find(from);
  if (peer == peers_.end() || fetch.node_epoch < peer->second.epoch) return true;
  const auto known = followers_.find(from);
  if (known == followers_.end()) return false;
  const Follower& follower = known->second;
  if (fetch.node_epoch != follower.epoch) return fetch.node_epoch < follower.epoch;
  if (fetch.id != follower.fetch_id) return fetch.id < follower.fetch_id;
  return fetch.partition_epoch < follower.partition_epoch;
}

void Leadership::matched(NodeId from, const Fetch& fetch, Offset own_durable, TimeMs now) {
  Follower& follower = followers_[from];
  if (follower.epoch != fetch.node_epoch) follower = Follower{.epoch = fetch.node_epoch};
  const bool is_new = follower.fetch_id != fetch.id;
  // A copy that was removed and made anew has less than before; reports may come late.
  follower.durable = is_new ? fetch.durable : std::max(follower.durable, fetch.durable);
  follower.overdue = is_new ? fetch.overdue : std::max(follower.overdue, fetch.overdue);
  follower.partition_epoch = fetch.partition_epoch;
  follower.matches = true;
  if (follower.durable >= own_durable) {
    follower.caught_up_at = now;
  } else if (follower.durable >= follower.target_then) {
    follower.caught_up_at = std::max(follower.caught_up_at, follower.target_at);
  }
  // Under steady load, pushes are always in flight and no fetch reaches the target that the
  // previous one set. The target therefore stays until it is reached.
  if (!fetch.takes_pushes || follower.durable >= follower.target_then) {
    follower.target_then = own_durable;
    follower.target_at = now;
  }
  follower.fetched_at = now;
  if (!is_new) return;
  follower.fetch_id = fetch.id;
  follower.waits = true;
  follower.fetch_end = fetch.log_end;
  follower.waits_since = now;
  follower.takes_pushes = fetch.takes_pushes;
  if (!fetch.takes_pushes || follower.sent < fetch.log_end) follower.sent.reset();
}

void Leadership::stop_pushing(NodeId to) {
  if (const auto found = followers_.find(to); found != followers_.end()) found->second.sent.reset();
}

void Leadership::parted(NodeId from, const Fetch& fetch) {
  followers_[from] = Follower{.epoch = fetch.node_epoch, .fetch_id = fetch.id};
}

std::vector<WaitingFetch> Leadership::take_answerable(Offset log_end, const Options& options,
                                                      TimeMs now) {
  std::vector<WaitingFetch> taken;
  const TimeMs wait_ms = options.fetch_wait_ms;
  for (auto& [node, follower] : followers_) {
    if (follower.takes_pushes && follower.waits && follower.fetch_end == log_end)
      follower.sent = log_end;
    // A follower that lives fetches more often than this.
    if (now - follower.fetched_at > 2 * options.fetch_retry_ms) follower.sent.reset();
    if (follower.sent && *follower.sent < log_end) {
      taken.push_back({node, follower.fetch_id, *follower.sent, true});
      follower.sent = log_end;
    }
    if (follower.sent && follower.fetch_end < *follower.sent) continue;
    // Idle partitions all answer at multiples of the wait, and so share one frame.
    const bool is_due =
        follower.fetch_end < log_end || now / wait_ms > follower.waits_since / wait_ms;
    if (!follower.waits || !is_due) continue;
    follower.waits = false;
    taken.push_back({node, follower.fetch_id, follower.fetch_end, false});
    if (follower.takes_pushes) follower.sent = log_end;
  }
  return taken;
}

void Leadership::proposal_done(ProposalId id, ProposalOutcome outcome) {
  if (outcome == ProposalOutcome::kRefused || outcome == ProposalOutcome::kNotSent)
    std::erase_if(possible_, [&](const Possible& one) { return one.id == id; });
  if (outcome == ProposalOutcome::kUnknown) forget_outcome(id);
  // When it was accepted, the new state will say so.
  if (id == outstanding_ && outcome != ProposalOutcome::kAccepted) outstanding_ = 0;
}

// It stays possible. Of those that say the same one is enough: while the metadata does not answer,
// there is a new one every few seconds.
void Leadership::forget_outcome(ProposalId id) {
  const auto found = std::ranges::find(possible_, id, &Possible::id);
  if (found == possible_.end()) return;
  const bool is_known = std::ranges::any_of(
      possible_, [&](const Possible& one) { return one.id == 0 && one.isr == found->isr; });
  if (is_known) {
    possible_.erase(found);
  } else {
    found->id = 0;
  }
}

std::map<NodeId, Offset> Leadership::followers() const {
  std::map<NodeId, Offset> ends;
  for (const auto& [node, follower] : followers_)
    if (follower.matches) ends.emplace(node, follower.durable);
  return ends;
}

std::vector<NodeId> Leadership::maximal_isr() const {
  std::vector<NodeId> all = isr_;
  all.insert(all.end(), departed_.begin(), departed_.end());
  for (const Possible& one : possible_)
    for (const NodeId node : one.isr)
      if (!std::ranges::contains(all, node)) all.push_back(node);
  return all;
}

std::optional<Stored> Leadership::stored_on(NodeId node, Stored own) const {
  if (node == self_) return own;
  const auto follower = followers_.find(node);
  if (follower == followers_.end() || !follower->second.matches) return std::nullopt;
  return Stored{follower->second.durable, follower->second.overdue};
}

std::optional<Offset> Leadership::committed(Stored own) const {
  if (!has_enough_copies()) return std::nullopt;
  const std::vector<NodeId> members = maximal_isr();
  Stored slowest{.durable = std::numeric_limits<Offset>::max()};
  Offset others = slowest.durable;  // What all but the slowest have synced.
  for (const NodeId node : members) {
    const std::optional<Stored> stored = stored_on(node, own);
    if (!stored) return std::nullopt;
    others = std::min(others, std::max(slowest.durable, stored->durable));
    if (stored->durable < slowest.durable) slowest = *stored;
  }
  const bool has_spare = members.size() > std::max<std::size_t>(min_isr_, 2);
  return has_spare ? std::clamp(slowest.overdue, slowest.durable, others) : slowest.durable;
}

// A replica that was committed without must catch up before it is relied on in place of another.
bool Leadership::drops_synced_copy(const std::vector<NodeId>& isr, Offset high_watermark,
                                   Stored own) const {
  const auto stays = [&](NodeId node) { return std::ranges::contains(isr, node); };
  if (isr.size() > std::max<std::size_t>(min_isr_, 2)) return false;
  if (std::ranges::all_of(isr_, stays) && std::ranges::all_of(departed_, stays)) return false;
  return std::ranges::any_of(isr, [&](NodeId node) {
    const std::optional<Stored> stored = stored_on(node, own);
    return stored && stored->durable < std::min(stored->overdue, std::max(high_watermark, start_));
  });
}

// It has all that is committed, and all that may have been under a former leader; it asked this
// leader, in its present life, and knows the present copies.
bool Leadership::can_join(NodeId node, const Peer& peer, Offset high_watermark) const {
  const auto found = followers_.find(node);
  if (peer.fenced || found == followers_.end()) return false;
  const Follower& follower = found->second;
  return follower.matches && follower.epoch == peer.epoch &&
         follower.partition_epoch >= partition_epoch_ && follower.durable >= high_watermark &&
         follower.durable >= start_;
}

bool Leadership::lags(NodeId node, const Options& options, TimeMs now) const {
  const auto found = followers_.find(node);
  const TimeMs caught_up = found == followers_.end() ? since_ : found->second.caught_up_at;
  return now - std::max(caught_up, since_) > options.lag_max_ms;
}

// Never smaller than min_isr by its own choice: nothing would be committed then, and a copy that
// is only slow is worth more in the ISR than beside it.
std::vector<NodeId> Leadership::desired_isr(Offset high_watermark, const std::set<NodeId>& slow,
                                            const Options& options, TimeMs now) const {
  std::vector<NodeId> isr = isr_;
  for (const auto& [node, peer] : peers_)
    if (!std::ranges::contains(isr, node) && can_join(node, peer, high_watermark) &&
        !lags(node, options, now))
      isr.push_back(node);
  for (const NodeId node : isr_) {
    if (node != self_ && isr.size() > min_isr_ && lags(node, options, now)) std::erase(isr, node);
  }
  for (const NodeId node : slow) {
    // A former leader may answer reads until it has fetched from this one.
    const bool may_leave = !slow.contains(self_) && followers_.contains(node);
    if (may_leave && isr.size() > min_isr_) std::erase(isr, node);
  }
  std::sort(isr.begin(), isr.end());
  return isr;
}

metadata::ChangeIsr Leadership::command_for(const std::vector<NodeId>& isr) const {
  metadata::ChangeIsr change{partition_, leader_epoch_, partition_epoch_, {}};
  for (const NodeId node : isr)
    change.isr.push_back({node, node == self_ ? own_epoch_ : peers_.at(node).epoch});
  return change;
}

std::optional<metadata::ChangeIsr> Leadership::propose(ProposalId id, Offset high_watermark,
                                                       Offset log_end, Stored own,
                                                       const std::set<NodeId>& slow,
                                                       const Options& options, TimeMs now) {
  if (outstanding_ != 0 && now - proposed_at_ < options.proposal_timeout_ms) return std::nullopt;
  if (now < next_proposal_) return std::nullopt;
  std::vector<NodeId> isr = desired_isr(high_watermark, slow, options, now);
  // What may still come true holds commits up. The ISR of now, proposed again, ends that: the
  // partition epoch moves on.
  // Departed replicas are released only when a commit waits for them: until then they are complete.
  const bool releases = !departed_.empty() && has_enough_copies() && log_end > high_watermark;
  if (isr == isr_ && possible_.empty() && !releases) return std::nullopt;
  if (drops_synced_copy(isr, high_watermark, own)) return std::nullopt;
  possible_.push_back({id, isr});
  outstanding_ = id;
  proposed_at_ = now;
  next_proposal_ = now + options.proposal_retry_ms;
  return command_for(isr);
}

}  // namespace lynxdb::replication
