#include "storage/backup/restore.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "consensus/metadata/id_runs.h"
#include "consensus/metadata/immutable.h"
#include "consensus/metadata/index_drops.h"
#include "consensus/metadata/live_objects.h"
#include "consensus/metadata/safety_records.h"
#include "platform/base/parallel.h"

namespace lynxdb::backup {
namespace {

constexpr const char* kPauseKind = "_restore";
constexpr const char* kPauseName = "paused";
// Followed by the backup's id. Tells an interrupted restore from a store in use.
constexpr std::string_view kRestoringPrefix = "restoring/";

Result<metadata::State> select_indexes(metadata::State state, std::span<const std::string> wanted) {
  std::set<std::string> absent(wanted.begin(), wanted.end());
  metadata::DropSegments others{{}, metadata::immutable_revision(state.records)};
  for (const auto& [id, segment] : state.segments) {
    absent.erase(segment->index);
    if (std::ranges::find(wanted, segment->index) == wanted.end()) others.removed.push_back(id);
  }
  if (!absent.empty())
    return Error{ErrorCode::kNotFound, "the backup has no index '" + *absent.begin() + "'",
                 "--dry-run without --index lists its indexes"};
  if (others.removed.empty()) return state;
  return metadata::apply_command(state, others);
}

Result<std::vector<std::string>> restore_markers(io::ObjectStore& target) {
  std::vector<std::string> keys;
  const io::ObjectPage page = TRY(target.list(kRestoringPrefix));
  for (const io::ObjectInfo& marker : page.objects) keys.push_back(marker.key);
  return keys;
}

// A server that has started also writes keys other than these.
bool is_written_by_publish(std::string_view key) {
  return key.starts_with("leases/") || key == "manifests/rebuild" ||
         (key.starts_with("manifests/") && key.ends_with(".seed"));
}

Error target_not_empty(const std::string& key, std::span<const std::string> markers) {
  std::string advice = "restore into a new bucket, storage.s3_prefix or directory";
  if (!markers.empty())
    advice += "; to resume the interrupted restore, repeat its flags and add --id " +
              markers.back().substr(kRestoringPrefix.size());
  return Error{ErrorCode::kConflict, "the target is not empty: it contains " + key, advice};
}

}  // namespace

Result<metadata::State> plan_restore(metadata::State state, std::span<const std::string> indexes,
                                     std::uint32_t partition_count) {
  TRY(metadata::check_durable_records(state));
  // The events of other indexes may be sent again, and more partitions route retries elsewhere.
  if (!indexes.empty() || partition_count > state.partitions.size())
    state.records = TRY(state.records.with(metadata::delete_id_runs(state.records)));
  if (!indexes.empty()) state = TRY(select_indexes(std::move(state), indexes));
  for (auto i = static_cast<std::uint32_t>(state.partitions.size()); i < partition_count; ++i)
    state.partitions[metadata::PartitionId(i)] = {};
  std::vector<metadata::RecordChange> changes{{.record = {.kind = kPauseKind, .name = kPauseName}}};
  // Whatever the backup still holds of a dropped index can be brought back.
  metadata::IndexDrops drops = TRY(metadata::index_drops(state));
  for (metadata::IndexDrop& drop : drops) drop.is_final = false;
  if (!drops.empty()) changes.push_back(metadata::put_drops(state, drops));
  state.records = TRY(state.records.without_transient().with(changes));
  return state;
}

Result<std::vector<Object>> objects_to_restore(const metadata::State& state,
                                               io::ObjectStore& target) {
  const std::vector<std::string> markers = TRY(restore_markers(target));
  std::vector<Object> objects = objects_of(state);
  std::map<std::string, std::uint64_t> absent;
  for (const Object& object : objects) absent[object.key] = object.size_bytes;
  TRY(for_each_object(target, "", [&](const io::ObjectInfo& object) -> Result<> {
    if (object.key.starts_with(kRestoringPrefix)) return {};
    // Left by a node that was started, but found no cluster.
    if (object.key.starts_with("trust/joining/")) return {};
    if (!markers.empty() && is_written_by_publish(object.key)) return {};
    const auto found = absent.find(object.key);
    // Retry ids, which a restore that gives up a segment no longer lists.
    if (!markers.empty() && found == absent.end() && object.key.ends_with(".lxi")) return {};
    if (markers.empty() || found == absent.end()) return target_not_empty(object.key, markers);
    if (found->second == object.size_bytes) absent.erase(found);
    return {};
  }));
  std::erase_if(objects, [&](const Object& object) { return !absent.contains(object.key); });
  return objects;
}

Result<std::vector<SegmentFault>> restore_objects(const Repository& repository,
                                                  const std::string& backup_id,
                                                  const metadata::State& state,
                                                  io::ObjectStore& target, Progress& progress) {
  const std::vector<Object> objects = TRY(objects_to_restore(state, target));
  TRY(target.put(std::string(kRestoringPrefix) + backup_id, ""));
  progress.expect(objects);
  std::map<std::string_view, SegmentFault> segments;
  for (const metadata::SegmentPtr& object : metadata::live_objects(state).objects)
    segments[object->object_key] = {object};
  TRY(base::run_in_parallel(objects.size(), kTransferThreads, [&](std::size_t i) -> Result<> {
    const Object& object = objects[i];
    Result<> copied = copy_object(object, repository.chunks(object), target, object.key, progress);
    if (copied) return copied;
    Progress unused;
    const Fault fault = TRY(repository.check(object, unused));
    if (!object.is_optional) segments.at(object.key).fault = fault;
    return fault == Fault::kNone ? copied : Result<>();
  }));
  std::vector<SegmentFault> lost;
  for (const auto& [key, segment] : segments)
    if (segment.fault != Fault::kNone) lost.push_back(segment);
  return lost;
}

Result<> commit_restore(const metadata::State& state, io::ObjectStore& target,
                        const std::function<Result<>()>& publish,
                        std::span<const SegmentFault> lost) {
  std::set<std::string_view> given_up;
  for (const SegmentFault& found : lost) given_up.insert(found.segment->object_key);
  for (const Object& absent : TRY(objects_to_restore(state, target)))
    if (!given_up.contains(absent.key) && !absent.is_optional)
      return Error{ErrorCode::kConflict, absent.key + " has disappeared from the target",
                   "check that nothing else uses it, and run the restore again"};
  TRY(publish());
  return target.remove(TRY(restore_markers(target)));
}

bool is_expiry_paused(const metadata::State& state) {
  return state.records.find(kPauseKind, kPauseName) != nullptr;
}

Result<> resume_expiry(metadata::MetadataStore& store) {
  TRY(metadata::change_records(store, {metadata::record_removal(kPauseKind, kPauseName)}));
  return {};
}

}  // namespace lynxdb::backup
