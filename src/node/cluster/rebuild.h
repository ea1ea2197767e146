// Rebuilding a cluster from its object store alone (docs/guide/recovery.md): what could be
// rebuilt, and the order to do so, which the next cluster that is founded carries out.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "node/environment.h"
#include "platform/base/result.h"
#include "platform/config/server_config.h"
#include "platform/io/object_store.h"
#include "storage/store/manifest/manifest.h"

namespace lynxdb::node {

// A larger manifest is no command for the nodes' own Raft group.
inline constexpr std::uint64_t kRebuiltManifestBytesMax = std::uint64_t{64} << 20U;

// What one cluster left.
struct RebuildSource {
  storage::ManifestInfo manifest;
  metadata::State state;
  bool is_readable = true;             // Otherwise no snapshot is intact, and `state` is empty.
  std::vector<std::string> damaged{};  // Manifest objects that were passed over, and why.
  std::uint64_t unlisted_events = 0;   // Flushed after `state`.
  bool left_leases = false;            // It is running, or did not stop in an orderly way.
  std::uint64_t events = 0;
  std::uint64_t size_bytes = 0;
  std::vector<metadata::SegmentPtr> missing{};  // Live objects, absent or of the wrong size.
  Result<> completeness{};                   // An error if `missing` cannot cover all live objects.
  std::set<std::string> writers{};           // The clusters that wrote its segments.
  std::vector<std::string> lease_holders{};  // By this machine's clock.
  std::string goes_on_as{};                  // Another cluster that has its segments already.

  bool is_outdated() const { return manifest.has_gap || unlisted_events > 0; }
};

// It has no segments, saved searches, tables or definitions.
bool is_unused(const metadata::State& state);

// Of each cluster that has segments, tables or definitions. Reads its newest intact manifest, and
// lists its objects. Errors: the store's; kTooNew.
Result<std::vector<RebuildSource>> rebuild_sources(io::ObjectStore& objects);

// Two clusters that go on from the same segments would delete them for each other. kConflict: a
// seed answers, or the cluster's lease has not ended.
Result<> check_stopped(const config::ServerConfig& config, io::ObjectStore& objects,
                       const std::string& cluster_id, const Environment& environment = {});

struct RebuildResult {
  std::string cluster_id;  // Of the cluster that will be founded.
  std::uint64_t events = 0;
};

// Fences the source, and gives up its missing segments.
Result<RebuildResult> order_rebuild(io::ObjectStore& objects, const RebuildSource& source,
                                    storage::FoundingOptions options);

struct ReclaimOptions {
  bool dry_run = false;
  bool force = false;        // Even if the successor holds a lease.
  bool accept_loss = false;  // Even if segments are gone.
};

// Undoes the takeover of a cluster by fencing its successor, whose id is returned.
Result<std::string> reclaim_cluster(io::ObjectStore& objects, const std::string& cluster_id,
                                    const ReclaimOptions& options);

}  // namespace lynxdb::node
