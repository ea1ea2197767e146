// Rewrites one segment without some of its rows, as a merge with a single input.
#include <algorithm>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "consensus/metadata/arrival.h"
#include "data/event/line_fields.h"
#include "platform/base/parallel.h"
#include "platform/base/stop_scope.h"
#include "storage/segment/attached_index.h"
#include "storage/segment/log_positions.h"
#include "storage/store/compaction/garbage.h"
#include "storage/store/compaction/merge_read_cache.h"
#include "storage/store/compaction/rate_limit.h"
#include "storage/store/compaction/segment_merge.h"
#include "storage/store/erasure/erasure.h"
#include "storage/store/manifest/manifest_mirror.h"
#include "storage/store/object_source.h"
#include "storage/store/segment_builder.h"
#include "storage/store/time_bucket.h"

namespace lynxdb::storage {
namespace {

using SegmentParts = std::vector<metadata::SegmentPart>;

segment::RowIds rows_other_than(const segment::RowIds& erased, std::uint64_t rows) {
  segment::RowIds kept;
  kept.reserve(rows - erased.size());
  auto next = erased.begin();
  for (std::uint32_t row = 0; row < rows; ++row) {
    if (next != erased.end() && *next == row)
      ++next;
    else
      kept.push_back(row);
  }
  return kept;
}

// What remains of a segment. The writer needs these totals before the first row.
struct SegmentRemainder {
  std::vector<bool> has_matches;  // By row group.
  std::uint64_t rows = 0;
  std::uint64_t raw_bytes = 0;
  std::map<std::int64_t, std::uint64_t> by_partition;  // Without rows that have no log position.

  Result<> add(const segment::SegmentReader& reader, std::size_t row_group,
               const segment::RowIds& erased) {
    has_matches.push_back(!erased.empty());
    const segment::RowIds kept =
        rows_other_than(erased, reader.footer().row_groups[row_group].rows);
    rows += kept.size();
    const std::vector<std::string> partition{std::string(segment::kLogPartition)};
    const event::EventBatch positions = TRY(reader.read(row_group, partition));
    for (const event::Field& field : positions.fields())
      for (const std::uint32_t row : kept)
        if (const auto value = field.column->view(row); value.type() == event::Type::kInt)
          ++by_partition[value.as_int()];
    if (erased.empty()) return {};
    const std::vector<std::string> raw{std::string(event::kRaw)};
    const event::EventBatch texts = TRY(reader.read_rows(row_group, raw, erased));
    for (const event::Field& field : texts.fields())
      for (std::size_t row = 0; row < texts.rows(); ++row)
        if (const auto text = field.column->view(row); text.type() == event::Type::kString)
          raw_bytes -= std::min<std::uint64_t>(raw_bytes, text.as_string().size());
    return {};
  }

  // Rows without a log position count towards any partition that had them to spare.
  SegmentParts parts(const segment::Footer& footer) const {
    SegmentParts all;
    std::uint64_t unplaced = rows;
    for (const auto& [partition, count] : by_partition) unplaced -= count;
    for (const segment::OffsetRange& source : footer.sources) {
      const auto found = by_partition.find(source.partition);
      const std::uint64_t placed =
          found == by_partition.end() ? 0 : std::min(found->second, source.rows);
      const std::uint64_t extra = std::min(unplaced, source.rows - placed);
      unplaced -= extra;
      if (placed + extra > 0)
        all.push_back(
            {metadata::PartitionId(source.partition), {source.begin, source.end}, placed + extra});
    }
    return all;
  }
};

// The entry of a summarized segment lists fewer rows than its footer.
SegmentParts remaining_entry_parts(SegmentParts listed, const segment::Footer& before,
                                   const SegmentParts& after) {
  std::map<std::uint32_t, std::uint64_t> erased;
  for (const segment::OffsetRange& source : before.sources) erased[source.partition] += source.rows;
  for (const metadata::SegmentPart& part : after) erased[part.partition.value()] -= part.rows;
  for (metadata::SegmentPart& part : listed)
    part.rows -= std::min(part.rows, erased[part.partition.value()]);
  std::erase_if(listed, [](const metadata::SegmentPart& part) { return part.rows == 0; });
  return listed;
}

class ErasingSink final : public MergeSink {
 public:
  struct Input {
    const metadata::SegmentEntry& entry;
    const SegmentReaderPtr& reader;
    const MatchRows& match;
    const SegmentRemainder& remainder;
    const Erasure::EditRows* edit = nullptr;
  };
  ErasingSink(const Input& input, SegmentBuilder& builder, RateLimit& rate)
      : input_(input), builder_(builder), rate_(rate) {}

