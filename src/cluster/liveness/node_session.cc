#include "cluster/liveness/node_session.h"

#include <algorithm>
#include <utility>

#include "cluster/boot_time.h"
#include "cluster/membership/waiting.h"
#include "platform/base/check.h"
#include "platform/base/runtime.h"

namespace lynxdb::cluster {
namespace {

using std::chrono::milliseconds;

// Between two attempts of what failed.
constexpr milliseconds kRetryPause{100};
constexpr milliseconds kReadTimeout{2000};

}  // namespace

NodeSession::NodeSession(ClusterMetadata& metadata, NodeSessionOptions options)
    : metadata_(metadata), options_(std::move(options)) {
  thread_.start([this] { return step(); });
}

NodeSession::~NodeSession() { stop(); }

std::optional<NodeSession::Life> NodeSession::life() const {
  const base::MutexLock lock(mutex_);
  return life_;
}

std::int64_t NodeSession::lease_until_ms() const {
  const base::MutexLock lock(mutex_);
  return lease_until_ms_;
}

void NodeSession::register_again() {
  const base::MutexLock lock(mutex_);
  life_.reset();
  lease_until_ms_ = 0;
}

void NodeSession::leave() {
  stop();
  std::optional<Life> life;
  {
    const base::MutexLock lock(mutex_);
    lease_until_ms_ = 0;
    life = life_;
  }
  if (!life) return;
  options_.life_ends();
  (void)metadata_.propose(metadata::FenceNode{life->node, life->epoch});
}

// How long until the next one.
milliseconds NodeSession::step() {
  if (const auto fit = options_.fitness(); !fit) {
    note(fit.error());
    return kRetryPause;
  }
  if (this->life() && !is_told()) register_again();
  const auto life = this->life();
  auto done = life ? beat(*life) : register_node();
  if (!done && done.error().code == ErrorCode::kConflict && life) done = come_back();
  if (done && life) done = announce_zone(*life);
  if (done) {
    noted_.clear();
    return life ? options_.heartbeat_interval : milliseconds(0);
  }
  note(std::move(done).error().in(life ? "heartbeat failed, retrying" : "cannot register yet"));
  return kRetryPause;
}

bool NodeSession::is_told() const {
  metadata::RegisterNode now = told_;
  options_.refresh(now);
  return now.raft_id == told_.raft_id && now.cluster_address == told_.cluster_address &&
         now.http_address == told_.http_address;
}

Result<> NodeSession::register_node() {
  metadata::RegisterNode registration = options_.registration;
  options_.refresh(registration);
  const auto before = TRY(metadata_.read_state(in(kReadTimeout)));
  const metadata::NodeEntry* earlier = metadata::find_node(*before, registration.name);
  registration.expected_epoch = earlier == nullptr ? 0 : earlier->epoch;
  const metadata::NodeEpoch own_epoch = std::max(options_.log_epoch, options_.requested_epoch);
  if (!came_whole_)
    came_whole_ = (registration.log_is_whole || options_.lost_power) &&
                  options_.log_epoch <= registration.expected_epoch &&
                  registration.expected_epoch <= own_epoch;
  // Later epochs are those of attempts that this process had no answer to, or another's. What it
  // has written since it was first taken in is all there.
  const bool is_own_epoch = registration.expected_epoch <= own_epoch + attempts_;
  registration.log_is_whole = (*came_whole_ && is_own_epoch) || has_registered_;
  registration.has_restarted = registration.log_is_whole && !has_registered_;
  options_.life_ends();
  ++attempts_;
  if (registration.log_is_whole) options_.requesting(registration.expected_epoch + 1);
  const auto state = TRY(metadata_.propose(registration));
  const metadata::NodeEntry* entry = metadata::find_node(*state, options_.registration.name);
  if (entry == nullptr || entry->incarnation != options_.registration.incarnation)
    return Error{ErrorCode::kUnavailable, "another node has taken this one's name"};
  // A copy of the directory may hold the earlier process's request for this epoch, and would pass
  // as whole in it. So nothing is written in this epoch: the next step registers again.
  if (entry->epoch == options_.requested_epoch) return {};
  // While it is fenced, so that it gets no replicas in the wrong zone.
  TRY(announce_zone({entry->id, entry->epoch}));
  TRY(metadata_.propose(metadata::UnfenceNode{entry->id, entry->epoch}));
  has_registered_ = true;
  told_ = registration;
  // Before the first heartbeat: a lease is of this life.
  options_.registered(entry->id, entry->epoch);
  const base::MutexLock lock(mutex_);
  LYNXDB_CHECK(!life_);
  life_ = Life{entry->id, entry->epoch};
  return {};
}

Result<> NodeSession::announce_zone(const Life& life) {
  const metadata::StatePtr state = metadata_.state();
  const auto entry = state->nodes.find(life.node);
  if (entry == state->nodes.end() || entry->second.zone == options_.zone) return {};
  TRY(metadata_.propose(metadata::SetZone{life.node, life.epoch, options_.zone}));
  return {};
}

// The lease counts from before the question was sent.
Result<> NodeSession::beat(const Life& life) {
  const std::int64_t sent_ms = boot_time_ms();
  const metadata::Version version =
      TRY(metadata_.send_heartbeat({life.node, life.epoch}, in(options_.heartbeat_interval)));
  options_.answered(sent_ms, version);
  const base::MutexLock lock(mutex_);
  lease_until_ms_ = std::max(lease_until_ms_, sent_ms + options_.lease_duration.count());
  return {};
}

// Fenced, or registered by somebody else: the newest state says which.
Result<> NodeSession::come_back() {
  const auto state = TRY(metadata_.read_state(in(kReadTimeout)));
  const auto life = this->life();
  if (!life) return {};  // Another thread has called register_again().
  const auto entry = state->nodes.find(life->node);
  if (entry == state->nodes.end() || entry->second.epoch != life->epoch) {
    register_again();
    return {};
  }
  if (!entry->second.fenced) return {};
  options_.log("this node was fenced while it was unresponsive, and is rejoining");
  TRY(metadata_.propose(metadata::UnfenceNode{life->node, life->epoch}));
  return {};
}

void NodeSession::note(const Error& error) {
  if (noted_ == error.message) return;
  noted_ = error.message;
  options_.log(error.message);
}

}  // namespace lynxdb::cluster
