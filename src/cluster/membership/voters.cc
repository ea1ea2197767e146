#include "cluster/membership/voters.h"

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

namespace lynxdb::cluster {
namespace {

// A sixth voter would slow commits down without tolerating another failure.
constexpr std::size_t kVotersMax = 5;
constexpr std::size_t kVotersMin = 3;

struct Elector {
  raft::NodeId id;
  std::string_view zone{};
  bool is_meta = true;
  bool is_live = false;
  bool votes = false;
};
using Electors = std::vector<Elector>;

// All voters, and the live learners with the meta role, in the order in which they registered.
Electors electors_of(const metadata::State& state, const raft::Configuration& members) {
  Electors electors;
  for (const auto& [id, node] : state.nodes) {
    const raft::NodeId member(node.raft_id);
    const bool is_meta = node.has(metadata::Role::kMeta);
    if (members.is_voter(member) || (is_meta && !node.fenced && members.is_learner(member)))
      electors.push_back({member, node.zone, is_meta, !node.fenced, members.is_voter(member)});
  }
  // Seeds that have not registered yet.
  for (const raft::NodeId voter : members.voters)
    if (std::ranges::count(electors, voter, &Elector::id) == 0)
      electors.push_back({.id = voter, .votes = true});
  return electors;
}

std::size_t odd_voter_count(std::size_t candidates) {
  return std::min(kVotersMax, candidates % 2 == 0 && candidates > 0 ? candidates - 1 : candidates);
}

std::size_t electors_in_zone(const Electors& electors, std::string_view zone) {
  if (zone.empty()) return 0;
  return static_cast<std::size_t>(std::ranges::count(electors, zone, &Elector::zone));
}

// Ties go to current voters, so that repeated calls converge.
Electors choose_voters(Electors pool, std::size_t count, raft::NodeId leader) {
  Electors chosen;
  while (chosen.size() < count) {
    const auto best = std::ranges::min_element(pool, {}, [&](const Elector& one) {
      return std::tuple(!one.is_meta, electors_in_zone(chosen, one.zone), !one.votes, !one.is_live,
                        one.id != leader);
    });
    chosen.push_back(*best);
    pool.erase(best);
  }
  return chosen;
}

bool keeps_majority_without_any_zone(const Electors& voters) {
  return std::ranges::all_of(voters, [&](const Elector& one) {
    return 2 * electors_in_zone(voters, one.zone) < voters.size();
  });
}

// Three voters are better than five if only they survive the loss of a zone.
Electors best_voters(const Electors& pool, raft::NodeId leader) {
  const auto meta = static_cast<std::size_t>(std::ranges::count(pool, true, &Elector::is_meta));
  Electors most = choose_voters(pool, std::max(kVotersMin, odd_voter_count(meta)), leader);
  if (keeps_majority_without_any_zone(most)) return most;
  Electors fewest = choose_voters(pool, kVotersMin, leader);
  return keeps_majority_without_any_zone(fewest) ? fewest : most;
}

std::optional<raft::MembershipChange> promote_one_of(const Electors& electors) {
  for (const Elector& one : electors)
    if (!one.votes && one.is_live)
      return raft::MembershipChange{raft::MembershipChange::Kind::kPromote, one.id};
  return std::nullopt;
}

std::optional<raft::MembershipChange> replace_voters(const Electors& pool, raft::NodeId leader) {
  const Electors best = best_voters(pool, leader);
  if (const auto promotion = promote_one_of(best)) return promotion;
  if (!std::ranges::all_of(best, &Elector::is_live)) return std::nullopt;
  Electors surplus = pool;
  std::erase_if(surplus, [&](const Elector& one) {
    return !one.votes || std::ranges::count(best, one.id, &Elector::id) > 0;
  });
  if (surplus.empty()) return std::nullopt;
  const auto first = std::ranges::min_element(
      surplus, {}, [&](const Elector& one) { return std::tuple(one.is_live, one.id == leader); });
  return raft::MembershipChange{raft::MembershipChange::Kind::kDemote, first->id};
}

// Only if that lets the group survive more failures: another node can take the vote, or the
// majority becomes smaller.
std::optional<raft::MembershipChange> demote_absent(const Electors& pool,
                                                    const std::set<raft::NodeId>& absent) {
  std::vector<raft::NodeId> gone;
  std::size_t voters = 0;
  std::size_t live_voters = 0;
  std::size_t spares = 0;
  for (const Elector& one : pool) {
    ++(one.votes ? voters : spares);
    if (one.votes && one.is_live) ++live_voters;
    if (!one.is_live && absent.contains(one.id)) gone.push_back(one.id);
  }
  const bool is_safe = live_voters + spares >= kVotersMin && 2 * live_voters > voters;
  const bool helps = spares > 0 || gone.size() > 1 || voters % 2 == 0;
  if (gone.empty() || !is_safe || !helps) return std::nullopt;
  return raft::MembershipChange{raft::MembershipChange::Kind::kDemote, gone.front()};
}

}  // namespace

std::set<raft::NodeId> AbsentVoters::update(const metadata::State& state,
                                            const raft::Configuration& members,
                                            std::chrono::steady_clock::time_point now) {
  const auto before = std::exchange(away_since_, {});
  std::set<raft::NodeId> absent;
  for (const Elector& one : electors_of(state, members)) {
    if (one.is_live) continue;
    const auto since = before.contains(one.id) ? before.at(one.id) : now;
    away_since_[one.id] = since;
    if (now - since >= kPatience) absent.insert(one.id);
  }
  return absent;
}

std::optional<raft::MembershipChange> plan_voters(const metadata::State& state,
                                                  const raft::Configuration& members,
                                                  raft::NodeId leader,
                                                  const std::set<raft::NodeId>& absent) {
  const Electors pool = electors_of(state, members);
  if (const auto demotion = demote_absent(pool, absent)) return demotion;
  const bool may_need_replacing = std::ranges::any_of(
      pool, [](const Elector& one) { return !one.is_meta || !one.zone.empty(); });
  if (may_need_replacing && pool.size() >= kVotersMin) return replace_voters(pool, leader);
  const auto meta = static_cast<std::size_t>(std::ranges::count(pool, true, &Elector::is_meta));
  if (members.voters.size() >= odd_voter_count(meta)) return std::nullopt;
  return promote_one_of(pool);
}

}  // namespace lynxdb::cluster
