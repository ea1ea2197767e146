// What keeps a member and its group in order: on the tending thread, except watch_generation().
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "cluster/membership/quorum.h"
#include "cluster/membership/raft_metadata.h"
#include "cluster/membership/voters.h"
#include "cluster/membership/waiting.h"
#include "platform/base/check.h"
#include "platform/base/clock.h"
#include "platform/base/thread.h"

namespace lynxdb::cluster {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kFormingPause{200};
constexpr milliseconds kTendingPause{50};
constexpr milliseconds kSettledPause{250};

std::int64_t wall_ms() { return base::real_clock().wall_ns() / 1'000'000; }

}  // namespace

void RaftMetadata::tend() {
  raft::Index seen = 0;
  while (true) {
    const auto group = this->group();
    if (!health()) {
      // A person has to act: what has been joined goes on, nothing else is begun.
      if (!pause(kFormingPause)) return;
    } else if (group == nullptr) {
      is_joining_ = true;
      joiner_.form();
      if (!pause(kFormingPause)) return;
    } else {
      keep_in_order(*group);
      const RaftView view = group->view();
      const bool is_settled =
          view.leader != raft::kNobody && view.applied == seen && group->state()->version != 0;
      seen = view.applied;
      if (!pause(is_settled ? kSettledPause : kTendingPause)) return;
    }
  }
}

std::vector<SeedAnswer> RaftMetadata::ask(const std::vector<std::string>& addresses) {
  std::vector<SeedAnswer> answers(addresses.size());
  std::vector<base::Thread> asking;
  const Introduction own = introduction();
  for (std::size_t i = 0; i < addresses.size(); ++i) {
    answers[i].address = addresses[i];
    asking.emplace_back([&, i] {
      auto answer = links_.hello(addresses[i], own, in(kSeedTimeout));
      if (answer) answers[i].introduction = *std::move(answer);
    });
  }
  for (base::Thread& thread : asking) thread.join();
  for (SeedAnswer& answer : answers)
    if (!answer.introduction && answer.address == options_.own_seed) answer.introduction = own;
  learn_address(answers);
  return answers;
}

void RaftMetadata::adopt(raft::NodeId raft_id, std::shared_ptr<RaftGroup> group) {
  const base::MutexLock lock(mutex_);
  raft_id_ = raft_id;
  group_ = std::move(group);
  is_joining_ = false;
  waiting_for_ = "waiting for a majority of its nodes";
  changed_.notify_all();
}

void RaftMetadata::keep_in_order(RaftGroup& group) {
  const RaftView view = group.view();
  const metadata::StatePtr state = group.state();
  keep_addresses(*state);
  if (!state->cluster_id.empty()) {
    if (auto kept = remember_cluster(state->cluster_id); !kept) return give_up(kept.error());
  }
  note_leader(view);
  seek_others(view);
  joiner_.ask_again(view);
  std::set<raft::NodeId> absent = absent_voters_.update(*state, view.members, base::steady_now());
  if (view.role != raft::Role::kLeader) return;
  create_cluster(group, *state);
  remove_members(group, view, *state);
  // Removals change the members.
  if (group.view().changes == view.changes) adjust_voters(group, view, *state, std::move(absent));
}

Result<> RaftMetadata::remember_cluster(const std::string& cluster_id) {
  const std::string own = this->cluster_id();
  if (own == cluster_id) return {};
  if (own.empty()) return save_cluster_id(cluster_id);
  return Error{ErrorCode::kConflict,
               fmt::format("this node belongs to cluster {}, but its metadata is that of {}", own,
                           cluster_id),
               "start it with an empty data_dir"};
}

// Tried again soon: once is enough.
void RaftMetadata::note_founding(const std::string& problem) {
  if (founding_problem_ == problem) return;
  founding_problem_ = problem;
  options_.log(Severity::kWarning, "metadata: the cluster cannot be created yet: " + problem);
}

void RaftMetadata::create_cluster(RaftGroup& group, const metadata::State& state) {
  if (state.version != 0) return;
  // An earlier attempt may still commit, and a rebuild's command is tens of megabytes.
  const RaftView view = group.view();
  if (view.applied < view.last || group.state()->version != 0) return;
  const auto founding = founding_command();
  if (!founding) return note_founding(founding.error().message);
  std::string bytes;
  metadata::encode(*founding, bytes);
  const auto created = group.propose(std::move(bytes), in(kChangeTimeout));
  if (created) {
    options_.log(Severity::kInfo,
                 "metadata: created cluster " + metadata::cluster_id_of(*founding));
  } else {
    note_founding(created.error().message);
  }
}

// Those whose nodes were removed: they would count for majorities for ever.
void RaftMetadata::remove_members(RaftGroup& group, const RaftView& view,
                                  const metadata::State& state) {
  for (const std::uint64_t removed : state.removed_members) {
    const raft::NodeId member(removed);
    if (!view.members.is_member(member) || member == raft_id()) continue;
    if (group.change_membership({raft::MembershipChange::Kind::kRemove, member},
                                in(kChangeTimeout))) {
      addresses_.forget(member);
      options_.log(Severity::kInfo,
                   fmt::format("metadata: member {} was removed with its node", removed));
    }
    return;
  }
}

