// The copies of partitions on this node, and the ways to those of others: the store with its logs,
// what keeps the logs alike, and what brings writes to the partitions' leaders.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>

#include "cluster/replica/replica_host.h"
#include "cluster/route/leader_service.h"
#include "cluster/route/write_router.h"
#include "cluster/rpc/data_calls.h"
#include "node/cluster/log_checkpoints.h"
#include "node/cluster/membership.h"
#include "node/cluster/node_log.h"
#include "node/cluster/peers.h"
#include "node/cluster/write_prospects.h"
#include "platform/base/mutex.h"
#include "platform/config/server_config.h"
#include "platform/io/object_store.h"
#include "storage/store/store.h"

namespace lynxdb::node {

// open(), serve_others() and stopping are for one thread; what it gives, once it is open, is for
// any.
class Copies {
 public:
  // All must outlive it.
  Copies(const config::ServerConfig& config, const Environment& environment,
         io::ObjectStore& objects, Membership& membership, const Peers& peers, const NodeLog& log)
      : config_(config),
        environment_(environment),
        objects_(objects),
        membership_(membership),
        peers_(peers),
        log_(log),
        checkpoints_(environment.files, config.data_dir, log.all()) {}

  // `log_read`: see StoreOptions. Errors: those of Store::open.
  Result<> open(const metadata::State& state, bool accept_log_damage,
                std::function<void(std::uint64_t, std::uint64_t)> log_read);
  // From now on the logs are kept alike, and other nodes are answered.
  void serve_others(const std::map<metadata::PartitionId, replication::Restored>& logs);
  // Any thread, after serve_others().
  void save_checkpoints();

  // Answers clients whose writes wait, and ends what runs for other nodes' queries.
  void stop_requests();
  // Syncs the logs; other nodes are answered no more.
  void stop();

  // Once the metadata has been compared with the object store (start_checks.h).
  void allow_housekeeping() { may_keep_house_ = true; }
  // Whether this node writes the manifest and deletes objects.
  bool keeps_house() const { return may_keep_house_ && membership_.metadata().leads(); }

  LogCheckpoints& checkpoints() { return checkpoints_; }
  cluster::DataCalls& calls() { return *calls_; }
  cluster::ReplicaHost& replicas() { return *replicas_; }
  storage::Store& store() { return *store_; }
  cluster::LeaderService& leaders() { return *leaders_; }
  cluster::WriteRouter& router() { return *router_; }
  WriteProspects& prospects() { return *prospects_; }
  // Nodes that take no events, because of their disks for example. They are spared merges too.
  void set_refusing(std::set<metadata::NodeId> nodes) EXCLUDES(mutex_);
  // Everything that was acknowledged is in the synced logs. After stop().
  bool are_whole() const { return store_ != nullptr && store_->health().has_value(); }

 private:
  cluster::ReplicaHostOptions replica_options();
  storage::StoreOptions store_options(const metadata::State& state, bool accept_log_damage);
  bool is_fit_to_merge(const metadata::NodeEntry& node) const EXCLUDES(mutex_);

  const config::ServerConfig& config_;
  const Environment& environment_;
  io::ObjectStore& objects_;
  Membership& membership_;
  const Peers& peers_;
  const NodeLog& log_;
  LogCheckpoints checkpoints_;
  std::atomic<bool> may_keep_house_{false};
  mutable base::Mutex mutex_;
  std::set<metadata::NodeId> refusing_ GUARDED_BY(mutex_);
  std::unique_ptr<cluster::DataCalls> calls_;
  std::unique_ptr<cluster::ReplicaHost> replicas_;
  std::unique_ptr<storage::Store> store_;
  std::unique_ptr<cluster::LeaderService> leaders_;
  std::optional<WriteProspects> prospects_;
  std::unique_ptr<cluster::WriteRouter> router_;
};

}  // namespace lynxdb::node
