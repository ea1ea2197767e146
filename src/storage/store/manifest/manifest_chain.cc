// Finds, reads and prunes the snapshots and deltas that make up a manifest.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "consensus/metadata/state_delta.h"
#include "platform/base/numbers.h"
#include "storage/store/manifest/manifest.h"
#include "storage/store/manifest/manifest_links.h"

namespace lynxdb::storage {
namespace {

constexpr std::string_view kManifestsFolder = "manifests/";
constexpr std::string_view kLatestSuffix = ".latest";
constexpr std::size_t kManifestObjectsMax = 100'000;
constexpr std::size_t kManifestDigits = 20;

std::optional<metadata::Version> parse_manifest_version(std::string_view digits) {
  if (digits.size() != kManifestDigits) return {};
  return base::to_number<metadata::Version>(digits);
}

// The name is VERSION or VERSION-BASE.
std::optional<ChainLink> parse_link(const io::ObjectInfo& object) {
  const std::string_view name = std::string_view(object.key).substr(object.key.rfind('/') + 1);
  const std::size_t dash = name.find('-');
  const auto version = parse_manifest_version(name.substr(0, dash));
  if (!version) return {};
  if (dash == std::string_view::npos) return ChainLink{object, *version};
  const auto base = parse_manifest_version(name.substr(dash + 1));
  if (!base || *base >= *version) return {};
  return ChainLink{object, *version, base};
}

Result<metadata::State> read_manifest_snapshot(io::ObjectStore& objects, const std::string& key,
                                               std::uint64_t size_bytes) {
  auto state = metadata::decode_state(TRY(objects.get(key, {.size = size_bytes})));
  if (!state) return std::move(state).error().in(key);
  return state;
}

// A slow copy of the bucket may have missed every numbered snapshot.
Result<> fall_back_to_latest(io::ObjectStore& objects, const io::ObjectInfo& latest,
                             std::vector<ChainLink>& links) {
  if (std::ranges::any_of(links, [](const ChainLink& link) { return !link.base; })) return {};
  const auto state = read_manifest_snapshot(objects, latest.key, latest.size_bytes);
  if (state) {
    links.insert(links.begin(), ChainLink{latest, state->version});
    return {};
  }
  // Another cluster's unreadable manifest must not stop this one.
  const ErrorCode code = state.error().code;
  if (code == ErrorCode::kCorruption || code == ErrorCode::kTooNew) return {};
  return state.error();
}

}  // namespace

std::string manifest_key(std::string_view cluster_id, metadata::Version version) {
  return fmt::format("{}{}/{:0{}}", kManifestsFolder, cluster_id, version, kManifestDigits);
}

std::string delta_key(std::string_view cluster_id, metadata::Version version,
                      metadata::Version base) {
  return fmt::format("{}-{:0{}}", manifest_key(cluster_id, version), base, kManifestDigits);
}

std::string latest_key(std::string_view cluster_id) {
  return fmt::format("{}{}{}", kManifestsFolder, cluster_id, kLatestSuffix);
}

// All leaders agree on the state of a version, so their links can be mixed.
std::optional<ManifestInfo> newest_chain(const std::string& cluster_id,
                                         const std::vector<ChainLink>& links) {
  std::map<metadata::Version, const ChainLink*> reachable;
  for (const ChainLink& link : links)
    if (!link.base || reachable.contains(*link.base)) reachable.emplace(link.version, &link);
  if (reachable.empty()) return {};
  const ChainLink* link = reachable.rbegin()->second;
  ManifestInfo info{.cluster_id = cluster_id,
                    .version = link->version,
                    .key = {},
                    .written_ns = link->object.modified_ns};
  for (; link->base; link = reachable.at(*link->base)) info.deltas.push_back(link->object);
  std::reverse(info.deltas.begin(), info.deltas.end());
  info.has_gap = std::ranges::any_of(
      links, [&](const ChainLink& each) { return each.version > info.version; });
  info.key = link->object.key;
  info.size_bytes = link->object.size_bytes;
  return info;
}

Result<std::map<std::string, ClusterLinks>> list_links(io::ObjectStore& objects) {
  std::map<std::string, ClusterLinks> links;
  for (const auto& object : TRY(io::list_all(objects, kManifestsFolder, kManifestObjectsMax))) {
    const std::string name = object.key.substr(kManifestsFolder.size());
    if (const std::size_t slash = name.rfind('/'); slash != std::string::npos) {
      if (auto link = parse_link(object))
        links[name.substr(0, slash)].numbered.push_back(*std::move(link));
    } else if (name.ends_with(kLatestSuffix)) {
      links[name.substr(0, name.size() - kLatestSuffix.size())].latest = object;
    }
  }
  return links;
}

Result<std::vector<ManifestInfo>> list_manifests(io::ObjectStore& objects) {
  std::vector<ManifestInfo> manifests;
  for (auto& [id, links] : TRY(list_links(objects))) {
    if (links.latest) TRY(fall_back_to_latest(objects, *links.latest, links.numbered));
    if (auto info = newest_chain(id, links.numbered)) manifests.push_back(*std::move(info));
  }
  return manifests;
}

Result<metadata::State> read_manifest(io::ObjectStore& objects, const ManifestInfo& manifest) {
  metadata::State state = TRY(read_manifest_snapshot(objects, manifest.key, manifest.size_bytes));
  if (manifest.deltas.empty()) return state;
  for (const io::ObjectInfo& delta : manifest.deltas) {
    auto next =
        metadata::apply_delta(state, TRY(objects.get(delta.key, {.size = delta.size_bytes})));
    if (!next) {
      Error error = std::move(next).error().in(delta.key);
      if (error.code == ErrorCode::kCorruption)
        error.suggestion = "`lynxdb cluster rebuild --dry-run` shows what can be recovered";
      return error;
    }
    state = *std::move(next);
  }
  if (const std::string fault = metadata::find_fault(state); !fault.empty())
    return Error{ErrorCode::kCorruption, manifest.deltas.back().key + ": " + fault};
  return state;
}

Result<std::vector<std::string>> manifest_objects(io::ObjectStore& objects,
                                                  std::string_view cluster_id) {
  const std::string stem = fmt::format("{}{}", kManifestsFolder, cluster_id);
  std::vector<std::string> keys;
  for (io::ObjectInfo& object : TRY(io::list_all(objects, stem, kManifestObjectsMax)))
    if (object.key.starts_with(stem + "/") || object.key.starts_with(stem + "."))
      keys.push_back(std::move(object.key));
  return keys;
}

Result<> prune_manifests(io::ObjectStore& objects, std::string_view cluster_id,
                         metadata::Version current, std::chrono::seconds history) {
  const std::string prefix = fmt::format("{}{}/", kManifestsFolder, cluster_id);
  std::vector<ChainLink> links;
  for (const io::ObjectInfo& object : TRY(io::list_all(objects, prefix, kManifestObjectsMax)))
    if (auto link = parse_link(object); link && link->version <= current) links.push_back(*link);
  if (links.empty()) return {};
  // The last link was just written, so its time is the store's current time.
  const std::int64_t cutoff_ns =
      links.back().object.modified_ns - std::chrono::nanoseconds(history).count();
  std::vector<std::string> obsolete;
  std::size_t snapshots = 0;
  bool has_enough = false;
  for (std::size_t i = links.size(); i > 0; --i) {
    const ChainLink& link = links[i - 1];
    if (has_enough) obsolete.push_back(link.object.key);
    if (!link.base && ++snapshots >= 2 && link.object.modified_ns <= cutoff_ns) has_enough = true;
  }
  return obsolete.empty() ? Result<>() : objects.remove(obsolete);
}

}  // namespace lynxdb::storage
