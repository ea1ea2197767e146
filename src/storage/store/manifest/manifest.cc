#include "storage/store/manifest/manifest.h"

#include <fmt/format.h>

#include <set>

#include "consensus/metadata/migration.h"
#include "consensus/metadata/summaries.h"
#include "platform/base/clock.h"
#include "platform/base/random_id.h"
#include "storage/store/manifest/ownership.h"

namespace lynxdb::storage {
namespace {

constexpr std::string_view kPrefix = "manifests/";
constexpr std::string_view kOrderKey = "manifests/rebuild";
constexpr std::string_view kWithKeysLine = "\nwith-keys\n";
constexpr std::uint64_t kOrderBytesMax = 4096;

std::string seed_key(std::string_view cluster_id) {
  return fmt::format("{}{}.seed", kPrefix, cluster_id);
}

// Segments copied from a backup carry the ids of clusters that never used this store. The new
// cluster succeeds those, so that it collects their orphans.
Result<> adopt_writers(io::ObjectStore& objects, const metadata::Segments& segments,
                       const std::string& cluster_id) {
  std::set<std::string_view> writers;
  for (const auto& [id, segment] : segments) writers.insert(cluster_of_key(segment->object_key));
  writers.erase("");
  for (const ManifestInfo& manifest : TRY(list_manifests(objects)))
    writers.erase(manifest.cluster_id);
  for (const auto& [id, owner] : TRY(read_owners(objects)))
    if (!owner.leases.empty()) writers.erase(id);
  for (const std::string_view writer : writers) TRY(set_successor(objects, writer, cluster_id));
  return {};
}

Error bad_order(std::string_view what) {
  return Error{ErrorCode::kCorruption, fmt::format("{}: {}", kOrderKey, what),
               "run `lynxdb cluster rebuild` again, or delete the object"};
}

}  // namespace

Error metadata_set_back(const std::string& how_it_shows) {
  return Error{ErrorCode::kCorruption, "the cluster's metadata was rolled back: " + how_it_shows,
               "if this is a clone, restore a backup into another object store instead; otherwise "
               "stop all nodes and run `lynxdb cluster recover` on one, which keeps the unflushed "
               "events, unlike `lynxdb cluster rebuild`"};
}

Result<> check_not_set_back(std::span<const ManifestInfo> manifests, const metadata::State& state) {
  for (const ManifestInfo& manifest : manifests) {
    if (manifest.cluster_id != state.cluster_id || manifest.version <= state.version) continue;
    return metadata_set_back(
        fmt::format("it is at version {}, and the object store has segments of version {}",
                    state.version, manifest.version));
  }
  return {};
}

Result<std::string> encode_seed(metadata::State state, const FoundingOptions& options) {
  state = TRY(metadata::raised_to_floor(std::move(state), base::real_clock().wall_ns()));
  if (!options.with_keys) state.keys.clear();
  metadata::summarize_old_segments(state);
  std::string bytes;
  metadata::encode(state, bytes);
  if (bytes.size() <= options.bytes_max) return bytes;
  return Error{ErrorCode::kInvalidArgument,
               fmt::format("the manifest has {} bytes, more than the {} that this metadata store "
                           "can start from",
                           bytes.size(), options.bytes_max),
               "rebuild it with cluster.metadata: etcd"};
}

Result<std::string> order_founding(io::ObjectStore& objects, metadata::State state,
                                   const FoundingOptions& options) {
  std::string id = options.cluster_id.empty() ? base::random_id() : options.cluster_id;
  const metadata::Segments segments = state.segments;
  TRY(objects.put(seed_key(id), TRY(encode_seed(std::move(state), options))));
  TRY(adopt_writers(objects, segments, id));
  const auto replaced = read_order(objects);
  TRY(put_order(objects, {seed_key(id), id, options.with_keys}));
  if (replaced && *replaced && (*replaced)->cluster_id != id) {
    const std::string unused = seed_key((*replaced)->cluster_id);
    (void)objects.remove({&unused, 1});
  }
  return id;
}

Result<> put_order(io::ObjectStore& objects, const RebuildOrder& order) {
  return objects.put(kOrderKey, fmt::format("{}\n{}{}", order.manifest_key, order.cluster_id,
                                            order.with_keys ? kWithKeysLine : "\n"));
}

Result<std::optional<RebuildOrder>> read_order(io::ObjectStore& objects) {
  const auto info = objects.head(kOrderKey);
  if (!info && info.error().code == ErrorCode::kNotFound) return std::optional<RebuildOrder>();
  const std::uint64_t size = TRY(info).size_bytes;
  if (size > kOrderBytesMax) return bad_order("is too long");
  std::string text = TRY(objects.get(kOrderKey, {.offset = 0, .size = size}));
  const bool with_keys = text.ends_with(kWithKeysLine);
  if (with_keys) text.resize(text.size() - kWithKeysLine.size() + 1);
  const std::size_t end = text.find('\n');
  if (end == std::string::npos || text.find('\n', end + 1) != text.size() - 1)
    return bad_order("is not two lines");
  RebuildOrder order{text.substr(0, end), text.substr(end + 1, text.size() - end - 2), with_keys};
  if (!order.manifest_key.starts_with(kPrefix) || order.cluster_id.empty())
    return bad_order("names no manifest");
  return std::optional<RebuildOrder>(std::move(order));
}

Result<> remove_order(io::ObjectStore& objects, std::string_view cluster_id) {
  const auto order = TRY(read_order(objects));
  if (!order || order->cluster_id != cluster_id) return {};
  // One by one: an order without its seed would keep any cluster from being founded.
  for (const std::string& key : {std::string(kOrderKey), seed_key(cluster_id)})
    TRY(objects.remove({&key, 1}));
  return {};
}

Result<metadata::Command> founding_command(io::ObjectStore& objects,
                                           metadata::CreateCluster create) {
  const std::optional<RebuildOrder> order = TRY(read_order(objects));
  if (!order) {
    // Before the cluster exists, so that no crash can leave it unmarked.
    if (!TRY(list_manifests(objects)).empty()) TRY(put_newcomer_mark(objects, create.cluster_id));
    return metadata::Command(std::move(create));
  }
  metadata::RestoreCluster restore{.cluster_id = order->cluster_id,
                                   .replication_factor = create.replication_factor,
                                   .min_isr = create.min_isr};
  const io::ObjectInfo info = TRY(objects.head(order->manifest_key));
  auto stored = metadata::decode_state(
      TRY(objects.get(order->manifest_key, {.offset = 0, .size = info.size_bytes})));
  if (!stored) return std::move(stored).error().in(order->manifest_key);
  // An older release may have written the order.
  metadata::State state =
      TRY(metadata::raised_to_floor(*std::move(stored), base::real_clock().wall_ns()));
  restore.with_searches = !state.searches.empty();
  // The copy may be older than the last revocation, so its keys count only on request.
  if (!order->with_keys) state.keys.clear();
  metadata::encode(state, restore.left);
  return metadata::Command(std::move(restore));
}

}  // namespace lynxdb::storage
