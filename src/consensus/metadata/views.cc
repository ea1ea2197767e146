#include "consensus/metadata/views.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <iterator>
#include <map>
#include <ranges>
#include <utility>

#include "consensus/metadata/safety_records.h"
#include "platform/base/field_codec.h"
#include "platform/base/hash.h"

namespace lynxdb::metadata {

// The fields in their stored order, for the writer and the reader alike.
static void layout(auto& io, base::MaybeConst<ViewPart> auto& part) {
  io.key(part.object_key);
  io(part.size_bytes, part.crc32c, part.rows, part.decoded_bytes, part.events, part.overflow_events,
     part.first_bucket_ns, part.last_bucket_ns);
}
static void layout(auto& io, base::MaybeConst<UncorrectedRange> auto& range) {
  io(range.delete_id, range.from_ns, range.to_ns);
}
static void layout(auto& io, base::MaybeConst<ViewGap> auto& gap) {
  io(gap.index, gap.from_ns, gap.to_ns);
}
static void layout(auto& io, base::MaybeConst<ViewVersion> auto& version) {
  io(version.number, version.queries, version.phase, version.started_ns, version.cursor_ns,
     version.checkpoint, version.parts, version.applied, version.correcting, version.uncorrected,
     version.history_queries, version.history);
}
static void layout(auto& io, base::MaybeConst<View> auto& view) {
  io(view.source_view, view.created_ns, view.retention_ns, view.keep_until_ns, view.groups_max,
     view.is_shared, view.may_drop_history, view.paused_ns, view.paused_end, view.error,
     view.current, view.masked, view.next);
}
static void layout(auto& io, base::MaybeConst<SkippedEvents> auto& skipped) {
  io(skipped.index, skipped.is_dropped, skipped.from_ns, skipped.to_ns, skipped.ends);
}
static void layout(auto& io, base::MaybeConst<ViewRetirement> auto& retired) {
  io(retired.definition, retired.grace_ns, retired.until_ns);
}

namespace {

constexpr std::uint8_t kViewFormat = 1;
constexpr std::size_t kViewKeyBytesMax = 1024;

void level_10_view_fields(auto& io, auto& view) {
  io(view.retired, view.current.skipped, view.current.history_skipped);
  if (view.masked) io(view.masked->skipped, view.masked->history_skipped);
  if (view.next) io(view.next->skipped, view.next->history_skipped);
}

bool has_level_10_fields(const View& view) {
  return view.retired || std::ranges::any_of(view.versions(), [](const ViewVersion* version) {
           return !version->skipped.empty() || !version->history_skipped.empty();
         });
}

Record view_identity(const View& view) {
  return {.kind = std::string(view.retired ? kRetiredViewKind : kViewStateKind), .name = view.name};
}

struct ViewWriter : base::FieldWriter {
  std::string last_key{};

  void key(const std::string& key) {
    const auto shared = std::ranges::mismatch(key, last_key).in1 - key.begin();
    (*this)(shared, key.substr(static_cast<std::size_t>(shared)));
    last_key = key;
  }
};

struct ViewReader : base::FieldReader {
  std::string last_key{};

