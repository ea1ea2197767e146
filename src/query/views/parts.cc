#include "query/views/parts.h"

#include <ranges>
#include <utility>

#include "platform/base/hash.h"
#include "query/execution/budget_error.h"
#include "storage/segment/segment_writer.h"

namespace lynxdb::views {
namespace {

constexpr std::size_t kViewRowGroupRows = 32'768;
constexpr std::size_t kViewRowGroupBytes = std::size_t{8} << 20U;

TimeRange range_of_parts(const metadata::ViewPart& first, const metadata::ViewPart& last) {
  return {first.first_bucket_ns, last.last_bucket_ns + 1};
}

// So that the size of a slice does not include a whole dictionary.
Rows without_dictionaries(const Rows& rows) {
  Rows flat(rows.rows());
  for (const event::Field& field : rows.fields())
    flat.set(field.name, event::flatten(field.column));
  return flat;
}

}  // namespace

Error part_failure(scan::SegmentOpener& segments, const Error& error, std::string_view object_key) {
  Error failure = segments.failed(error, object_key);
  if (failure.code == ErrorCode::kCorruption)
    failure.suggestion =
        "it belongs to a view: run `lynxdb verify --repair BACKUP_LOCATION`, or give up its "
        "history with `lynxdb mv create NAME QUERY --force` and `lynxdb mv backfill NAME`";
  return failure;
}

Result<std::shared_ptr<const segment::SegmentReader>> open_part(scan::SegmentOpener& segments,
                                                                const metadata::ViewPart& part) {
  auto reader = segments.open(metadata::as_segment(part));
  if (!reader) return part_failure(segments, reader.error(), part.object_key);
  return reader;
}

Result<> read_parts(scan::SegmentOpener& segments, std::span<const metadata::ViewPart> parts,
                    TimeRange range, const std::function<Result<>(const Rows&)>& take) {
  for (const metadata::ViewPart& part : std::views::reverse(parts)) {
    if (!range.overlaps(part.first_bucket_ns, part.last_bucket_ns)) continue;
    const auto reader = TRY(open_part(segments, part));
    const auto& groups = reader->footer().row_groups;
    for (std::size_t i = 0; i < groups.size(); ++i) {
      if (!range.overlaps(groups[i].time_min_ns, groups[i].time_max_ns)) continue;
      const Result<Rows> rows = reader->read(i, reader->field_names(i));
      if (!rows) return part_failure(segments, rows.error(), part.object_key);
      TRY(take(rows_in(*rows, range)));
    }
  }
  return {};
}

Result<std::string> encode_part(const Rows& rows) {
  segment::StringSink sink;
  segment::WriterOptions options;
  options.index = "_views";
  options.feature_level = base::kFloorFeatureLevel;  // Parts are read whole.
  options.row_group_rows = kViewRowGroupRows;
  options.row_group_bytes = kViewRowGroupBytes;
  segment::SegmentWriter writer(sink, options);
  if (rows.rows() > 0) TRY(writer.add(rows));
  TRY(writer.finish({}));
  return sink.take();
}

Result<Rows> PartEditor::read(TimeRange range) const {
  std::vector<Rows> batches;
  base::MemoryReservation memory(grouping.memory);
  std::size_t bytes = 0;
  const auto take = [&](const Rows& rows) -> Result<> {
    bytes += batches.emplace_back(without_dictionaries(rows)).memory_bytes();
    if (!memory.resize(2 * bytes)) return query::out_of_memory(grouping.memory, "the view");
    return {};
  };
  TRY(read_parts(segments, parts, range, take));
  return interleave(std::move(batches));
}

Result<> PartEditor::add(const Rows& rows, std::optional<TimeRange> cleared) {
  metadata::ViewParts result;
  if (parts.empty()) TRY(write(without_dictionaries(rows), true, result));
  const auto is_kept = [&](std::int64_t ns) { return !cleared || !cleared->has(ns); };
  for (std::size_t i = 0; i < parts.size(); ++i) {
    const metadata::ViewPart& part = parts[i];
    const bool is_newest = i + 1 == parts.size();
    // A part also takes the buckets of the gap after it.
    const Rows added = rows_in(rows, {i == 0 ? INT64_MIN : part.first_bucket_ns,
                                      is_newest ? INT64_MAX : parts[i + 1].first_bucket_ns});
    if (added.rows() == 0 &&
        (!cleared || !cleared->overlaps(part.first_bucket_ns, part.last_bucket_ns))) {
      result.push_back(part);
      continue;
    }
    Rows stored;
    if (is_kept(part.first_bucket_ns) || is_kept(part.last_bucket_ns))
      stored = filter_buckets(TRY(read(range_of_parts(part, part))), is_kept);
    const Rows merged = TRY(merge_rows(grouping, stored, added));
    TRY(write(without_dictionaries(merged), is_newest, result));
  }
  parts = std::move(result);
  return {};
}

Result<bool> PartEditor::compact() {
  for (auto older = parts.begin(); parts.end() - older > 2; ++older) {
    const metadata::ViewPart& newer = older[1];
    if (older->decoded_bytes > 2 * newer.decoded_bytes ||
        older->decoded_bytes + newer.decoded_bytes > sizes.bytes_max)
      continue;
    const Rows rows = TRY(read(range_of_parts(*older, newer)));
    *older = TRY(upload(rows));
    parts.erase(older + 1);
    return true;
  }
  return false;
}

Result<> PartEditor::write(const Rows& rows, bool is_newest, metadata::ViewParts& out) {
  const auto times = bucket_times(rows);
  if (times.empty()) return {};
  if (times.front() == times.back() ||
      rows.memory_bytes() <= (is_newest ? sizes.newest_bytes_max : sizes.bytes_max)) {
    out.push_back(TRY(upload(rows)));
    return {};
  }
  const std::int64_t split_ns =
      is_newest ? times.front() : std::max(times[times.size() / 2], times.back() + 1);
  TRY(write(rows_in(rows, {.to_ns = split_ns}), false, out));
  return write(rows_in(rows, {.from_ns = split_ns}), false, out);
}

Result<metadata::ViewPart> PartEditor::upload(const Rows& rows) {
  const std::string bytes = TRY(encode_part(rows));
  metadata::ViewPart part{.object_key = new_key(),
                          .size_bytes = bytes.size(),
                          .crc32c = base::crc32c(bytes),
                          .rows = rows.rows(),
                          .decoded_bytes = rows.memory_bytes(),
                          .events = total_events(rows),
                          .overflow_events = total_events(overflow_rows(rows)),
                          .first_bucket_ns = bucket_times(rows).back(),
                          .last_bucket_ns = bucket_times(rows).front()};
  TRY(objects.put(part.object_key, bytes));
  return part;
}

}  // namespace lynxdb::views
