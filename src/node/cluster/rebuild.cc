#include "node/cluster/rebuild.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <set>
#include <unordered_map>
#include <utility>

#include "consensus/metadata/live_objects.h"
#include "consensus/metadata/lookup_tables.h"
#include "node/cluster/cluster_settings.h"
#include "platform/base/clock.h"
#include "platform/base/random_id.h"
#include "services/catalog/kind.h"
#include "storage/store/manifest/manifest_recovery.h"
#include "storage/store/manifest/ownership.h"

namespace lynxdb::node {
namespace {

using StoredObjects = std::unordered_map<std::string, io::ObjectInfo>;

// Keys are PREFIX/CLUSTER/...: a cluster that was rebuilt before has those of several.
std::string_view cluster_prefix(std::string_view key) {
  const std::size_t second = key.find('/', key.find('/') + 1);
  return second == std::string::npos ? key : key.substr(0, second + 1);
}

Result<RebuildSource> describe(io::ObjectStore& objects, storage::RecoveredManifest manifest) {
  RebuildSource source{.manifest = std::move(manifest.info),
                       .state = manifest.state.value_or(metadata::State()),
                       .is_readable = manifest.state.has_value(),
                       .damaged = std::move(manifest.damaged)};
  const std::string own_prefix = "segments/" + source.manifest.cluster_id + "/";
  std::set<std::string_view> prefixes;
  const auto [live, completeness] = metadata::live_objects(source.state);
  source.completeness = completeness;
  for (const metadata::SegmentPtr& object : live)
    prefixes.insert(cluster_prefix(object->object_key));
  for (const std::string_view prefix : prefixes)
    source.writers.emplace(storage::cluster_of_key(prefix));
  prefixes.insert(own_prefix);
  StoredObjects stored;
  for (const std::string_view prefix : prefixes)
    for (const io::ObjectInfo& object : TRY(io::list_all(objects, prefix, SIZE_MAX)))
      stored[object.key] = object;
  for (const auto& [id, segment] : source.state.segments) {
    source.events += segment->rows;
    source.size_bytes += segment->size_bytes;
  }
  for (const metadata::SegmentPtr& object : live) {
    const auto found = stored.extract(object->object_key);
    if (found.empty() || found.mapped().size_bytes != object->size_bytes)
      source.missing.push_back(object);
  }
  if (!source.is_readable) return source;
  std::vector<io::ObjectInfo> unlisted;
  for (auto& [key, object] : stored)
    if (key.starts_with(own_prefix)) unlisted.push_back(std::move(object));
  source.unlisted_events =
      TRY(storage::events_flushed_after(objects, source.state, std::move(unlisted)));
  return source;
}

// A successor counts once it has a manifest. Rebuilds by 0.8.0 left no fence, and are recognised by
// the segments that they share.
std::string founded_successor(const std::string& cluster_id,
                              const std::vector<RebuildSource>& sources, storage::Owners& owners) {
  std::string sharing;
  for (const RebuildSource& other : sources) {
    const std::string& other_id = other.manifest.cluster_id;
    if (owners[cluster_id].successor == other_id) return other_id;
    const bool was_undone = std::ranges::count(predecessors_of(owners, cluster_id), other_id) > 0;
    if (other_id != cluster_id && other.writers.contains(cluster_id) && !was_undone)
      sharing = other_id;
  }
  return sharing;
}

Result<> check_lease_ended(io::ObjectStore& objects, const std::string& cluster_id,
                           const storage::Ownership& owner) {
  if (owner.leases.empty()) return {};
  const std::int64_t now_ns = TRY(storage::object_store_time_ns(objects));
  const std::vector<std::string> holders = TRY(storage::lease_holders(objects, owner, now_ns));
  if (holders.empty()) return {};
  const auto left = std::chrono::ceil<std::chrono::seconds>(
      std::chrono::nanoseconds(owner.lease_end_ns - now_ns));
  return Error{ErrorCode::kConflict,
               fmt::format("cluster {} holds a lease on this object store (nodes: {})", cluster_id,
                           fmt::join(holders, ", ")),
               fmt::format("stop it, or wait {} s if it is already down; --force takes over and "
                           "makes it read-only; for a drill, use `lynxdb backup create` and "
                           "`lynxdb restore` instead",
                           left.count())};
}

// Until it was fenced, the previous owner may have replaced and deleted segments.
Result<RebuildResult> order_after_fence(io::ObjectStore& objects, const RebuildSource& source,
                                        const storage::FoundingOptions& options) {
  metadata::State state = source.state;
  for (storage::RecoveredManifest& now : TRY(storage::recover_manifests(objects, state.cluster_id)))
    if (now.state && now.state->version > state.version) state = *std::move(now.state);
  state = TRY(metadata::without_objects(std::move(state), source.missing));
  RebuildResult result;
  for (const auto& [name, index] : state.segments.indexes()) result.events += index.rows;
  result.cluster_id = TRY(storage::order_founding(objects, std::move(state), options));
  return result;
}

Result<> check_complete(io::ObjectStore& objects, const std::string& cluster_id) {
  for (storage::RecoveredManifest& manifest :
       TRY(storage::recover_manifests(objects, cluster_id))) {
    const RebuildSource source = TRY(describe(objects, std::move(manifest)));
    if (!source.is_readable)
      return Error{ErrorCode::kCorruption, "no manifest of cluster " + cluster_id + " is intact",
                   "its segments cannot be checked; reclaim it anyway with --accept-loss"};
    if (!source.completeness)
      return Error{ErrorCode::kCorruption, source.completeness.error().message,
                   "its objects cannot be checked; reclaim it anyway with --accept-loss"};
    if (source.missing.empty()) return {};
    return Error{ErrorCode::kCorruption,
                 fmt::format("{} of {} segments of cluster {} are no longer in the object store",
                             source.missing.size(),
                             metadata::live_objects(source.state).objects.size(), cluster_id),
                 "keep the cluster that took over, or reclaim it anyway with --accept-loss"};
  }
  return Error{ErrorCode::kNotFound, "the object store has no manifest of cluster " + cluster_id,
               "`lynxdb cluster rebuild --dry-run` lists what is there"};
}

}  // namespace

bool is_unused(const metadata::State& state) {
  const auto has_none = [&](const catalog::Kind& kind) {
    return state.records.list(kind.name).empty();
  };
  return state.segments.empty() && state.searches.empty() &&
         state.records.list(metadata::kLookupTableKind).empty() &&
         std::ranges::all_of(catalog::builtin_kinds(), has_none);
}

Result<std::vector<RebuildSource>> rebuild_sources(io::ObjectStore& objects) {
  std::vector<RebuildSource> sources;
  for (storage::RecoveredManifest& manifest : TRY(storage::recover_manifests(objects)))
    sources.push_back(TRY(describe(objects, std::move(manifest))));
  storage::Owners owners = TRY(storage::read_owners(objects));
  for (RebuildSource& source : sources) {
    const std::string& id = source.manifest.cluster_id;
    source.goes_on_as = founded_successor(id, sources, owners);
    source.left_leases = !owners[id].leases.empty();
    source.lease_holders =
        TRY(storage::lease_holders(objects, owners[id], base::real_clock().wall_ns()));
  }
  std::erase_if(sources, [](const RebuildSource& source) {
    return is_unused(source.state) && !source.is_outdated();
  });
  return sources;
}

Result<> check_stopped(const config::ServerConfig& config, io::ObjectStore& objects,
                       const std::string& cluster_id, const Environment& environment) {
  constexpr std::chrono::milliseconds kRebuildPatience{1000};
  for (const std::string& address : seed_addresses(config)) {
    if (environment.network.probe(address, kRebuildPatience) != cluster::PortState::kListening)
      continue;
    return Error{ErrorCode::kConflict, "a node is running at " + address,
                 "stop all nodes of the old cluster first; if that server belongs to another "
                 "cluster, use --force"};
  }
  storage::Owners owners = TRY(storage::read_owners(objects));
  TRY(check_lease_ended(objects, cluster_id, owners[cluster_id]));
  // A successor that has just started has a lease but no manifest yet.
  const std::string successor = owners[cluster_id].successor;
  return check_lease_ended(objects, successor, owners[successor]);
}

Result<RebuildResult> order_rebuild(io::ObjectStore& objects, const RebuildSource& source,
                                    storage::FoundingOptions options) {
  const std::string& previous = source.manifest.cluster_id;
  const std::string pending = TRY(storage::read_owners(objects))[previous].successor;
  // A failed order can be retried, but one that will be refused must not fence anybody.
  TRY(storage::encode_seed(TRY(metadata::without_objects(source.state, source.missing)), options));
  options.cluster_id = base::random_id();
  if (!pending.empty()) TRY(storage::set_successor(objects, pending, options.cluster_id));
  TRY(storage::set_successor(objects, previous, options.cluster_id));
  auto result = order_after_fence(objects, source, options);
  if (result) return result;
  Error error = std::move(result).error();
  error.suggestion = fmt::format(
      "cluster {0} is already fenced: run the command again, or `lynxdb cluster reclaim {0}`",
      previous);
  return error;
}

Result<std::string> reclaim_cluster(io::ObjectStore& objects, const std::string& cluster_id,
                                    const ReclaimOptions& options) {
  storage::Owners owners = TRY(storage::read_owners(objects));
  std::string successor = owners[cluster_id].successor;
  if (successor.empty())
    return Error{ErrorCode::kNotFound, "cluster " + cluster_id + " has not been taken over",
                 "`lynxdb cluster rebuild --dry-run` lists the clusters in the object store"};
  const storage::Ownership& current = owners[successor];
  if (!current.successor.empty() && current.successor != cluster_id)
    return Error{ErrorCode::kConflict,
                 fmt::format("its successor {} was taken over by {}", successor, current.successor),
                 fmt::format("run `lynxdb cluster reclaim {}` first", successor)};
  if (auto complete = check_complete(objects, cluster_id);
      !complete && !(options.accept_loss && complete.error().code == ErrorCode::kCorruption))
    return std::move(complete).error();
  if (options.dry_run) return successor;
  if (!options.force) TRY(check_lease_ended(objects, successor, current));
  // In this order, an interruption leaves both fenced rather than neither.
  TRY(storage::set_successor(objects, successor, cluster_id));
  TRY(storage::remove_order(objects, successor));
  TRY(storage::set_successor(objects, cluster_id, ""));
  return successor;
}

}  // namespace lynxdb::node
