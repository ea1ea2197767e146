// What keeps a member and its group in order: on the tending thread.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "cluster/membership/raft_metadata.h"
#include "cluster/membership/voters.h"
#include "cluster/membership/waiting.h"
#include "platform/base/clock.h"
#include "platform/base/random_id.h"
#include "platform/base/thread.h"

namespace lynxdb::cluster {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kFormingPause{200};
constexpr milliseconds kTendingPause{50};
constexpr milliseconds kSettledPause{250};
constexpr milliseconds kHelloTimeout{1000};
constexpr milliseconds kJoinTimeout{3000};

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
      form();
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

void RaftMetadata::form() {
  is_joining_ = true;
  const std::vector<SeedAnswer> answers = ask(seeds_);
  auto decision = decide_forming(introduction(), answers);
  if (!decision) return give_up(decision.error());
  if (!unusable_.empty() && decision->kind != FormingDecision::Kind::kJoin)
    return note(why_not_admitted(answers));
  Result<> done;
  switch (decision->kind) {
    case FormingDecision::Kind::kWait:
      return note(decision->why);
    case FormingDecision::Kind::kFound:
      for (const SeedAnswer& answer : answers)
        if (!answer.introduction && options_.may_be_member(answer.address))
          return note("waiting for seeds: " + answer.address +
                      " is running, but there is no TLS connection to it yet");
      done = found_group(*decision);
      break;
    case FormingDecision::Kind::kJoin:
      done = unusable_.empty() ? join_group(*decision) : rejoin_group(*decision, answers);
      break;
  }
  if (done) return;
  const Error& error = done.error();
  if (is_not_leader(error)) return note(why_not_admitted(answers));
  note(error.message + (error.suggestion.empty() ? "" : "; " + error.suggestion));
}

std::vector<SeedAnswer> RaftMetadata::ask(const std::vector<std::string>& addresses) {
  std::vector<SeedAnswer> answers(addresses.size());
  std::vector<base::Thread> asking;
  const Introduction own = introduction();
  for (std::size_t i = 0; i < addresses.size(); ++i) {
    answers[i].address = addresses[i];
    asking.emplace_back([&, i] {
      auto answer = links_.hello(addresses[i], own, in(kHelloTimeout));
      if (answer) answers[i].introduction = *std::move(answer);
    });
  }
  for (base::Thread& thread : asking) thread.join();
  for (SeedAnswer& answer : answers)
    if (!answer.introduction && answer.address == options_.own_seed) answer.introduction = own;
  learn_address(answers);
  return answers;
}

// Before this member says anything: a seed, or whoever lives where the others know this member; and
// whether it is new enough to go on with them.
Result<> RaftMetadata::check_no_twins(raft::NodeId own_id, const std::vector<SeedAnswer>& answers) {
  const Introduction own = introduction();
  std::set<std::string> others;
  for (const SeedAnswer& answer : answers) {
    TRY(check_no_twin(own, answer));
    if (!answer.introduction) continue;
    if (answer.introduction->cluster_id == own.cluster_id)
      TRY(base::check_known(answer.introduction->feature_level, own.knows_level));
    for (const Peer& peer : answer.introduction->members)
      if (peer.raft_id == own_id) others.insert(peer.address);
  }
  for (const SeedAnswer& answer : answers) others.erase(answer.address);
  for (const std::string& address : others) {
    const auto answer = links_.hello(address, own, in(kHelloTimeout));
    if (answer) TRY(check_no_twin(own, {.address = address, .introduction = *answer}));
  }
  return {};
}

Result<> RaftMetadata::found_group(const FormingDecision& decision) {
  TRY(save_member_id(files_, member_directory(options_.directory), decision.founder));
  TRY(opened_->disk->found(decision.founders));
  opened_->restored.snapshot.configuration = decision.founders;
  opened_->is_empty = false;
  options_.log(Severity::kInfo,
               fmt::format("metadata: founding a group of {} as member {}",
                           decision.founders.voters.size(), decision.founder.value()));
  return start_group(decision.founder, /*is_new_group=*/true);
}

// The id, and that there is a cluster, are on the disk before anybody hears of it: however this
// ends, the node will not found a group, nor come with yet another id.
Result<> RaftMetadata::join_group(const FormingDecision& decision) {
  TRY(remember_cluster(decision.cluster_id));
  const std::string directory = member_directory(options_.directory);
  raft::NodeId id = TRY(read_member_id(files_, directory));
  const raft::NodeId before = decision.founder == raft::kNobody ? id : decision.founder;
  if (id.value() <= kFounderIdMax) {
    id = random_member_id();
    TRY(save_member_id(files_, directory, id));
  }
  TRY(ask_to_join(decision.contacts, id, before.value() <= kFounderIdMax ? before : raft::kNobody));
  options_.log(Severity::kInfo, fmt::format("metadata: joined cluster {} as member {}",
                                            decision.cluster_id, id.value()));
  return start_group(id);
}

Result<> RaftMetadata::ask_to_join(const std::vector<std::string>& contacts, raft::NodeId own,
                                   raft::NodeId replaces) {
  const JoinRequest request{.node_name = options_.node_name,
                            .incarnation = incarnation_,
                            .cluster_id = introduction().cluster_id,
                            .raft_id = own,
                            .replaces = replaces,
                            .address = address(),
                            .meta = options_.may_vote,
                            .knows_level = options_.knows_level};
  Error last = not_leader();
  for (const std::string& contact : contacts) {
    auto joined = links_.join(contact, request, in(kJoinTimeout));
    if (!joined) {
      last = std::move(joined).error();
      // Removed, or in need of another id: nobody will say otherwise.
      if (last.code == ErrorCode::kNotFound || last.code == ErrorCode::kInvalidArgument)
        return last;
      continue;
    }
    for (const Peer& peer : joined->members)
      if (peer.raft_id != own) addresses_.meet(peer.raft_id, peer.address);
    return {};
  }
  return last;
}

Result<> RaftMetadata::start_group(raft::NodeId raft_id, bool is_new_group) {
  RaftGroupOptions options = options_.group;
  options.raft.id = raft_id;
  if (!is_new_group)
    options.raft.restart_patience_ticks =
        static_cast<std::uint32_t>(options_.restart_patience / options.tick);
  options.raft.log_was_cut = was_cut_ = opened_->was_cut;
  options.raft.expects_peers = expects_peers_;
  options.committed_version = committed_version_;
  options.send = [this](const raft::Message& message) { links_.send(message); };
  options.failed = [this](const Error& error) { give_up(error); };
  std::shared_ptr<RaftGroup> group =
      TRY(RaftGroup::start(*std::exchange(opened_, std::nullopt), std::move(options)));
  const base::MutexLock lock(mutex_);
  raft_id_ = raft_id;
  group_ = std::move(group);
  is_joining_ = false;
  waiting_for_ = "waiting for a majority of its nodes";
  changed_.notify_all();
  return {};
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
  ask_again(view);
  std::set<raft::NodeId> absent = absent_voters_.update(*state, view.members, base::steady_now());
  if (view.role != raft::Role::kLeader) return;
  create_cluster(group, *state);
  remove_members(group, view, *state);
  // Removals change the members.
  if (group.view().changes == view.changes) adjust_voters(group, view, *state, std::move(absent));
}

Result<> RaftMetadata::remember_cluster(const std::string& cluster_id) {
  Identity identity;
  {
    const base::MutexLock lock(mutex_);
    if (identity_.cluster_id == cluster_id) return {};
    identity = identity_;
  }
  if (!identity.cluster_id.empty()) {
    return Error{ErrorCode::kConflict,
                 fmt::format("this node belongs to cluster {}, but its metadata is that of {}",
                             identity.cluster_id, cluster_id),
                 "start it with an empty data_dir"};
  }
  identity.cluster_id = cluster_id;
  TRY(save_identity(files_, options_.directory, identity));
  links_.set_cluster_id(cluster_id);
  const base::MutexLock lock(mutex_);
  identity_ = std::move(identity);
  return {};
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
  metadata::CreateCluster command;
  command.cluster_id = base::random_id();
  command.partition_count = options_.partition_count;
  command.replication_factor = options_.replication_factor;
  command.min_isr = options_.min_isr;
  const auto founding = options_.founding(std::move(command));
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

// Until the group's log says that this node belongs to it: the leader that took it in may have died
// before anybody knew. Members that hear of no leader ask as well: they may have been removed.
void RaftMetadata::ask_again(const RaftView& view) {
  constexpr milliseconds kPatience{3000};
  const auto now = base::steady_now();
  if (view.leader != raft::kNobody) lonely_since_ = now;
  const bool is_member = view.members.is_member(raft_id());
  if (view.leader != raft::kNobody || (is_member && now < lonely_since_ + kPatience)) return;
  lonely_since_ = now;
  std::vector<std::string> contacts = seeds_;
  std::erase(contacts, address());
  const auto asked = ask_to_join(contacts, raft_id(), raft::kNobody);
  if (asked) return;
  if (asked.error().code == ErrorCode::kNotFound) give_up(asked.error());
  if (asked.error().code != ErrorCode::kInvalidArgument) return;
  if (const auto begun = begin_anew(); !begun) give_up(begun.error());
}

// A founder that had to give way, because it was taken for gone: its id is nobody's any more. What
// it has of the log stays; under a new id it never voted.
Result<> RaftMetadata::begin_anew() {
  const std::string directory = member_directory(options_.directory);
  const raft::NodeId id = random_member_id();
  options_.log(
      Severity::kWarning,
      fmt::format(
          "metadata: member {} was replaced by another node: this node rejoins as member {}",
          raft_id().value(), id.value()));
  TRY(save_member_id(files_, directory, id));
  group()->stop();
  opened_ = TRY(RaftDisk::open(files_, {.directory = directory}));
  return start_group(id);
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
  // The next leader demotes this member.
  if (change->node == raft_id()) return (void)hand_over(in(kChangeTimeout));
  if (!group.change_membership(*change, in(kChangeTimeout))) return;
  const bool votes = change->kind == raft::MembershipChange::Kind::kPromote;
  for (const auto& [id, node] : state.nodes)
    if (node.raft_id == change->node.value())
      options_.log(Severity::kInfo, fmt::format("metadata: node '{}' is {} a voter", node.name,
                                                votes ? "now" : "no longer"));
}

void RaftMetadata::note(const std::string& why) {
  {
    const base::MutexLock lock(mutex_);
    if (waiting_for_ == why) return;
    waiting_for_ = why;
  }
  options_.log(Severity::kInfo, "metadata: " + why);
}

void RaftMetadata::give_up(const Error& error) {
  {
    const base::MutexLock lock(mutex_);
    if (given_up_) return;
    given_up_ = error;
    changed_.notify_all();
  }
  options_.log(Severity::kError, "metadata: " + error.message);
  options_.failed(error);
}

// False when this node stops.
bool RaftMetadata::pause(milliseconds time) {
  const Deadline until = in(time);
  const base::MutexLock lock(mutex_);
  while (!stopping_ && changed_.wait_until(mutex_, until)) {
  }
  return !stopping_;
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
                   .feature_level = base::FeatureLevel::kFirst,
                   .knows_level = options_.knows_level};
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
  const base::MutexLock lock(mutex_);
  if (own.cluster_id.empty()) own.cluster_id = identity_.cluster_id;
  return own;
}

}  // namespace lynxdb::cluster
