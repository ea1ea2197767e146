#include "consensus/metadata/deletes.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "platform/base/check.h"
#include "platform/base/field_codec.h"

namespace lynxdb::metadata {
namespace {

constexpr std::uint64_t kDeleteFormat = 1;

void delete_filter_layout(auto& io, auto& filter) {
  io(filter.index, filter.text, filter.level);
  io.fixed(filter.now_ns, filter.from_ns, filter.to_ns);
  io(filter.ends);
}

void delete_layout(auto& io, auto& entry) {
  delete_filter_layout(io, entry.filter);
  io(entry.phase, entry.is_undone, entry.requested_by, entry.cluster_id);
  io.require(entry.phase >= DeletePhase::kHidden && entry.phase <= DeletePhase::kDone);
  io.fixed(entry.erase_at_ns, entry.finished_ns);
  io(entry.matched_events, entry.erased_events, entry.rewritten_segments, entry.rewritten_bytes,
     entry.next_segment);
  if (!io.has_more(entry.is_immediate || entry.is_uncounted)) return;
  io.flags(entry.is_immediate, entry.is_uncounted);
  io.require(entry.is_immediate || entry.is_uncounted);
}

std::vector<Delete> deletes_of_kind(const State& state, std::string_view kind) {
  std::vector<Delete> found;
  for (const RecordPtr& record : state.records.list(kind))
    if (std::optional<Delete> entry = decode_delete(*record)) found.push_back(*std::move(entry));
  std::ranges::sort(found, [](const Delete& a, const Delete& b) {
    return std::tie(a.filter.now_ns, a.id) < std::tie(b.filter.now_ns, b.id);
  });
  return found;
}

}  // namespace

bool DeleteFilter::may_cover(const SegmentEntry& segment) const {
  if (segment.index != index || segment.time_max_ns < from_ns || segment.time_min_ns > to_ns)
    return false;
  return is_summarized(segment) || std::ranges::any_of(segment.parts, [&](const SegmentPart& part) {
           const std::size_t partition = part.partition.value();
           return partition < ends.size() && part.offsets.begin < ends[partition];
         });
}

void put_delete_filter(const DeleteFilter& filter, std::string& out) {
  base::FieldWriter write{out};
  delete_filter_layout(write, filter);
}

DeleteFilter read_delete_filter(base::ByteReader& in) {
  DeleteFilter filter;
  base::FieldReader read{in};
  delete_filter_layout(read, filter);
  return filter;
}

void Delete::forget_filter() {
  phase = DeletePhase::kScrubbing;
  filter.text.clear();
  filter.ends.clear();
}

std::string encode_delete(const Delete& entry) {
  std::string out;
  base::FieldWriter write{out};
  write(kDeleteFormat);
  delete_layout(write, entry);
  return out;
}

std::optional<Delete> decode_delete(const Record& record) {
  base::ByteReader in(record.body);
  if (in.varint() != kDeleteFormat) return std::nullopt;
  Delete entry{.id = record.name, .revision = record.revision};
  base::FieldReader read{in};
  delete_layout(read, entry);
  if (in.failed() || in.remaining() > 0) return std::nullopt;
  return entry;
}

std::vector<Delete> pending_deletes(const State& state) {
  return deletes_of_kind(state, kDeletesKind);
}

std::vector<Delete> delete_receipts(const State& state) {
  return deletes_of_kind(state, kDeleteReceiptsKind);
}

std::optional<Delete> find_delete(const State& state, std::string_view id) {
  for (const std::string_view kind : {kDeletesKind, kDeleteReceiptsKind})
    if (const RecordPtr record = state.records.find(kind, id)) return decode_delete(*record);
  return std::nullopt;
}

std::vector<DeleteFilter> hiding_filters(const State& state) {
  std::vector<DeleteFilter> filters;
  for (Delete& entry : pending_deletes(state))
    if (entry.hides_events()) filters.push_back(std::move(entry.filter));
  return filters;
}

std::vector<SegmentPtr> unchecked_segments(const State& state, const Delete& entry) {
  std::vector<SegmentPtr> segments;
  const auto index = state.segments.indexes().find(entry.filter.index);
  if (index == state.segments.indexes().end()) return segments;
  index->second.find(entry.filter.from_ns, entry.filter.to_ns, segments);
  std::erase_if(segments, [&](const SegmentPtr& segment) {
    return segment->id < entry.next_segment || !entry.filter.may_cover(*segment);
  });
  sort_by_id(segments);
  return segments;
}

RecordChange put_delete(const Delete& entry) {
  return {
      .record = {.kind = std::string(kDeletesKind), .name = entry.id, .body = encode_delete(entry)},
      .expected = entry.revision};
}

RecordChange update_delete(const Delete& before, const Delete& after) {
  LYNXDB_CHECK(after.id == before.id && after.revision == before.revision);
  const int steps = static_cast<int>(after.phase) - static_cast<int>(before.phase);
  if (after.is_undone == before.is_undone)
    LYNXDB_CHECK(steps == 0 || steps == 1);
  else
    LYNXDB_CHECK(before.phase == DeletePhase::kHidden && after.phase == DeletePhase::kScrubbing);
  if (after.phase < DeletePhase::kScrubbing)
    LYNXDB_CHECK(after.filter == before.filter);
  else if (steps > 0)
    LYNXDB_CHECK(after.filter.text.empty());
  LYNXDB_CHECK(after.next_segment >= before.next_segment);
  return put_delete(after);
}

std::vector<RecordChange> finish_delete(const State& state, Delete entry, std::int64_t now_ns) {
  std::vector<RecordChange> changes{record_removal(kDeletesKind, entry.id),
                                    record_removal(kDeleteNotesKind, entry.id)};
  changes.front().expected = entry.revision;
  const std::vector<Delete> receipts = delete_receipts(state);
  if (receipts.size() >= kDeleteReceiptsMax)
    changes.push_back(record_removal(kDeleteReceiptsKind, receipts.front().id));
  entry.forget_filter();
  entry.phase = DeletePhase::kDone;
  entry.finished_ns = now_ns;
  changes.push_back({.record = {.kind = std::string(kDeleteReceiptsKind),
                                .name = entry.id,
                                .body = encode_delete(entry)}});
  return changes;
}

std::string node_note_name(std::string_view node) { return "node:" + std::string(node); }

DeleteNote delete_note(const State& state, std::string_view name) {
  const RecordPtr record = state.records.find(kDeleteNotesKind, name);
  if (record == nullptr) return {};
  base::ByteReader in(record->body);
  DeleteNote note{in.varint(), std::string(in.string())};
  return in.failed() ? DeleteNote() : note;
}

RecordChange put_delete_note(std::string name, const DeleteNote& note) {
  RecordChange change{.record = {.kind = std::string(kDeleteNotesKind),
                                 .name = std::move(name),
                                 .is_transient = true}};
  base::FieldWriter{change.record.body}(note.cleaned_revision, note.problem);
  return change;
}

std::vector<UncleanNode> unclean_nodes(const State& state, const Delete& entry) {
  std::vector<UncleanNode> nodes;
  const auto check = [&](const std::string& name, bool is_down) {
    DeleteNote note = delete_note(state, node_note_name(name));
    if (note.cleaned_revision < entry.revision)
      nodes.push_back({name, is_down, std::move(note.problem)});
  };
  if (state.nodes.empty()) check("", false);
  for (const auto& [id, node] : state.nodes) check(node.name, node.fenced);
  return nodes;
}

}  // namespace lynxdb::metadata