  void key(std::string& key) {
    const std::uint64_t shared = in.varint();
    if (shared > std::min(last_key.size(), kViewKeyBytesMax)) in.fail();
    last_key = key = last_key.substr(0, shared).append(in.string());
  }
};

Offset offset_or_zero(const std::vector<Offset>& offsets, std::size_t partition) {
  return partition < offsets.size() ? offsets[partition] : 0;
}

bool has_uncounted_events(const View& view, const SegmentEntry& segment, bool ends_at_pause) {
  // A first backfill has no earlier version from which to take what expires meanwhile.
  if (view.current.phase == ViewPhase::kBackfilling && view.source_view.empty() &&
      segment.time_max_ns >= view.current.cursor_ns)
    return true;
  for (const ViewVersion* version : view.versions()) {
    // It will start at the checkpoint of another version, which holds those segments already.
    if (version->phase == ViewPhase::kNew &&
        (version != &view.current || !view.source_view.empty()))
      continue;
    for (const SegmentPart& part : segment.parts) {
      const std::size_t partition = part.partition.value();
      Offset end = part.offsets.end;
      if (ends_at_pause) end = std::min(end, offset_or_zero(view.paused_end, partition));
      if (std::max(part.offsets.begin, offset_or_zero(version->checkpoint, partition)) < end)
        return true;
    }
  }
  return false;
}

}  // namespace

std::vector<const ViewVersion*> View::versions() const {
  std::vector<const ViewVersion*> all{&current};
  if (masked) all.push_back(&*masked);
  if (next) all.push_back(&*next);
  return all;
}

std::vector<Offset> View::readable_end(const ViewVersion& version, std::vector<Offset> end) const {
  for (std::size_t i = 0; i < end.size(); ++i) {
    if (paused_ns != 0) end[i] = std::min(end[i], offset_or_zero(paused_end, i));
    end[i] = std::max(end[i], offset_or_zero(version.checkpoint, i));
  }
  return end;
}

void View::add_gap(const SegmentEntry& removed) {
  if (removed.index.starts_with('_')) return;  // No view can read it.
  // Whole hours, so that expiry rarely competes with the maintainer for the record.
  constexpr std::int64_t kHourNs = 3'600'000'000'000;
  const auto hour_of = [](std::int64_t ns) {
    ns = std::clamp(ns, INT64_MIN + kHourNs, INT64_MAX - kHourNs);
    return ns - (((ns % kHourNs) + kHourNs) % kHourNs);
  };
  const bool has_room =
      gaps.size() < kViewGapsMax || std::ranges::count(gaps, removed.index, &ViewGap::index) > 0;
  const std::string index = has_room ? removed.index : "";
  auto gap = std::ranges::find(gaps, index, &ViewGap::index);
  if (gap == gaps.end()) gap = gaps.insert(gap, ViewGap{index, INT64_MAX, INT64_MIN});
  gap->from_ns = std::min(gap->from_ns, hour_of(removed.time_min_ns));
  gap->to_ns = std::max(gap->to_ns, hour_of(removed.time_max_ns) + kHourNs);
}

void View::rebuild(std::vector<std::string> queries, std::int64_t now_ns) {
  ViewVersion version{
      .number = newest().number + 1, .queries = std::move(queries), .started_ns = now_ns};
  error.clear();
  // A first version that has stored nothing may be failing, and has no history to hand over.
  if (current.phase <= ViewPhase::kBackfilling && current.parts.empty())
    current = std::move(version);
  else
    next = std::move(version);
}

RecordChange put_view(const View& view) {
  Record record = view_identity(view);
  ViewWriter writer{{record.body}};
  writer(kViewFormat, view);
  const bool is_extended = has_level_10_fields(view);
  if (is_extended || !view.gaps.empty()) writer(view.gaps);
  if (is_extended) level_10_view_fields(writer, view);
  return {.record = std::move(record), .expected = view.revision};
}

RecordChange remove_view(const View& view) {
  return {RecordChange::Action::kDelete, view_identity(view), view.revision};
}

std::vector<RecordPtr> view_records(const Records& records) {
  std::vector<RecordPtr> all;
  for (const std::string_view kind : {kViewStateKind, kRetiredViewKind})
    std::ranges::copy(records.list(kind), std::back_inserter(all));
  return all;
}

RecordPtr find_view_record(const Records& records, std::string_view name) {
  const RecordPtr live = records.find(kViewStateKind, name);
  return live != nullptr ? live : records.find(kRetiredViewKind, name);
}

std::vector<View> retired_views(const Records& records) {
  std::multimap<std::uint64_t, View> by_number;
  for (const RecordPtr& record : records.list(kRetiredViewKind)) {
    const std::string& name = record->name;
    std::uint64_t number = 0;
    std::from_chars(name.data() + (name.find('.') + 1), name.data() + name.size(), number);
    if (auto view = decode_view(*record); view && view->retired)
      by_number.emplace(number, *std::move(view));
  }
  return {std::from_range, by_number | std::views::values | std::views::as_rvalue};
}

Result<View> decode_view(const Record& record) {
  View view{.name = record.name, .revision = record.revision};
  base::ByteReader in(record.body);
  ViewReader reader{{in}};
  if (in.varint() != kViewFormat) in.fail();
  reader(view);
  if (in.remaining() > 0) reader(view.gaps);
  if (in.remaining() > 0) level_10_view_fields(reader, view);
  for (const ViewVersion* version : view.versions())
    if (version->queries.empty() || version->phase > ViewPhase::kCorrecting) in.fail();
  if (in.failed() || view.retention_ns < 0)
    return unreadable_record(record, "no object is deleted and backups are refused");
  return view;
}

Result<std::vector<View>> stored_views(const Records& records) {
  std::vector<View> views;
  for (const RecordPtr& record : view_records(records)) views.push_back(TRY(decode_view(*record)));
  return views;
}

Result<std::vector<ViewPart>> view_parts(const Records& records) {
  std::vector<ViewPart> all;
  std::set<std::string> keys;
  for (const View& view : TRY(stored_views(records)))
    for (const ViewVersion* version : view.versions())
      for (const ViewParts* parts : {&version->parts, &version->history})
        for (const ViewPart& part : *parts)
          if (keys.insert(part.object_key).second) all.push_back(part);
  return all;
}

SegmentEntry as_segment(const ViewPart& part) {
  SegmentEntry entry;
  entry.id = SegmentId(base::xxh3(part.object_key) | (std::uint64_t{1} << 63U));
  entry.object_key = part.object_key;
  entry.size_bytes = part.size_bytes;
  entry.crc32c = part.crc32c;
  entry.rows = part.rows;
  entry.index = "_views";
  return entry;
}

std::string_view unqualified_view_name(std::string_view name) {
  constexpr std::string_view kQualifier = "view.";
  if (name.starts_with(kQualifier)) name.remove_prefix(kQualifier.size());
  return name;
}

// Among the segments, so that leases, backups and orphan collection cover them.
std::string view_part_prefix(std::string_view cluster_id) {
  return fmt::format("segments/{}/_views/", cluster_id);
}

std::string view_part_key(std::string_view cluster_id, const View& view, std::string_view unique) {
  return fmt::format("{}{}/{}-{}{}", view_part_prefix(cluster_id), view.name, view.revision, unique,
                     kViewPartSuffix);
}

bool may_commit_view_part(const State& state, std::string_view key) {
  if (!key.ends_with(kViewPartSuffix) || !key.starts_with(view_part_prefix(state.cluster_id)))
    return false;
  const Records& records = state.records;
  const std::string_view folder = key.substr(0, key.rfind('/'));
  const std::string_view file = key.substr(key.rfind('/') + 1);
  std::uint64_t revision = 0;
  std::from_chars(file.data(), file.data() + file.size(), revision);
  const RecordPtr record = find_view_record(records, folder.substr(folder.rfind('/') + 1));
  return revision > records.revision() || (record != nullptr && record->revision == revision);
}

SegmentEntry with_summarized_offsets(SegmentEntry segment, const Segments& all) {
  const auto summaries = all.summaries();
  if (summaries.empty() || !is_summarized(segment)) return segment;
  const auto summary = std::find_if(summaries.begin(), summaries.end() - 1,
                                    [&](const auto& each) { return each.last >= segment.id; });
  for (std::uint32_t i = 0; i < summary->ends.size(); ++i) {
    SegmentPart& part = segment.parts.emplace_back();
    part.partition = PartitionId(i);
    part.offsets = {0, summary->ends[i]};
  }
  return segment;
}

bool is_uncounted(const View& view, const SegmentEntry& segment) {
  return has_uncounted_events(view, segment, false);
}

bool is_awaited(const std::vector<View>& views, const SegmentEntry& segment) {
  return std::ranges::any_of(views, [&](const View& view) {
    return view.error.empty() && has_uncounted_events(view, segment, view.paused_ns != 0);
  });
}

Result<> check_views_corrected(const Records& records, const std::string& delete_id) {
  for (const View& view : TRY(stored_views(records)))
    for (const ViewVersion* version : view.versions())
      if (!version->applied.contains(delete_id))
        return Error{
            ErrorCode::kUnavailable,
            view.error.empty() ? "a materialised view is still being corrected"
                               : "the failing view '" + view.name + "' cannot be corrected",
            view.retired
                ? "see `lynxdb mv pending`; `lynxdb mv skip-grace NAME` deletes kept history"
                : "see `lynxdb mv list`"};
  return {};
}

}  // namespace lynxdb::metadata
