#include "storage/store/manifest/rollback_check.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace lynxdb::storage {
namespace {

// A recovery skips twice as many versions, and may have given up the manifest on purpose.
constexpr metadata::Version kRecoveredVersionGap = 500'000;

}  // namespace

Result<BucketHistory> read_history(io::ObjectStore& objects, std::string_view cluster_id) {
  BucketHistory history;
  history.lineage = TRY(read_lineage(objects, cluster_id));
  history.manifests = TRY(list_manifests(objects));
  const auto own = std::ranges::find(history.manifests, cluster_id, &ManifestInfo::cluster_id);
  if (!history.lineage.links.empty() || own == history.manifests.end()) return history;
  Result<metadata::State> manifest = read_manifest(objects, *own);
  if (manifest) {
    history.manifest = *std::move(manifest);
  } else if (const ErrorCode code = manifest.error().code;
             code != ErrorCode::kCorruption && code != ErrorCode::kNotFound) {
    return manifest.error();
  }
  return history;
}

bool continues_manifest(const metadata::State& state, const metadata::State& manifest) {
  if (state.version > manifest.version + kRecoveredVersionGap) return true;
  if (state.next_segment_id < manifest.next_segment_id) return false;
  for (const auto& [id, segment] : state.segments) {
    if (id >= manifest.next_segment_id) break;
    if (!manifest.segments.contains(id)) return false;
    // Only an erasure gives an id to another object.
    const metadata::SegmentEntry& earlier = *manifest.segments.at(id);
    if (segment->object_key != earlier.object_key && segment->rows >= earlier.rows) return false;
  }
  return std::ranges::all_of(state.partitions, [&](const auto& entry) {
    return manifest.partitions.contains(entry.first) &&
           entry.second.flushed_offset >= manifest.partitions.at(entry.first).flushed_offset;
  });
}

Result<> check_descends(const BucketHistory& history, const metadata::State& state) {
  const LineageLink own = TRY(lineage_of(state)).link;
  if (history.lineage.excludes(own))
    return metadata_set_back("the object store has a later history than these disks");
  // Around a claim, the manifests may be those of the copy that lost.
  const std::vector<LineageLink>& links = history.lineage.links;
  if (links.empty() ? own.sequence > 0 : own.sequence == 0 || links.back() != own) return {};
  TRY(check_not_set_back(history.manifests, state));
  if (!history.manifest || continues_manifest(state, *history.manifest)) return {};
  return metadata_set_back("the manifest in the object store has segments that it never had");
}

Result<> admit_metadata(io::ObjectStore& objects, const std::optional<BucketHistory>& history,
                        metadata::MetadataStore& metadata) {
  const metadata::StatePtr state = metadata.state();
  LineageRecord record = TRY(lineage_of(*state));
  if (record.standing != Standing::kOwner) return {};
  if (!history) {
    record.standing = Standing::kUnchecked;
    // A single server gets here before its migration, and has no links yet.
    if (state->feature_level >= base::kFloorFeatureLevel)
      TRY(metadata::change_records(metadata, {put_lineage(record)}));
    return {};
  }
  Result<> descends = check_descends(*history, *state);
  if (descends) return {};
  Error error = std::move(descends).error();
  if (objects.put(lineage_key(state->cluster_id, record.link, LineageMark::kRefusal), ""))
    error.suggestion += fmt::format(
        "; to keep these disks' history and give up the later one, run `lynxdb cluster claim {}`",
        record.link.token);
  return error;
}

}  // namespace lynxdb::storage
