#include "cluster/membership/engine_base.h"

#include <utility>

#include "cluster/membership/forming.h"
#include "cluster/membership/waiting.h"
#include "platform/base/check.h"
#include "platform/base/random_id.h"

namespace lynxdb::cluster {

EngineBase::EngineBase(io::FileSystem& files, const EngineOptions& options, PeerLinksOptions links,
                       const Identity& identity)
    : files_(files),
      seeds_(sorted_seeds(options.seeds)),
      incarnation_(identity.incarnation),
      process_id_(base::random_number()),
      links_(std::move(links)),
      common_(options),
      cluster_id_(identity.cluster_id) {
  links_.set_cluster_id(identity.cluster_id);
}

Result<> EngineBase::health() const {
  const base::MutexLock lock(mutex_);
  if (given_up_) return *given_up_;
  return {};
}

void EngineBase::set_heartbeat_handler(HeartbeatHandler handler) {
  const base::MutexLock lock(heartbeat_mutex_);
  heartbeat_handler_ = std::move(handler);
}

Result<metadata::Version> EngineBase::take_heartbeat(const Heartbeat& heartbeat) {
  const base::MutexLock lock(heartbeat_mutex_);
  if (!heartbeat_handler_) return not_leader();
  return heartbeat_handler_(heartbeat);
}

Result<> EngineBase::admit(const std::string& other_id) {
  const std::string own = cluster_id();
  if (other_id.empty() || own.empty() || other_id == own) return {};
  return Error{ErrorCode::kConflict,
               "this node belongs to another cluster: " + own + ", not " + other_id};
}

bool EngineBase::fences_another(const metadata::Command& command) const {
  const auto* fence = std::get_if<metadata::FenceNode>(&command);
  if (fence == nullptr) return false;
  const metadata::StatePtr current = state();
  const auto node = current->nodes.find(fence->node);
  return node != current->nodes.end() && node->second.name != common_.node_name;
}

Result<metadata::Command> EngineBase::founding_command() const {
  return common_.founding(
      {base::random_id(), common_.partition_count, common_.replication_factor, common_.min_isr});
}

std::string EngineBase::cluster_id() const {
  const base::MutexLock lock(mutex_);
  return cluster_id_;
}

Result<> EngineBase::save_cluster_id(const std::string& id) {
  TRY(save_identity(files_, common_.directory, {common_.node_name, incarnation_, id}));
  links_.set_cluster_id(id);
  const base::MutexLock lock(mutex_);
  LYNXDB_CHECK(cluster_id_.empty());
  cluster_id_ = id;
  return {};
}

void EngineBase::give_up(const Error& error) {
  {
    const base::MutexLock lock(mutex_);
    if (given_up_) return;
    given_up_ = error;
    changed_.notify_all();
  }
  common_.log(Severity::kError, "metadata: " + error.message);
  common_.failed(error);
}

void EngineBase::begin_stop() {
  const base::MutexLock lock(mutex_);
  stopping_ = true;
  changed_.notify_all();
}

bool EngineBase::pause(std::chrono::milliseconds time) {
  const Deadline until = in(time);
  const base::MutexLock lock(mutex_);
  while (!stopping_ && changed_.wait_until(mutex_, until)) {
  }
  return !stopping_;
}

}  // namespace lynxdb::cluster
