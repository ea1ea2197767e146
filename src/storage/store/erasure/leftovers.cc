// Removes what still holds erased events once no segment does: objects, manifests and log files.
#include <algorithm>
#include <set>
#include <string_view>
#include <unordered_set>
#include <utility>
#include <vector>

#include "consensus/metadata/views.h"
#include "platform/base/parallel.h"
#include "platform/base/rare_path.h"
#include "platform/base/runtime.h"
#include "platform/base/stop_scope.h"
#include "storage/segment/segment_head.h"
#include "storage/store/compaction/garbage.h"
#include "storage/store/erasure/erasure.h"
#include "storage/store/manifest/manifest.h"
#include "storage/store/manifest/manifest_mirror.h"
#include "storage/store/object_source.h"
#include "storage/store/recovery.h"
#include "storage/store/staging.h"
#include "storage/store/uploader.h"

namespace lynxdb::storage {
namespace {

Error erasure_waits(std::string reason, std::string advice = {}) {
  return Error{ErrorCode::kUnavailable, std::move(reason), std::move(advice)};
}

Error erasure_waits_for_grace() {
  return erasure_waits(
      "objects from before the last rebuild are kept until storage.deletion_grace has passed",
      "if the previous cluster is gone for good, lower that setting and reload");
}

Error erasure_waits_for_collection(const std::string& key, const DeletionPermit& permit) {
  base::reached<"delete: waits for an abandoned upload">();
  const Error grace = erasure_waits_for_grace();
  return {ErrorCode::kOverloaded, "the abandoned upload " + key + " has matching events",
          permit.allows(key) ? "unused objects are usually removed within four hours"
                             : grace.message + "; " + grace.suggestion};
}

Result<bool> holds_erased_rows(const SegmentContext& context, const io::ObjectInfo& object,
                               const MatchRows& match) {
  metadata::SegmentEntry entry;
  entry.object_key = object.key;
  entry.size_bytes = object.size_bytes;
  Result<bool> found = find_matching_rows(object_source(context.objects, entry), match);
  if (found || found.error().code != ErrorCode::kCorruption) return found;
  if (is_missing_object(found.error())) return false;
  // An unreadable object may hold anything, and can go once no upload can be committing it.
  const std::chrono::nanoseconds age(context.options.now().earliest_ns() - object.modified_ns);
  if (age > context.options.orphan_age) return true;
  return erasure_waits("the unused object " + object.key + " is unreadable, and too new to remove");
}

struct Leftovers {
  std::vector<std::string> erased;
  std::vector<std::string> abandoned;
  // These were committed once, or this node is uploading them, so their events were not lost.
  std::set<std::string> replaced;
  metadata::StatePtr state;
};

// Garbage does not know a segment that another node flushed and merged between two of its looks. It
// shows in the merge's output, which spans its offsets and still has matching events.
Result<bool> was_merged(const SegmentContext& context, const metadata::State& state,
                        const segment::Footer& flush, const MatchRows& match) {
  const auto index = state.segments.indexes().find(flush.index);
  if (index == state.segments.indexes().end()) return false;
  std::vector<metadata::SegmentPtr> outputs;
  index->second.find(flush.time_min_ns, flush.time_max_ns, outputs);
  for (const metadata::SegmentPtr& output : outputs) {
    const auto is_spanned = [&](const segment::OffsetRange& source) {
      return std::ranges::any_of(output->parts, [&](const metadata::SegmentPart& part) {
        return part.partition.value() == source.partition && part.offsets.begin <= source.begin &&
               source.end <= part.offsets.end;
      });
    };
    if (output->level > 0 && std::ranges::all_of(flush.sources, is_spanned) &&
        TRY(find_matching_rows(object_source(context.objects, *output), match)))
      return true;
  }
  return false;
}

// Merges read only committed events, so neither their inputs nor their outputs hold lost ones.
MatchRows in_uncommitted_flushes(const SegmentContext& context, const metadata::State& state,
                                 const MatchRows& match) {
  MatchRows narrowed = match;
  narrowed.candidates = [&](const segment::SegmentHead& head) -> Result<std::vector<std::size_t>> {
    if (head.footer().level > 0) return std::vector<std::size_t>();
    std::vector<std::size_t> groups = TRY(match.candidates(head));
    if (!groups.empty() && TRY(was_merged(context, state, head.footer(), match))) groups.clear();
    return groups;
  };
  return narrowed;
}

// The list that the object belongs in, if any.
Result<std::vector<std::string>*> classify(const SegmentContext& context,
                                           const io::ObjectInfo& object,
                                           const Erasure::Matches& matches, Leftovers& found) {
  // S3 gives times in whole seconds.
  constexpr std::chrono::nanoseconds kPrecision = std::chrono::seconds(1);
  if (TRY(holds_erased_rows(context, object, matches.erased))) return &found.erased;
  // The store's clock may be ahead, and a node that was cut off may finish its upload late.
  const bool is_old = object.modified_ns + kPrecision.count() < matches.requested_ns;
  if (!matches.at_any_offset || (!is_old && found.replaced.contains(object.key))) return nullptr;
  const MatchRows& match = *matches.at_any_offset;
  if (TRY(holds_erased_rows(context, object,
                            is_old ? match : in_uncommitted_flushes(context, *found.state, match))))
    return &found.abandoned;
  return nullptr;
}

// Adds the objects below `prefix` that have matching rows and are not among `listed`.
Result<> find_unlisted_matches(const SegmentContext& context, const std::string& prefix,
                               const std::unordered_set<std::string_view>& listed,
                               const Erasure::Matches& matches, Leftovers& found) {
  return io::for_each_page(context.objects, prefix, [&](const io::ObjectPage& page) -> Result<> {
    std::vector<io::ObjectInfo> unlisted = page.objects;
    std::erase_if(unlisted, [&](const auto& object) { return listed.contains(object.key); });
    std::vector<std::vector<std::string>*> lists(unlisted.size());
    const auto search = [&](std::size_t i) -> Result<> {
      lists[i] = TRY(classify(context, unlisted[i], matches, found));
      return {};
    };
    TRY(base::run_in_parallel(unlisted.size(), kSegmentSearchesMax, search));
    for (std::size_t i = 0; i < unlisted.size(); ++i)
      if (lists[i] != nullptr) lists[i]->push_back(unlisted[i].key);
    return {};
  });
}

// Their groups do not show which events they counted, so all of them go.
Result<> find_replaced_view_parts(io::ObjectStore& objects, const std::string& writer,
                                  const metadata::State& state, std::vector<std::string>& keys) {
  std::unordered_set<std::string> listed;
  for (const metadata::ViewPart& part : TRY(metadata::view_parts(state.records)))
    listed.insert(part.object_key);
  return io::for_each_page(
      objects, metadata::view_part_prefix(writer), [&](const io::ObjectPage& page) -> Result<> {
        for (const io::ObjectInfo& object : page.objects)
          if (object.key.ends_with(metadata::kViewPartSuffix) && !listed.contains(object.key) &&
              !metadata::may_commit_view_part(state, object.key))
            keys.push_back(object.key);
        return {};
      });
}

Result<bool> has_predecessor_manifests(io::ObjectStore& objects, const DeletionPermit& permit) {
  for (const std::string& id : permit.predecessors)
    if (!TRY(manifest_objects(objects, id)).empty()) return true;
  return false;
}

std::unordered_set<std::string_view> listed_object_keys(const metadata::State& state,
                                                        const std::string& index) {
  std::unordered_set<std::string_view> keys;
  const auto found = state.segments.indexes().find(index);
  if (found == state.segments.indexes().end()) return keys;
  for (const auto& [time, segment] : found->second.by_end) keys.insert(segment->object_key);
  return keys;
}

}  // namespace

retention::Now Erasure::now() const { return parts_.context.options.now(); }

io::ObjectStore& Erasure::objects() const { return parts_.context.objects; }

bool Erasure::is_in_charge() const {
  const StoreOptions& options = parts_.context.options;
  return !options.keeps_house || options.keeps_house();
}

Result<> Erasure::check_no_backups_before(metadata::Version since) const {
  if (const auto snapshot = TRY(parts_.garbage.oldest_snapshot()); snapshot && *snapshot < since)
    return Error{ErrorCode::kOverloaded, "a backup that began earlier is still running",
                 "an interrupted backup counts for 10 minutes"};
  return {};
}

Result<> Erasure::remove_unlisted(const std::string& index, const Matches& matches,
                                  const metadata::State& since) const {
  TRY(check_no_backups_before(since.version));
  // As for any garbage: a rebuild must not find a manifest that lists a removed object.
  TRY(parts_.metadata.health());
  TRY(parts_.manifest.update());
  const DeletionPermit owners = TRY(parts_.lease.permit_deletion());
  std::vector<std::string> writers = owners.predecessors;
  writers.push_back(owners.cluster_id);
  parts_.garbage.add_removed_segments();
  const metadata::StatePtr before = parts_.metadata.state();
  Leftovers found{{}, {}, parts_.garbage.waiting_keys(), before};
  found.replaced.merge(parts_.context.uploads.keys());
  const auto listed = listed_object_keys(*before, index);
  for (const std::string& writer : writers) {
    const std::string prefix =
        parts_.context.options.object_prefix + "/" + writer + "/" + index + "/";
    TRY(find_unlisted_matches(parts_.context, prefix, listed, matches, found));
    if (index.starts_with('_')) continue;  // No view can read it.
    TRY(find_replaced_view_parts(parts_.context.objects, writer, since, found.erased));
  }
  TRY(remove_unless_listed(index, std::move(found.erased)));
  if (found.abandoned.empty()) return {};
  return erasure_waits_for_collection(found.abandoned.front(), owners);
}

Result<> Erasure::remove_unless_listed(const std::string& index,
                                       std::vector<std::string> keys) const {
  if (keys.empty()) return {};
  const metadata::StatePtr now = parts_.metadata.state();
  const auto listed_now = listed_object_keys(*now, index);
  std::erase_if(keys, [&](const std::string& key) { return listed_now.contains(key); });
  DeletionPermit permit = TRY(parts_.lease.permit_deletion());
  // After a restore into a new bucket there is no previous owner that could come back.
  if (permit.is_in_grace && !TRY(has_predecessor_manifests(parts_.context.objects, permit)))
    permit.is_in_grace = false;
  const std::size_t kept =
      std::erase_if(keys, [&](const std::string& key) { return !permit.allows(key); });
  TRY(parts_.context.objects.remove(keys));
  if (kept > 0) return erasure_waits_for_grace();
  return {};
}

Result<> Erasure::forget_manifests(bool includes_predecessors) const {
  TRY(parts_.metadata.health());
  TRY(parts_.manifest.forget_history());
  if (!includes_predecessors) return {};
  const DeletionPermit permit = TRY(parts_.lease.permit_deletion());
  for (const std::string& id : permit.predecessors) {
    const std::vector<std::string> keys = TRY(manifest_objects(parts_.context.objects, id));
    if (keys.empty()) continue;
    if (permit.is_in_grace) return erasure_waits_for_grace();
    TRY(parts_.context.objects.remove(keys));
  }
  return {};
}

Result<> Erasure::await_manifest(const std::function<bool(const metadata::State&)>& is_enough,
                                 std::chrono::milliseconds timeout) const {
  const std::string cluster_id = parts_.metadata.state()->cluster_id;
  const auto until = base::steady_now() + timeout;
  for (metadata::Version seen = 0; base::steady_now() < until && !base::must_stop();) {
    if (is_in_charge()) return parts_.manifest.update();
    for (const ManifestInfo& manifest : TRY(list_manifests(objects()))) {
      if (manifest.cluster_id != cluster_id || manifest.version == seen) continue;
      // The leader may be replacing its objects.
      const Result<metadata::State> state = read_manifest(objects(), manifest);
      if (state && is_enough(*state)) return {};
      if (state) seen = manifest.version;
    }
    base::sleep_for(std::chrono::milliseconds(200));
  }
  return erasure_waits("the metadata leader has not written the manifest");
}

Result<> Erasure::check_no_readers_before(metadata::Version since) const {
  if (parts_.pins.oldest().value_or(since) >= since) return {};
  return Error{ErrorCode::kOverloaded, "a query or merge that began earlier is still running"};
}

Result<std::uint64_t> Erasure::seal_log(const metadata::State& state) const {
  // A replica that is behind would copy the erased events into the new file.
  for (const auto& [partition, offset] : parts_.replicator.trimmable())
    if (offset < state.partitions.at(partition).flushed_offset)
      return erasure_waits("its replicas are still catching up");
  TRY(parts_.wal.rotate());
  return parts_.wal.newest_file_number();
}

Result<> Erasure::purge_log(const metadata::State& state, std::uint64_t sealed_at) const {
  TRY(parts_.uploader.trim_log_now());
  if (parts_.wal.oldest_file_number() < sealed_at || parts_.parking.size_bytes() > 0)
    return erasure_waits("the write-ahead log is waiting for a flush");
  for (const StagedFlushPtr& flush : parts_.tail.staged())
    for (const auto& advance : flush->command().partitions)
      if (advance.expected_offset < state.partitions.at(advance.partition).flushed_offset)
        return erasure_waits("an earlier flush is still staged");
  // Or a power loss could bring the removed files back.
  const SegmentContext& context = parts_.context;
  TRY(context.files.sync_directory(wal_directory(context.options)));
  return context.files.sync_directory(staging_directory(context.options));
}

Result<> Erasure::remove_damaged_logs() const {
  const SegmentContext& context = parts_.context;
  const std::string directory = wal_directory(context.options);
  for (const std::string& name : TRY(context.files.list(directory))) {
    if (!name.ends_with(".damaged")) continue;
    TRY(context.files.remove(directory + "/" + name));
    context.options.log(Severity::kWarning, "removed " + name + ", which may hold erased events");
    TRY(context.files.sync_directory(directory));
  }
  return {};
}

}  // namespace lynxdb::storage
