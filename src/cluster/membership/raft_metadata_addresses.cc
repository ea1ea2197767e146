// Where this member lives and where the others do, as the seeds show it: on the tending thread.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "cluster/membership/raft_metadata.h"
#include "platform/base/runtime.h"

namespace lynxdb::cluster {
namespace {

// Between two rounds of questions, and how long a connection may take to come back by itself.
constexpr std::chrono::milliseconds kSeekPause{1500};

std::vector<raft::NodeId> others_in(const raft::Configuration& members, raft::NodeId own) {
  std::vector<raft::NodeId> others = members.voters;
  others.insert(others.end(), members.learners.begin(), members.learners.end());
  std::erase(others, own);
  return others;
}

}  // namespace

std::string RaftMetadata::address() const {
  const base::MutexLock lock(mutex_);
  return address_;
}

void RaftMetadata::keep_addresses(const metadata::State& state) {
  const raft::NodeId own = raft_id();
  for (const auto& [id, node] : state.nodes) {
    const raft::NodeId member(node.raft_id);
    if (member != raft::kNobody && member != own) addresses_.record(member, node.cluster_address);
  }
}

// The seed at which this very process answers is an address by which others reach it, whatever the
// names of this machine resolve to here. Once all seeds are others, the guess has to do.
void RaftMetadata::learn_address(const std::vector<SeedAnswer>& answers) {
  if (knows_address_) return;
  knows_address_ =
      std::ranges::all_of(answers, [](const auto& a) { return a.introduction.has_value(); });
  for (const SeedAnswer& answer : answers) {
    if (!answer.introduction || answer.introduction->process_id != process_id_) continue;
    knows_address_ = true;
    const base::MutexLock lock(mutex_);
    address_ = answer.address;
    break;
  }
  if (knows_address_)
    options_.log(Severity::kInfo, "metadata: others reach this node at " + address());
}

bool RaftMetadata::is_silent(raft::NodeId member) {
  const base::MutexLock lock(mutex_);
  const auto now = base::steady_now();
  return now - heard_at_.try_emplace(member, now).first->second > kSeekPause;
}

// Only those whom it needs now: a follower its leader, a leader everybody. A connection alone
// proves nothing: when all machines have moved, another member may answer there.
bool RaftMetadata::misses_somebody(const RaftView& view) {
  if (view.leader == raft::kNobody) return true;
  const auto is_missing = [this](raft::NodeId member) {
    const std::string at = links_.address_of(member);
    return at.empty() || met_at_[member] != at || !links_.has_connection(at);
  };
  const raft::NodeId own = raft_id();
  if (view.leader != own) return is_missing(view.leader);
  // A node can come back as another member before its connection is missed.
  return std::ranges::any_of(others_in(view.members, own), [&](raft::NodeId member) {
    return is_missing(member) || is_silent(member);
  });
}

// Whether a majority of the voters can reach each other, as seen from here.
RaftMetadata::Majority RaftMetadata::find_majority(const RaftGroup& group) const {
  const std::vector<raft::NodeId> voters = group.view().members.voters;
  const raft::NodeId own = raft_id();
  std::string silent;
  std::size_t reached = 0;
  for (const raft::NodeId voter : voters) {
    const std::string at = voter == own ? address() : links_.address_of(voter);
    if (voter == own || (!at.empty() && links_.has_connection(at))) {
      ++reached;
    } else {
      silent += (silent.empty() ? "; no answer from " : ", ") + (at.empty() ? "one" : at);
    }
  }
  const std::size_t needed = voters.size() / 2 + 1;
  return {.is_there = reached >= needed,
          .text = fmt::format("{} of {} that hold the metadata can be reached, {} are needed{}",
                              reached, voters.size(), needed, silent)};
}

// Why a member that has begun does not go on.
Error RaftMetadata::what_is_missing(const RaftGroup& group) const {
  const auto waiting = [](std::string why) {
    return Error{ErrorCode::kUnavailable, std::move(why)};
  };
  const std::string leader = leader_address();
  if (!leader.empty() && group.state()->cluster_id.empty())
    return waiting("waiting for the node at " + leader + " to create the cluster");
  if (const auto known = problem(); known && !known->suggestion.empty())
    return waiting(known->message + "; " + known->suggestion).caused_by(known->cause);
  if (!leader.empty()) return waiting("catching up with the metadata of the leader at " + leader);
  if (group.view().members.voters.empty())
    return waiting("waiting to hear from the metadata leader");
  const Majority majority = find_majority(group);
  if (majority.is_there)
    return waiting("enough nodes are running: waiting for them to elect a metadata leader");
  return waiting("waiting for the other nodes of its cluster: " + majority.text)
      .caused_by(ErrorCause::kSilentPeer);
}

std::optional<Error> RaftMetadata::problem() const {
  const auto group = this->group();
  if (group == nullptr || group->view().leader != raft::kNobody) return std::nullopt;
  {
    const base::MutexLock lock(mutex_);
    if (quorum_problem_) return quorum_problem_;
  }
  const Majority majority = find_majority(*group);
  if (majority.is_there) return std::nullopt;  // They are choosing a leader.
  return Error{ErrorCode::kUnavailable,
               majority.text + "; if their disks are lost, see `lynxdb cluster recover`"};
}

void RaftMetadata::seek_others(const RaftView& view) {
  const auto now = base::steady_now();
  if (knows_address_ && !misses_somebody(view)) complete_since_ = now;
  if (now < complete_since_ + kSeekPause) return;
  const std::vector<raft::NodeId> others = others_in(view.members, raft_id());
  std::vector<std::string> addresses = seeds_;
  for (const raft::NodeId member : others) {
    std::string at = links_.address_of(member);
    if (!at.empty() && std::ranges::find(addresses, at) == addresses.end())
      addresses.push_back(std::move(at));
  }
  const std::vector<SeedAnswer> answers = ask(addresses);
  complete_since_ = base::steady_now();
  // At the start the network may not have been there yet.
  for (const SeedAnswer& answer : answers)
    if (const auto alone = check_no_twin(introduction(), answer); !alone)
      return give_up(alone.error());
  exit_if_superseded(newest_generation(introduction().cluster_id, answers));
  meet(others, answers);
  meet_unknown_members(answers);
  if (view.leader == raft::kNobody) diagnose_quorum(view, answers);
}

// A member with an old log cannot answer a leader or candidate that joined after its end.
void RaftMetadata::meet_unknown_members(const std::vector<SeedAnswer>& answers) {
  const Introduction own = introduction();
  for (const SeedAnswer& answer : answers) {
    if (!answer.introduction || answer.introduction->cluster_id != own.cluster_id) continue;
    for (const Peer& peer : answer.introduction->members)
      if (peer.raft_id != own.raft_id && links_.address_of(peer.raft_id).empty())
        addresses_.meet(peer.raft_id, peer.address);
  }
}

// Whoever does not answer where it should be may have introduced itself elsewhere.
void RaftMetadata::meet(const std::vector<raft::NodeId>& others,
                        const std::vector<SeedAnswer>& answers) {
  const std::string cluster_id = introduction().cluster_id;
  std::map<std::string, raft::NodeId> at;
  for (const SeedAnswer& answer : answers)
    if (answer.introduction && answer.introduction->cluster_id == cluster_id)
      at[answer.address] = answer.introduction->raft_id;
  for (const raft::NodeId member : others) {
    std::string place = links_.address_of(member);
    const auto there = at.find(place);
    // A node that is still starting does not say which member it is.
    if (there == at.end() || (there->second != member && there->second != raft::kNobody)) {
      const auto found =
          std::ranges::find_if(at, [&](const auto& a) { return a.second == member; });
      place = found == at.end() ? "" : found->first;
      addresses_.meet(member, place);
    }
    met_at_[member] = place;
  }
}

}  // namespace lynxdb::cluster
