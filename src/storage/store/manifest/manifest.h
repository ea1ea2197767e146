// The manifest, again in the object store: without it segments are bytes that nobody can put in
// order, so it must not live on the nodes' disks alone. docs/formats/bucket.md has the layout.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "consensus/metadata/command.h"
#include "consensus/metadata/state.h"
#include "platform/base/result.h"
#include "platform/io/object_store.h"

namespace lynxdb::storage {

struct ManifestInfo {
  std::string cluster_id;
  metadata::Version version = 0;
  std::string key;  // Of its snapshot, like the size.
  std::uint64_t size_bytes = 0;
  std::int64_t written_ns = 0;           // By the store's clock.
  std::vector<io::ObjectInfo> deltas{};  // From the snapshot to `version`.
  bool has_gap = false;  // Newer deltas exist, but one that they build on is missing.
};

std::string manifest_key(std::string_view cluster_id, metadata::Version version);
std::string delta_key(std::string_view cluster_id, metadata::Version version,
                      metadata::Version base);
// A copy of the newest snapshot that is overwritten but never deleted.
std::string latest_key(std::string_view cluster_id);

// The newest of each cluster, by its id. Errors: the store's; kOutOfBudget when there are very
// many.
Result<std::vector<ManifestInfo>> list_manifests(io::ObjectStore& objects);
// Errors: kCorruption, and the store's.
Result<metadata::State> read_manifest(io::ObjectStore& objects, const ManifestInfo& manifest);
// The keys of all of a cluster's snapshots and deltas. Errors: the store's.
Result<std::vector<std::string>> manifest_objects(io::ObjectStore& objects,
                                                  std::string_view cluster_id);
// Keeps two snapshots, and whatever was needed within `history`. `current` was just written.
Result<> prune_manifests(io::ObjectStore& objects, std::string_view cluster_id,
                         metadata::Version current, std::chrono::seconds history);

// Whether the metadata is as new as the manifests: metadata that came back from a backup knows
// nothing of later segments, and would take them for garbage. `state` is to be read after the
// manifests were listed. Errors: kCorruption, it is older.
Result<> check_not_set_back(std::span<const ManifestInfo> manifests, const metadata::State& state);
Error metadata_set_back(const std::string& how_it_shows);

struct RebuildOrder {
  std::string manifest_key;
  std::string cluster_id;  // Of the cluster that is to be founded: an order is for one.
  bool with_keys = false;
};

struct FoundingOptions {
  bool with_keys = false;
  std::uint64_t bytes_max = std::uint64_t{64} << 20U;  // What the metadata engine can start from.
  std::string cluster_id{};                            // Random if empty.
};

// What a new cluster takes from `state`, raised to the floor (base/feature_level.h). Errors:
// kInvalidArgument, it is too large.
Result<std::string> encode_seed(metadata::State state, const FoundingOptions& options);
// Makes the next cluster or server founded on `objects` continue from `state`, whose segments must
// be there. Returns its id. Does not fence a cluster that has a manifest in `objects`.
Result<std::string> order_founding(io::ObjectStore& objects, metadata::State state,
                                   const FoundingOptions& options);

// In place of an earlier one.
Result<> put_order(io::ObjectStore& objects, const RebuildOrder& order);
// Nothing when there is none. Errors: kCorruption, and the store's.
Result<std::optional<RebuildOrder>> read_order(io::ObjectStore& objects);
// Only if it is the order for that cluster.
Result<> remove_order(io::ObjectStore& objects, std::string_view cluster_id);

// What founds a cluster: `create`, unless somebody ordered that it goes on from another one.
// Marks a newcomer (ownership.h). Errors: the store's; what was ordered cannot be read.
Result<metadata::Command> founding_command(io::ObjectStore& objects,
                                           metadata::CreateCluster create);

}  // namespace lynxdb::storage
