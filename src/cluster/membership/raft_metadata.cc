// A member's life, and the metadata store that it is for its node.
#include "cluster/membership/raft_metadata.h"

#include <algorithm>
#include <utility>

#include "cluster/membership/member_files.h"
#include "cluster/membership/waiting.h"
#include "platform/base/thread.h"

namespace lynxdb::cluster {
namespace {

using std::chrono::milliseconds;

}  // namespace

Result<std::unique_ptr<RaftMetadata>> RaftMetadata::start(io::FileSystem& files,
                                                          RaftMetadataOptions options) {
  Result<MemberFiles> member = open_member_files(files, options.directory);
  if (!member && member.error().code != ErrorCode::kCorruption) return std::move(member).error();
  const Identity identity = TRY(open_member_identity(files, options.directory, options.node_name,
                                                     member ? &*member : nullptr, options.log));
  std::unique_ptr<RaftMetadata> started(new RaftMetadata(files, std::move(options), identity));
  started->server_ = TRY(ClusterServer::start(started->options_.listen, *started,
                                              started->options_.tls, *started->options_.network));
  TRY(started->joiner_.resume(std::move(member)));
  started->watching_.start([raw = started.get()] {
    raw->watch_generation();
    return raw->options_.generation_interval;
  });
  started->tending_ = base::Thread([raw = started.get()] { raw->tend(); });
  return started;
}

RaftMetadata::RaftMetadata(io::FileSystem& files, RaftMetadataOptions options,
                           const Identity& identity)
    : EngineBase(files, options,
                 {.own_address = options.advertise,
                  .tls = options.tls,
                  .network = options.network,
                  .queue_bytes_max = options.queue_bytes_max},
                 identity),
      options_(std::move(options)),
      address_(options_.advertise) {
  for (std::size_t i = 0; i < seeds_.size(); ++i) links_.set_peer({raft::NodeId(i + 1), seeds_[i]});
}

RaftMetadata::~RaftMetadata() { stop(); }

void RaftMetadata::stop() {
  begin_stop();
  links_.stop();
  watching_.stop();
  if (tending_.joinable()) tending_.join();
  if (auto group = this->group()) group->stop();
  if (server_ != nullptr) server_->stop();
}

// --- MetadataStore -------------------------------------------------------------------------------

Result<metadata::StatePtr> RaftMetadata::propose(const metadata::Command& command) {
  std::string bytes;
  metadata::encode(command, bytes);
  const Deadline deadline = in(options_.propose_timeout);
  if (fences_another(command)) {
    const auto group = this->group();
    return group->leads() ? group->propose(std::move(bytes), deadline) : not_leader();
  }
  while (true) {
    const auto group = this->group();
    if (group == nullptr) {
      const base::MutexLock lock(mutex_);
      return no_group(waiting_for_);
    }
    const RaftView view = group->view();
    Result<metadata::StatePtr> done = not_leader();
    if (view.role == raft::Role::kLeader) {
      done = group->propose(bytes, deadline);
    } else if (view.leader != raft::kNobody) {
      const auto version = links_.propose(view.leader, bytes, deadline);
      done = version ? Result<metadata::StatePtr>(group->wait_beyond(*version - 1, deadline))
                     : Result<metadata::StatePtr>(version.error());
    }
    if (done || !is_not_leader(done.error())) return done;
    if (is_over(deadline)) {
      return Error{
          ErrorCode::kUnavailable, "there is no metadata leader",
          "a majority of the nodes with the role meta must be running and reach each other"};
    }
    group->wait_for_change(view.changes, std::min(deadline, in(kLeaderPause)));
  }
}

Result<> RaftMetadata::forget_history(metadata::History which) {
  constexpr std::chrono::seconds kForgetTimeout{5};
  if (which != metadata::History::kOwn) return {};
  const auto group = this->group();
  if (group == nullptr) return Error{ErrorCode::kUnavailable, "this node has no metadata yet"};
  TRY(remove_old_member_files(files_, options_.directory));
  return group->forget_history(base::steady_now() + kForgetTimeout);
}

Result<> RaftMetadata::health() const {
  const base::MutexLock lock(mutex_);
  if (given_up_) return *given_up_;
  if (group_ != nullptr) return group_->health();
  return {};
}

metadata::StatePtr RaftMetadata::state() const {
  static const metadata::StatePtr kNothing = std::make_shared<const metadata::State>();
  const auto group = this->group();
  return group == nullptr ? kNothing : group->state();
}

metadata::StatePtr RaftMetadata::wait_beyond(metadata::Version version,
                                             milliseconds timeout) const {
  const Deadline deadline = in(timeout);
  {
    const base::MutexLock lock(mutex_);
    while (group_ == nullptr && !stopping_ && changed_.wait_until(mutex_, deadline)) {
    }
  }
  const auto group = this->group();
  return group == nullptr ? state() : group->wait_beyond(version, deadline);
}

Result<metadata::StatePtr> RaftMetadata::read_state(Deadline deadline) {
  while (true) {
    const auto group = this->group();
    if (group == nullptr) return Error{ErrorCode::kUnavailable, "this node has no metadata yet"};
    const RaftView view = group->view();
    Result<metadata::StatePtr> read = not_leader();
    if (view.role == raft::Role::kLeader) {
      read = group->read_state(raft::ReadMode::kReadIndex, deadline);
    } else if (view.leader != raft::kNobody) {
      const auto version = links_.read_version(view.leader, deadline);
      if (version) {
        auto state = *version == 0 ? group->state() : group->wait_beyond(*version - 1, deadline);
        read = state->version >= *version
                   ? Result<metadata::StatePtr>(std::move(state))
                   : Result<metadata::StatePtr>(
                         Error{ErrorCode::kTimeout, "this node's metadata is behind"});
      } else {
        read = version.error();
      }
    }
    if (read || is_over(deadline)) return read;
    group->wait_for_change(view.changes, std::min(deadline, in(kLeaderPause)));
  }
}

bool RaftMetadata::leads() const {
  const auto group = this->group();
  return group != nullptr && group->leads();
}

Result<metadata::Version> RaftMetadata::send_heartbeat(const Heartbeat& heartbeat,
                                                       Deadline deadline) {
  const auto view = this->view();
  if (!view || view->leader == raft::kNobody) return not_leader();
  if (view->role == raft::Role::kLeader) return this->heartbeat(heartbeat);
  return links_.heartbeat(view->leader, heartbeat, deadline);
}

Result<metadata::StatePtr> RaftMetadata::wait_formed(Deadline deadline) {
  for (metadata::Version seen = 0;;) {
    const auto group = this->group();
    const bool is_late = is_over(deadline);
    {
      const base::MutexLock lock(mutex_);
      if (given_up_) return *given_up_;
      if (stopping_) return Error{ErrorCode::kCancelled, "this node is stopping"};
      if (is_late && group == nullptr) return no_group(waiting_for_).caused_by(waiting_cause_);
    }
    if (group == nullptr) {
      (void)pause(kLeaderPause);
      continue;
    }
    if (is_late) return what_is_missing(*group);
    auto state = group->wait_beyond(seen, std::min(deadline, in(milliseconds(100))));
    seen = state->version;
    if (!state->cluster_id.empty() && group->view().members.is_member(raft_id())) return state;
  }
}

std::optional<RaftView> RaftMetadata::view() const {
  const auto group = this->group();
  if (group == nullptr) return std::nullopt;
  return group->view();
}

std::optional<std::set<std::uint64_t>> RaftMetadata::voters() const {
  std::set<std::uint64_t> voters;
  if (const auto view = this->view())
    for (const raft::NodeId voter : view->members.voters) voters.insert(voter.value());
  return voters;
}

raft::NodeId RaftMetadata::raft_id() const {
  const base::MutexLock lock(mutex_);
  return raft_id_;
}

std::string RaftMetadata::leader_address() const {
  const auto view = this->view();
  if (!view || view->leader == raft::kNobody) return {};
  return view->leader == raft_id() ? address() : links_.address_of(view->leader);
}

void RaftMetadata::pass_leadership(std::uint64_t member_id) {
  if (const auto group = this->group())
    (void)group->transfer_leadership(raft::NodeId(member_id), in(kLeaderPause));
}

Result<> RaftMetadata::hand_over(Deadline deadline) {
  const auto group = this->group();
  if (group == nullptr) return {};
  const raft::NodeId own = raft_id();
  RaftView view = group->view();
  if (view.role != raft::Role::kLeader) return {};
  const auto voters = view.members.voters;  // A copy, since the loop replaces `view`.
  for (const raft::NodeId voter : voters) {
    if (voter == own || is_over(deadline)) continue;
    if (!group->transfer_leadership(voter, deadline)) continue;
    const Deadline given_up = std::min(deadline, in(milliseconds(1000)));
    while (view.role == raft::Role::kLeader && !is_over(given_up))
      view = group->wait_for_change(view.changes, given_up);
    if (view.role != raft::Role::kLeader) return {};
  }
  return Error{ErrorCode::kUnavailable, "no other node could take over the metadata"};
}

}  // namespace lynxdb::cluster