void RaftMetadata::adjust_voters(RaftGroup& group, const RaftView& view,
                                 const metadata::State& state, std::set<raft::NodeId> absent) {
  // A voter that has just failed is not fenced yet, and a smaller group could depend on it.
  for (const auto& [id, node] : state.nodes) {
    const raft::NodeId member(node.raft_id);
    if (!node.fenced && member != raft_id() && view.members.is_voter(member) && is_silent(member))
      absent.clear();
  }
  const auto change = plan_voters(state, view.members, raft_id(), absent);
  if (!change) return;
  const bool votes = change->kind == raft::MembershipChange::Kind::kPromote;
  LYNXDB_CHECK(votes ? view.members.is_learner(change->node) : view.members.is_voter(change->node));
  // The next leader demotes this member.
  if (change->node == raft_id()) return (void)hand_over(in(kChangeTimeout));
  if (!group.change_membership(*change, in(kChangeTimeout))) return;

  for (const auto& [id, node] : state.nodes)
    if (node.raft_id == change->node.value())
      options_.log(Severity::kInfo, fmt::format("metadata: node '{}' is {} a voter", node.name,
                                                votes ? "now" : "no longer"));
}

// Its state cannot be replaced under a running node.
void RaftMetadata::exit_if_superseded(Generation newest) {
  const auto view = this->view();
  if (!view || !is_superseded(raft_id(), {view->last, view->last_term}, newest)) return;
  give_up(Error{ErrorCode::kConflict, kSuperseded,
                "start it again: it keeps its events, and rejoins as a new member"});
}

// An old majority that cannot reach the survivor learns of the recovery from the object store. It
// has fenced that node, so a complete cluster need not ask.
void RaftMetadata::watch_generation() {
  const metadata::StatePtr state = this->state();
  if (std::ranges::any_of(state->nodes, [](const auto& node) { return node.second.fenced; }))
    exit_if_superseded(options_.stored_generation(state->cluster_id));
}

void RaftMetadata::diagnose_quorum(const RaftView& view, const std::vector<SeedAnswer>& answers) {
  const metadata::StatePtr state = this->state();
  const Introduction own = introduction();
  // A doubt is normal while the voters are comparing their logs.
  const bool is_overdue = base::steady_now() - led_at_ > 2 * options_.restart_patience;
  std::vector<VoterStatus> voters;
  for (const raft::NodeId voter : view.members.voters) {
    const std::string at = links_.address_of(voter);
    const auto answer = std::ranges::find(answers, at, &SeedAnswer::address);
    VoterStatus status{.name = at};
    if (voter == own.raft_id) {
      status = {own.node_name, voter_state(own, own.cluster_id)};
    } else if (answer != answers.end()) {
      status.state = voter_state(answer->introduction, own.cluster_id);
    }
    if (status.state == VoterState::kInDoubt && !is_overdue) status.state = VoterState::kReady;
    for (const auto& [id, node] : state->nodes)
      if (node.raft_id == voter.value()) status.name = node.name;
    voters.push_back(std::move(status));
  }
  std::optional<Error> found = own.cluster_id.empty() ? std::nullopt : quorum_problem(voters);
  {
    const base::MutexLock lock(mutex_);
    const bool is_known = found && quorum_problem_ && found->message == quorum_problem_->message;
    quorum_problem_ = found;
    if (!found || is_known) return;
  }
  options_.log(Severity::kError, "metadata: " + found->message + "; " + found->suggestion);
}

void RaftMetadata::note_leader(const RaftView& view) {
  if (view.leader == raft::kNobody) return;
  led_at_ = base::steady_now();
  if (view.is_confirmed) joiner_.forget_cut();
  const base::MutexLock lock(mutex_);
  quorum_problem_.reset();
}

void RaftMetadata::note(const std::string& why, ErrorCause cause) {
  {
    const base::MutexLock lock(mutex_);
    waiting_cause_ = cause;
    if (waiting_for_ == why) return;
    waiting_for_ = why;
  }
  options_.log(Severity::kInfo, "metadata: " + why);
}

std::shared_ptr<RaftGroup> RaftMetadata::group() const {
  const base::MutexLock lock(mutex_);
  return group_;
}

Introduction RaftMetadata::introduction() const {
  const auto group = this->group();
  Introduction own{.node_name = options_.node_name,
                   .incarnation = incarnation_,
                   .cluster_id = {},
                   .in_group = group != nullptr,
                   .seeds_hash = hash_of_seeds(seeds_),
                   .wall_ms = wall_ms(),
                   .members = {},
                   .process_id = process_id_,
                   .raft_id = group == nullptr ? raft::kNobody : raft_id(),
                   .knows_level = options_.knows_level};
  own.wants_level = options_.wants_level;
  own.is_joining = is_joining_;
  if (group != nullptr) {
    const RaftView view = group->view();
    own.last = {view.last, view.last_term};
    own.has_leader = view.leader != raft::kNobody;
    own.doubts_log = view.doubts_log;
    own.members = known_members(*group);
    const metadata::StatePtr state = group->state();
    own.cluster_id = state->cluster_id;
    own.feature_level = state->feature_level;
  }
  if (own.cluster_id.empty()) own.cluster_id = cluster_id();
  return own;
}

}  // namespace lynxdb::cluster
