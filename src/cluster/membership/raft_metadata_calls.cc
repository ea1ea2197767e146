// What others ask of a member of the group: on the server's threads.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "cluster/membership/raft_metadata.h"
#include "cluster/membership/waiting.h"

namespace lynxdb::cluster {
namespace {

// How long a heartbeat waits for a majority, when that has not answered lately.
constexpr std::chrono::milliseconds kLeaseTimeout{1000};

Result<> check_room_for_member(const raft::Configuration& members) {
  if (members.voters.size() + members.learners.size() < raft::kMembersMax) return {};
  return Error{ErrorCode::kConflict,
               fmt::format("the cluster already has {} nodes", raft::kMembersMax),
               "remove unused nodes with `lynxdb cluster remove`"};
}

}  // namespace

Introduction RaftMetadata::introduce(const Introduction& /*from*/) { return introduction(); }

void RaftMetadata::receive(raft::Message message) {
  std::shared_ptr<RaftGroup> group;
  {
    const base::MutexLock lock(mutex_);
    group = group_;
    if (const auto heard = heard_at_.find(message.from); heard != heard_at_.end())
      heard->second = base::steady_now();
  }
  if (group != nullptr) group->receive(std::move(message));
}

Result<metadata::Version> RaftMetadata::propose(std::string command, Deadline deadline) {
  const auto group = this->group();
  if (group == nullptr) return not_leader();
  // What others send becomes part of every node's log: it has to be a command.
  TRY(metadata::decode_command(command));
  return TRY(group->propose(std::move(command), deadline))->version;
}

Result<metadata::Version> RaftMetadata::read_version(Deadline deadline) {
  const auto group = this->group();
  // Whoever asks took this node for the leader, perhaps by an old address: it should look again,
  // and not wait here for as long as it has time.
  if (group == nullptr || group->view().role != raft::Role::kLeader) return not_leader();
  return TRY(group->read_state(raft::ReadMode::kReadIndex, deadline))->version;
}

// Only with Raft's lease: whoever gets an answer holds a lease of its own, and no other leader can
// have taken that for dead yet. One that has just woken up does not know yet that it leads no more.
Result<metadata::Version> RaftMetadata::heartbeat(const Heartbeat& heartbeat) {
  const auto group = this->group();
  if (group == nullptr || !group->leads()) return not_leader();
  TRY(group->read_state(raft::ReadMode::kLease, in(kLeaseTimeout)));
  if (!group->leads()) return not_leader();
  return take_heartbeat(heartbeat);
}

Result<JoinReply> RaftMetadata::join(const JoinRequest& request, Deadline deadline) {
  const auto group = this->group();
  if (group == nullptr) return not_leader();
  TRY(admit(request.cluster_id));
  const RaftView view = group->view();
  if (view.role == raft::Role::kLeader) return take_in(*group, request, deadline);
  const std::string leader = view.leader == raft::kNobody ? "" : links_.address_of(view.leader);
  if (leader.empty()) return not_leader();
  return links_.join(leader, request, deadline);
}

// Whom the node takes the place of: its own earlier lives, and whoever is gone and lived at its
// address, for no two members live at one. Never a node that is running: a copied cluster.advertise
// would put it out.
Result<std::vector<raft::NodeId>> RaftMetadata::find_replaced(const RaftGroup& group,
                                                              const metadata::State& state,
                                                              const JoinRequest& request) const {
  const auto owner_of = [&](raft::NodeId member) -> const metadata::NodeEntry* {
    for (const auto& [id, node] : state.nodes)
      if (node.raft_id == member.value() && node.name != request.node_name) return &node;
    return nullptr;
  };
  std::vector<raft::NodeId> replaced;
  const auto* known = metadata::find_node(state, request.node_name);
  // A member that has moved: whoever lived there before may have moved, too.
  const bool has_moved = known != nullptr && known->raft_id == request.raft_id.value();
  if (known != nullptr && !has_moved) replaced.emplace_back(known->raft_id);
  // Its place among the seeds may have been another's when the cluster was founded.
  if (owner_of(request.replaces) == nullptr) replaced.push_back(request.replaces);
  for (const Peer& peer : known_members(group)) {
    if (peer.address != request.address || peer.raft_id == request.raft_id) continue;
    const metadata::NodeEntry* owner = owner_of(peer.raft_id);
    if (peer.raft_id == raft_id() || (owner != nullptr && !owner->fenced)) {
      return Error{
          ErrorCode::kConflict,
          fmt::format("node '{}' says that others reach it at {}, but node '{}' runs there",
                      request.node_name, request.address,
                      owner == nullptr ? options_.node_name : owner->name),
          "give each node a cluster.advertise of its own, or none"};
    }
    if (!has_moved) replaced.push_back(peer.raft_id);
  }
  return replaced;
}

// Each step may have been done by an earlier attempt.
Result<JoinReply> RaftMetadata::take_in(RaftGroup& group, const JoinRequest& request,
                                        Deadline deadline) {
  using Kind = raft::MembershipChange::Kind;
  const base::MutexLock lock(joining_mutex_);
  const metadata::StatePtr state = group.state();
  if (state->removed_members.contains(request.raft_id.value()))
    return Error{ErrorCode::kNotFound,
                 fmt::format("node '{}' was removed from the cluster", request.node_name),
                 "it can rejoin with an empty data_dir"};
  // Founders ask again, too, when they hear from nobody.
  const bool is_member = group.view().members.is_member(request.raft_id);
  if ((request.raft_id.value() <= kFounderIdMax && !is_member) || request.address.empty()) {
    return Error{ErrorCode::kInvalidArgument, "a node that joins needs a new id and an address"};
  }
  if (state->cluster_id.empty()) return not_leader();
  TRY(check_may_join(*state, request));
  const std::vector<raft::NodeId> replaced = TRY(find_replaced(group, *state, request));
  if (!is_member) TRY(check_room_for_member(group.view().members));
  addresses_.meet(request.raft_id, request.address);
  if (!is_member) {
    TRY(group.change_membership({Kind::kAddLearner, request.raft_id}, deadline));
    options_.log(Severity::kInfo,
                 fmt::format("metadata: node '{}' at {} joins as member {}", request.node_name,
                             request.address, request.raft_id.value()));
  }
  for (const raft::NodeId old : replaced) {
    if (old == raft::kNobody || old == request.raft_id || old == raft_id() ||
        !group.view().members.is_member(old)) {
      continue;
    }
    TRY(group.change_membership({Kind::kRemove, old}, deadline));
    addresses_.forget(old);
    options_.log(Severity::kInfo, fmt::format("metadata: member {} was replaced by member {}",
                                              old.value(), request.raft_id.value()));
  }
  return JoinReply{.cluster_id = state->cluster_id, .members = known_members(group)};
}

Result<> RaftMetadata::check_may_join(const metadata::State& state,
                                      const JoinRequest& request) const {
  const base::FeatureLevel level = std::max(state.feature_level, base::kFloorFeatureLevel);
  if (const auto fits = base::check_known(level, request.knows_level); !fits) {
    // Not kTooNew: older nodes do not know that code.
    return Error{ErrorCode::kConflict, fits.error().message, fits.error().suggestion};
  }
  const metadata::NodeEntry* known = metadata::find_node(state, request.node_name);
  if (known == nullptr || known->fenced || known->incarnation == request.incarnation) return {};
  return Error{
      ErrorCode::kConflict,
      fmt::format("a node named '{}' is running at {}", request.node_name, known->cluster_address),
      "give each node a cluster.node_id of its own; a node that comes back with an empty disk is "
      "admitted once its previous instance is considered dead"};
}

std::vector<std::string> RaftMetadata::unregistered_members() const {
  const auto group = this->group();
  if (group == nullptr) return {};
  std::set<std::uint64_t> registered;
  const metadata::StatePtr state = group->state();
  for (const auto& [id, node] : state->nodes) registered.insert(node.raft_id);
  std::vector<std::string> addresses;
  for (const Peer& peer : known_members(*group))
    if (!registered.contains(peer.raft_id.value())) addresses.push_back(peer.address);
  return addresses;
}

Result<> RaftMetadata::raise_feature_level(metadata::RaiseFeatureLevel raise) {
  const base::MutexLock lock(joining_mutex_);
  const bool is_serving = state()->feature_level >= base::kFloorFeatureLevel;
  if (const auto members = unregistered_members(); !members.empty() && is_serving)
    return Error{ErrorCode::kConflict, "the member at " + members.front() + " is not a node yet"};
  std::string command;
  metadata::encode(raise, command);
  const auto group = this->group();
  if (group == nullptr) return not_leader();
  TRY(group->propose(std::move(command), in(kChangeTimeout)));
  return {};
}

std::vector<Peer> RaftMetadata::known_members(const RaftGroup& group) const {
  std::vector<Peer> members;
  const raft::Configuration configuration = group.view().members;
  const raft::NodeId own = raft_id();
  const auto add = [&](raft::NodeId id) {
    const std::string at = id == own ? address() : links_.address_of(id);
    if (!at.empty()) members.push_back({id, at});
  };
  for (const raft::NodeId id : configuration.voters) add(id);
  for (const raft::NodeId id : configuration.learners) add(id);
  return members;
}

}  // namespace lynxdb::cluster
