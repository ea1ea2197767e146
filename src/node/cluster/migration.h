// How a cluster reaches the floor (base/feature_level.h) before any node opens its store or
// registers. A new cluster begins at the highest level that its founders know and allow. One that
// an older release left is raised to the floor once all of its nodes run this version, or the
// missing ones have had their time. Either way it takes one command, which the metadata leader
// proposes.
//
// A node that stays away cannot do harm later: its release refuses a level that it does not know.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cluster/membership/forming.h"
#include "cluster/membership/metadata_engine.h"
#include "node/cluster/node_log.h"
#include "platform/base/runtime.h"
#include "platform/config/server_config.h"
#include "platform/io/file.h"
#include "platform/io/object_store.h"

namespace lynxdb::node {

// Asks the other nodes for their release, if this node's metadata is below the floor. Writes
// nothing, so the previous binary can be put back. `tls`: the configured one, or null. Errors:
// those of cluster::check_no_older_node().
Result<> check_release_of_peers(const config::ServerConfig& config, io::FileSystem& files,
                                io::ObjectStore& objects, const cluster::ClusterTlsPtr& tls);
// Notes in the data directory that the cluster is at the floor, so that later checks need not read
// the metadata. Errors: kIo.
Result<> mark_floor_reached(const config::ServerConfig& config, io::FileSystem& files);

// What a node has found out about a cluster below the floor.
struct Attendance {
  std::string own_name{};
  base::FeatureLevel own_limit = base::kNewestFeatureLevel;
  std::vector<std::string> unregistered_members{};  // Their addresses, without this node's.
  std::vector<cluster::SeedAnswer> answers{};       // They have passed check_no_older_node().
  std::chrono::nanoseconds waited{};
  std::chrono::nanoseconds patience{};  // With the missing nodes of an old cluster.
};

struct RaisePlan {
  std::optional<metadata::RaiseFeatureLevel> command{};  // Empty: wait for `missing`.
  std::vector<std::string> missing{};                    // Names or addresses.
  bool is_new = false;
};
RaisePlan plan_raise(const metadata::State& state, const Attendance& attendance,
                     std::int64_t now_ns);

// For one thread. All arguments must outlive it.
class Migration {
 public:
  // `uses_tls`: the links of `metadata` do, so they cannot reach the oldest releases.
  Migration(const config::ServerConfig& config, io::FileSystem& files,
            cluster::MetadataEngine& metadata, bool uses_tls, const NodeLog& log)
      : config_(config), files_(files), metadata_(metadata), uses_tls_(uses_tls), log_(log) {}

  // Returns the state once it is at the floor or above, and otherwise waits a moment. Errors:
  // kUnavailable says what is awaited, call again; those of cluster::check_no_older_node().
  Result<metadata::StatePtr> step();
  // For every few seconds of a wait, also without a leader, which older nodes may be unable to
  // elect with this one. Errors: those of cluster::check_no_older_node().
  Result<> look_for_older_nodes();

 private:
  Attendance take_attendance(const metadata::State& state);
  Result<> raise(const metadata::State& state, const RaisePlan& plan);

  const config::ServerConfig& config_;
  io::FileSystem& files_;
  cluster::MetadataEngine& metadata_;
  const bool uses_tls_;
  const NodeLog& log_;
  std::optional<base::SteadyTime> led_since_;
};

}  // namespace lynxdb::node