  Result<std::optional<segment::RowIds>> kept_rows(std::size_t /*input*/,
                                                   std::size_t row_group) override {
    if (!input_.remainder.has_matches[row_group]) return std::optional<segment::RowIds>();
    return std::optional(
        rows_other_than(TRY(input_.match.rows(input_.reader, row_group)), rows_of(row_group)));
  }
  Result<> add(const event::EventBatch& batch) override {
    TRY(pace(batch.rows()));
    // Not even the name of a field may remain of the erased rows. The writer compares lines and
    // fields again, because an edit may change them.
    std::vector<event::Field> fields;
    for (const event::Field& field : batch.fields())
      if (field.column->null_count() < batch.rows() && field.name != event::kLineFields)
        fields.push_back(field);
    event::EventBatch kept(batch.rows());
    kept.replace_fields(std::move(fields));
    return builder_.add(input_.edit == nullptr ? kept : (*input_.edit)(kept));
  }
  Result<> cut() override { return builder_.cut(); }
  Result<> begin_stripe() override { return builder_.writer().begin_stripe(); }
  Result<> end_stripe() override { return builder_.writer().end_stripe(); }
  Result<> copy(std::size_t /*input*/, std::size_t row_group,
                const event::Column* tie_breaks) override {
    TRY(pace(rows_of(row_group)));
    return builder_.writer().copy_row_group(input_.reader, row_group, tie_breaks);
  }

 private:
  std::uint64_t rows_of(std::size_t row_group) const {
    return input_.reader->footer().row_groups[row_group].rows;
  }
  Result<> pace(std::uint64_t rows) {
    if (!base::must_stop() && rate_.wait(input_.entry.size_bytes * rows / input_.entry.rows))
      return {};
    return Error{ErrorCode::kCancelled, "the store is stopping"};
  }

