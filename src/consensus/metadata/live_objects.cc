#include "consensus/metadata/live_objects.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <set>
#include <utility>

#include "consensus/metadata/arrival.h"
#include "consensus/metadata/id_runs.h"
#include "consensus/metadata/immutable.h"
#include "consensus/metadata/lookup_tables.h"
#include "consensus/metadata/safety_records.h"
#include "consensus/metadata/views.h"
#include "platform/base/hash.h"

namespace lynxdb::metadata {
namespace {

constexpr std::string_view kViewPartsIndex = "_views";
constexpr std::string_view kTableIndexPrefix = "_lookups/";

// The API shows these ids, so they must be exact as numbers in JavaScript.
SegmentId record_object_id(std::string_view key) {
  constexpr std::uint64_t kFirstId = std::uint64_t{1} << 52U;
  return SegmentId(kFirstId + (base::xxh3(key) % kFirstId));
}

SegmentPtr as_live_object(const ViewPart& part) {
  auto entry = std::make_shared<SegmentEntry>(as_segment(part));
  entry->id = record_object_id(part.object_key);
  entry->rows = part.events;
  entry->time_min_ns = part.first_bucket_ns;
  entry->time_max_ns = part.last_bucket_ns;
  return entry;
}

SegmentPtr as_live_object(const LookupTable& table) {
  auto entry = std::make_shared<SegmentEntry>();
  entry->id = record_object_id(table.object_key);
  entry->object_key = table.object_key;
  entry->size_bytes = table.size_bytes;
  entry->crc32c = table.crc32c;
  entry->rows = table.rows;
  entry->index = std::string(kTableIndexPrefix) + table.name;
  entry->time_min_ns = entry->time_max_ns = table.updated_ns;
  return entry;
}

Error no_longer_live(const SegmentEntry& object) {
  return Error{ErrorCode::kNotFound, object.object_key + " is no longer in use"};
}

std::string_view object_folder(std::string_view key) { return key.substr(0, key.rfind('/')); }

Result<ObjectReplacement> segment_replacement(const State& state, const SegmentEntry& object,
                                              std::string_view unique) {
  if (!state.segments.contains(object.id)) return no_longer_live(object);
  SegmentEntry copy = *state.segments.at(object.id);
  copy.object_key = fmt::format("{}/l{}-{}{}", object_folder(object.object_key), copy.level, unique,
                                segment_key_suffix(arrival_of(copy)));
  copy.id = {};
  return ObjectReplacement{copy.object_key, ReplaceSegments{{object.id}, {copy}}};
}

Result<ObjectReplacement> table_replacement(const State& state, const SegmentEntry& object,
                                            std::string_view unique) {
  for (LookupTable& table : lookup_tables(state.records)) {
    if (table.object_key != object.object_key) continue;
    table.object_key = fmt::format("{}/{}.lxt", object_folder(object.object_key), unique);
    ChangeRecords command;
    command.changes.push_back({.record = record_of(table), .expected = table.revision});
    return ObjectReplacement{table.object_key, std::move(command)};
  }
  return no_longer_live(object);
}

bool rename_view_part(View& view, const std::string& from, const std::string& to) {
  bool found = false;
  const auto rename_in = [&](ViewVersion& version) {
    for (ViewParts* parts : {&version.parts, &version.history}) {
      const auto part = std::ranges::find(*parts, from, &ViewPart::object_key);
      if (part == parts->end()) continue;
      part->object_key = to;
      found = true;
    }
  };
  rename_in(view.current);
  if (view.masked) rename_in(*view.masked);
  if (view.next) rename_in(*view.next);
  return found;
}

// Several views can share a part. The key names the first, which protects it until the commit.
Result<ObjectReplacement> part_replacement(const State& state, const SegmentEntry& object,
                                           std::string_view unique) {
  std::string key;
  ChangeRecords command;
  for (View& view : TRY(stored_views(state.records))) {
    if (command.changes.empty()) key = view_part_key(state.cluster_id, view, unique);
    if (rename_view_part(view, object.object_key, key)) command.changes.push_back(put_view(view));
  }
  if (command.changes.empty()) return no_longer_live(object);
  return ObjectReplacement{std::move(key), std::move(command)};
}

}  // namespace

ObjectKind object_kind(std::string_view index) {
  if (index == kViewPartsIndex) return ObjectKind::kViewPart;
  return index.starts_with(kTableIndexPrefix) ? ObjectKind::kLookupTable : ObjectKind::kSegment;
}

SegmentPtr LiveObjects::find(SegmentId id) const {
  const auto found = std::ranges::lower_bound(objects, id, {}, &SegmentEntry::id);
  return found != objects.end() && (*found)->id == id ? *found : nullptr;
}

LiveObjects record_objects(const State& state) {
  LiveObjects live{.objects = {}, .completeness = check_lookup_tables(state)};
  for (const LookupTable& table : lookup_tables(state.records))
    live.objects.push_back(as_live_object(table));
  if (const auto parts = view_parts(state.records)) {
    for (const ViewPart& part : *parts) live.objects.push_back(as_live_object(part));
  } else {
    live.completeness = parts.error();
  }
  std::ranges::sort(live.objects, {}, &SegmentEntry::id);
  return live;
}

LiveObjects live_objects(const State& state) {
  LiveObjects live = record_objects(state);
  auto next = live.objects.insert(live.objects.begin(), state.segments.size(), nullptr);
  for (const auto& [id, segment] : state.segments) *next++ = segment;
  return live;
}

Result<ObjectReplacement> plan_replacement(const State& state, const SegmentEntry& object,
                                           std::string_view unique) {
  switch (object_kind(object.index)) {
    case ObjectKind::kViewPart:
      return part_replacement(state, object, unique);
    case ObjectKind::kLookupTable:
      return table_replacement(state, object, unique);
    case ObjectKind::kSegment:
      break;
  }
  return segment_replacement(state, object, unique);
}

std::vector<Command> plan_loss(const State& state, std::span<const SegmentPtr> lost) {
  DropSegments segments{{}, immutable_revision(state.records)};
  std::set<std::string_view> keys;
  for (const SegmentPtr& object : lost) {
    if (state.segments.contains(object->id)) segments.removed.push_back(object->id);
    keys.insert(object->object_key);
  }
  ChangeRecords records;
  // Or the lost events would be taken for retries when they are sent again.
  if (!segments.removed.empty()) records.changes = delete_id_runs(state.records);
  for (const LookupTable& table : lookup_tables(state.records))
    if (keys.contains(table.object_key))
      records.changes.push_back({RecordChange::Action::kDelete, record_of(table), table.revision});
  const auto is_lost = [&](const ViewPart& part) { return keys.contains(part.object_key); };
  for (const View& view : retired_views(state.records))
    if (std::ranges::any_of(view.current.parts, is_lost) ||
        std::ranges::any_of(view.serving().parts, is_lost))
      records.changes.push_back(remove_view(view));
  std::vector<Command> commands;
  if (!segments.removed.empty()) commands.emplace_back(std::move(segments));
  if (!records.changes.empty()) commands.emplace_back(std::move(records));
  return commands;
}

Result<State> without_objects(State state, std::span<const SegmentPtr> lost) {
  for (const Command& command : plan_loss(state, lost)) state = TRY(apply_command(state, command));
  return state;
}

}  // namespace lynxdb::metadata