  const Input input_;
  SegmentBuilder& builder_;
  RateLimit& rate_;
};

Result<UploadedSegment> upload_remainder(const Erasure::Parts& parts,
                                         const ErasingSink::Input& input) {
  const segment::Footer& footer = input.reader->footer();
  const FlushOptions& flush = parts.context.options.flush;
  const auto builder = TRY(SegmentBuilder::create(
      parts.context,
      {.index = input.entry.index,
       .bucket = bucket_name(bucket_of(input.entry.time_min_ns, flush.bucket), flush.bucket),
       .level = input.entry.level,
       .parts = input.remainder.parts(footer),
       .raw_bytes = input.remainder.raw_bytes,
       .records_attached = segment::records_attached_fields(footer),
       .arrival = metadata::arrival_in_key(input.entry)}));
  ErasingSink sink(input, *builder, parts.rate);
  TRY(merge_segments(
      {&input.reader, 1}, flush.row_group_rows, sink,
      merge_grouping(parts.context.options, *parts.metadata.state(), input.entry.index)));
  // A stop can leave columns empty without an error.
  if (base::must_stop()) return Error{ErrorCode::kCancelled, "the store is stopping"};
  UploadedSegment uploaded = TRY(builder->upload());
  if (uploaded.entry.rows != input.remainder.rows)
    return Error{ErrorCode::kCorruption, "the rewritten segment has the wrong number of events"};
  return uploaded;
}

Result<SegmentRemainder> find_remainder(PlannedSource& bytes, const SegmentReaderPtr& reader,
                                        const MatchRows& match) {
  const segment::Footer& footer = reader->footer();
  std::vector<bool> is_candidate(footer.row_groups.size());
  for (const std::size_t group : TRY(match.candidates(*reader->head()))) is_candidate[group] = true;
  const std::vector<std::string> partition{std::string(segment::kLogPartition)};
  ReadPlan plan;
  for (std::size_t group = 0; group < is_candidate.size(); ++group)
    plan.push_back(is_candidate[group] ? stored_ranges(footer.row_groups[group])
                                       : reader->ranges(group, partition));
  bytes.expect({std::move(plan)});
  SegmentRemainder remainder;
  remainder.raw_bytes = footer.raw_bytes;
  for (std::size_t group = 0; group < is_candidate.size(); ++group) {
    segment::RowIds erased;
    if (is_candidate[group]) erased = TRY(match.rows(reader, group));
    TRY(remainder.add(*reader, group, erased));
  }
  return remainder;
}

Result<bool> rewrite_without_matches(const Erasure::Parts& parts,
                                     const metadata::SegmentEntry& entry, const MatchRows& match,
                                     const Erasure::Progress& progress) {
  const MergeReadCache cache(parts.context.options.buffer_bytes);
  const auto bytes = cache.wrap(object_source(parts.context.objects, entry), cache.window_bytes());
  const SegmentReaderPtr reader = TRY(segment::SegmentReader::open(bytes));
  const SegmentRemainder remainder = TRY(find_remainder(*bytes, reader, match));
  if (remainder.rows == reader->footer().rows) return false;
  bytes->expect(merge_read_plans(reader->footer()));

  metadata::EraseRows command{.segment = entry.id,
                              .object_key = entry.object_key,
                              .changes = {progress(entry.rows - remainder.rows)}};
  UploadedSegment uploaded;
  if (remainder.rows > 0) {
    uploaded = TRY(upload_remainder(parts, {entry, reader, match, remainder}));
    // It may have been summarized meanwhile.
    const metadata::StatePtr state = parts.metadata.state();
    const auto now = state->segments.find(entry.id);
    command.rest = uploaded.entry;
    command.rest->parts =
        remaining_entry_parts(now == state->segments.end() ? entry.parts : now->second->parts,
                              reader->footer(), uploaded.entry.parts);
  }
  if (base::must_stop()) return Error{ErrorCode::kCancelled, "the store is stopping"};
  const metadata::StatePtr after = TRY(parts.metadata.propose(command));
  parts.garbage.add(after->version, {entry.object_key});
  return true;
}

Result<> rewrite_edited(const Erasure::Parts& parts, const metadata::SegmentEntry& entry,
                        const Erasure::EditRows& edit) {
  MatchRows none;
  none.candidates = [](const segment::SegmentHead&) { return std::vector<std::size_t>(); };
  none.rows = [](const SegmentReaderPtr&, std::size_t) { return segment::RowIds(); };
  const MergeReadCache cache(parts.context.options.buffer_bytes);
  const auto bytes = cache.wrap(object_source(parts.context.objects, entry), cache.window_bytes());
  const SegmentReaderPtr reader = TRY(segment::SegmentReader::open(bytes));
  SegmentRemainder remainder = TRY(find_remainder(*bytes, reader, none));
  remainder.has_matches.flip();  // So that no row group is copied as it is.
  bytes->expect(merge_read_plans(reader->footer()));
  UploadedSegment uploaded = TRY(upload_remainder(parts, {entry, reader, none, remainder, &edit}));
  // It may have been summarized meanwhile.
  const metadata::StatePtr state = parts.metadata.state();
  const auto now = state->segments.find(entry.id);
  if (now == state->segments.end() || now->second->object_key != entry.object_key)
    return Error{ErrorCode::kConflict, "the segment is gone"};
  uploaded.entry.parts = now->second->parts;
  metadata::ReplaceSegments command;
  command.removed.push_back(entry.id);
  command.added.push_back(uploaded.entry);
  const metadata::StatePtr after = TRY(parts.metadata.propose(command));
  parts.garbage.add(after->version, {entry.object_key});
  return {};
}

}  // namespace

Result<std::vector<bool>> Erasure::find_affected(std::span<const metadata::SegmentPtr> segments,
                                                 const MatchRows& match) const {
  if (auto fenced = parts_.lease.takeover()) return *std::move(fenced);
  TRY(parts_.manifest.ready());
  std::vector<std::uint8_t> is_affected(segments.size());  // Bits cannot be set concurrently.
  const auto search = [&](std::size_t i) {
    const Result<bool> found = find_matching_rows(object_source(objects(), *segments[i]), match);
    is_affected[i] = !found || *found ? 1 : 0;
    return Result<>();
  };
  TRY(base::run_in_parallel(segments.size(), kSegmentSearchesMax, search));
  return std::vector<bool>(is_affected.begin(), is_affected.end());
}

Result<bool> Erasure::rewrite(const metadata::SegmentEntry& segment, const MatchRows& match,
                              const Progress& progress) const {
  if (auto fenced = parts_.lease.takeover()) return *std::move(fenced);
  TRY(parts_.manifest.ready());
  // These keep the old object from being collected, as garbage or as an orphan.
  const auto pin = parts_.pins.pin(parts_.metadata.state()->version);
  const auto guard = parts_.context.uploads.begin(segment.object_key);
  Result<bool> done = rewrite_without_matches(parts_, segment, match, progress);
  if (done) return done;
  if (!parts_.metadata.state()->segments.contains(segment.id))
    return Error{ErrorCode::kConflict, "the segment is gone"};
  return segment_error(std::move(done).error(), segment.object_key);
}

Result<> Erasure::edit(const metadata::SegmentEntry& segment, const EditRows& edit) const {
  const auto pin = parts_.pins.pin(parts_.metadata.state()->version);
  const auto guard = parts_.context.uploads.begin(segment.object_key);
  Result<> done = rewrite_edited(parts_, segment, edit);
  if (done) return done;
  if (!parts_.metadata.state()->segments.contains(segment.id))
    return Error{ErrorCode::kConflict, "the segment is gone"};
  // A refusal for another reason, such as a dropped index, must be reported.
  if (done.error().code == ErrorCode::kConflict) done.error().code = ErrorCode::kUnavailable;
  return segment_error(std::move(done).error(), segment.object_key);
}

}  // namespace lynxdb::storage
