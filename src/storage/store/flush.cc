#include "storage/store/flush.h"

#include <algorithm>
#include <limits>
#include <map>
#include <utility>

#include "data/event/attached_fields.h"
#include "platform/base/machine_limits.h"
#include "platform/base/rare_path.h"
#include "storage/segment/log_positions.h"
#include "storage/store/disk_guard.h"
#include "storage/store/grouping/streams.h"

namespace lynxdb::storage {
namespace {

// The parts of a segment that holds `rows`: of each partition, the range from its first row to its
// last.
std::vector<metadata::SegmentPart> parts_of(std::span<const TailBatchPtr> batches,
                                            std::span<const RowRef> rows) {
  std::map<PartitionId, metadata::SegmentPart> parts;
  for (const RowRef& row : rows) {
    const TailBatch& batch = *batches[row.batch];
    const Offset offset = batch.base_offset + row.row;
    const auto [part, is_new] = parts.try_emplace(batch.partition);
    OffsetRange& offsets = part->second.offsets;
    if (is_new) offsets = {offset, offset + 1};
    offsets = {std::min(offsets.begin, offset), std::max(offsets.end, offset + 1)};
    part->second.partition = batch.partition;
    ++part->second.rows;
  }
  std::vector<metadata::SegmentPart> list;
  for (const auto& [id, part] : parts) list.push_back(part);
  return list;
}

std::size_t count_quiet_indexes(const std::vector<FlushPart>& parts) {
  constexpr std::size_t kQuietRowsMax = 10'000;
  std::map<std::string_view, std::size_t> rows;
  for (const FlushPart& part : parts) rows[part.index] += part.rows.size();
  return static_cast<std::size_t>(
      std::ranges::count_if(rows, [](const auto& index) { return index.second < kQuietRowsMax; }));
}

// `events` are the first of `rows`.
void add_log_positions(std::span<const TailBatchPtr> batches, std::span<const RowRef> rows,
                       event::EventBatch& events) {
  std::vector<std::int64_t> partitions(events.rows());
  std::vector<std::int64_t> offsets(events.rows());
  for (std::size_t i = 0; i < events.rows(); ++i) {
    const TailBatch& batch = *batches[rows[i].batch];
    partitions[i] = batch.partition.value();
    offsets[i] = static_cast<std::int64_t>(batch.base_offset + rows[i].row);
  }
  events.set(segment::kLogPartition, event::Column::ints(std::move(partitions)));
  events.set(segment::kLogOffset, event::Column::ints(std::move(offsets)));
}

// Cuts the rows into stripes of equal size, and groups those where it pays.
Result<> write_stripes(std::span<const event::EventBatch* const> events,
                       std::span<const RowRef> rows, const Grouping& grouping,
                       std::size_t row_group_rows, segment::SegmentWriter& writer,
                       const std::function<Result<>(const StreamRows&)>& add,
                       const std::function<bool()>& stays_newest) {
  const std::size_t rows_max = kStripeRowGroups * row_group_rows;
  for (std::size_t left = (rows.size() + rows_max - 1) / rows_max; left > 0; --left) {
    const std::span<const RowRef> stripe = rows.first(rows.size() / left);
    rows = rows.subspan(stripe.size());
    auto streams = split_into_streams(events, stripe, grouping, row_group_rows);
    if (streams.empty()) {
      TRY(add({{stripe.begin(), stripe.end()}, {}}));
      continue;
    }
    if (writer.rows() == 0 && stays_newest())
      TRY(add(take_newest(events, stripe, row_group_rows, streams)));
    TRY(writer.begin_stripe());
    for (const StreamRows& stream : streams) {
      TRY(add(stream));
      TRY(writer.cut());
    }
    TRY(writer.end_stripe());
  }
  return {};
}

}  // namespace

Result<> Flusher::stage() {
  const base::MutexLock lock(mutex_);
  if (is_replicated() && !tail_.staged().empty()) return {};
  Result<bool> is_all = stage_some();
  while (is_all && !*is_all && !is_replicated()) is_all = stage_some();
  report(is_all ? Result<>() : Result<>(is_all.error()));
  if (is_all) return {};
  return std::move(is_all).error().in("flush");
}

Result<bool> Flusher::stage_some() {
  constexpr std::size_t kAll = std::numeric_limits<std::size_t>::max();
  const TailSize size = tail_.size();
  // What is parked has more than memory may take at once.
  std::size_t bytes_max = size.led_parked_bytes > 0 ? context_.options.flush.begin_bytes() : kAll;
  // On a nearly full disk, small flushes get through one after the other.
  constexpr std::uint64_t kSmallFlushBytes = std::uint64_t{1} << 20U;
  if (is_replicated())
    bytes_max =
        std::min(bytes_max, std::max(free_disk_bytes(context_.options.disk) / 2, kSmallFlushBytes));
  while (true) {
    const std::vector<FrozenPartition> frozen = tail_.freeze(replicator_.flushable(), bytes_max);
    if (frozen.empty()) return true;
    if (TRY(stage_frozen(frozen, bytes_max == 0))) return bytes_max == kAll;
    // Less at a time has fewer indexes and days.
    bytes_max = std::min<std::size_t>(bytes_max, size.led_bytes + size.led_parked_bytes) / 2;
  }
}

// In a command that names that many partitions, for each segment all of them.
std::size_t Flusher::segments_max(std::size_t partitions) const {
  constexpr std::size_t kSegmentBytes = 320;  // Of an entry without its parts, at most.
  constexpr std::size_t kPartBytes = 35;
  return metadata_.command_bytes_max() / (kSegmentBytes + (partitions * kPartBytes));
}

void Flusher::report(const Result<>& staged) {
  {
    const base::MutexLock lock(problem_mutex_);
    problem_.reset();
    if (!staged) problem_ = staged.error();
  }
  if (staged) return;
  base::reached<"flush: staging failed">();
  ++failures_;
  context_.options.log(Severity::kError, "flush: " + staged.error().message);
}

Result<bool> Flusher::stage_frozen(const std::vector<FrozenPartition>& frozen, bool is_least) {
  metadata::CommitFlush command;
  std::vector<TailBatchPtr> batches;
  for (const FrozenPartition& partition : frozen) {
    command.partitions.push_back({partition.partition, partition.leader_epoch,
                                  partition.offsets.begin, partition.offsets.end});
    for (const TailBatchPtr& batch : partition.batches) batches.push_back(TRY(in_memory(batch)));
  }
  std::vector<FlushPart> parts = split_by_index_and_time(batches, context_.options.flush.bucket);
  if (parts.size() > segments_max(frozen.size()) && !is_least) return false;
  quiet_indexes_ = count_quiet_indexes(parts);
  const std::uint64_t log_bytes = wal_.written_bytes();
  std::vector<StagedSegmentPtr> segments;
  auto written = build_all(batches, parts, segments);
  if (written) written = sync_log(log_bytes);
  for (const StagedSegmentPtr& segment : segments) command.segments.push_back(segment->entry());
  Result<std::string> manifest = std::string();
  if (written) manifest = keep(command);
  if (!written || !manifest) {
    for (const StagedSegmentPtr& segment : segments) segment->set_disposable();
    return written ? std::move(manifest).error() : std::move(written).error();
  }
  tail_.stage(std::make_shared<const StagedFlush>(std::move(command), std::move(segments),
                                                  *std::move(manifest),
                                                  context_.options.clock->monotonic()));
  return true;
}

Result<std::string> Flusher::keep(const metadata::CommitFlush& command) {
  if (is_replicated()) return std::string();  // The next process reads the log.
  const std::string path = staging_manifest_path(context_.options, next_number_);
  TRY(write_staging_manifest(context_.files, path, command));
  ++next_number_;
  return path;
}

// The log holds all that is staged, so it can replace a staged file that is lost or damaged. It
// also has the batch ids, without which a retry would store flushed events again.
// Mostly it was synced while the segments were written.
Result<> Flusher::sync_log(std::uint64_t written_bytes) {
  if (wal_.synced_bytes() >= written_bytes) return {};
  return wal_.sync_aside();
}

// Those that were built before an error are in `segments`.
Result<> Flusher::build_all(std::span<const TailBatchPtr> batches, std::span<FlushPart> parts,
                            std::vector<StagedSegmentPtr>& segments) {
  std::size_t rows = 0;
  for (const FlushPart& part : parts) rows += part.rows.size();
  std::size_t done = 0;
  const auto on_rows = [&](std::size_t of_part) { pace_.advance(done + of_part, rows); };
  for (FlushPart& part : parts) {
    sort_newest_first(batches, part.rows);
    segments.push_back(TRY(build(batches, part, on_rows)));
    done += part.rows.size();
    part.rows = {};
  }
  return {};
}

// One, which leaves the other cores to queries, until events come in faster than it writes them.
std::size_t Flusher::threads() const {
  constexpr std::size_t kThreadsMax = 4;
  const FlushOptions& options = context_.options.flush;
  const std::size_t spare_bytes = options.threshold_bytes - options.begin_bytes();
  const bool is_behind = tail_.size().bytes > options.begin_bytes() + spare_bytes / 4;
  return is_behind ? std::min(base::usable_cores(), kThreadsMax) : 1;
}

Result<StagedSegmentPtr> Flusher::build(std::span<const TailBatchPtr> batches,
                                        const FlushPart& part,
                                        const std::function<void(std::size_t)>& on_rows) {
  std::vector<const event::EventBatch*> events;
  for (const TailBatchPtr& batch : batches) events.push_back(batch->events.get());
  const metadata::StatePtr state = metadata_.state();
  const auto has_attached = [](const event::EventBatch* batch) {
    return batch->find(event::kAttachedNames) != nullptr;
  };
  const bool records_attached = std::ranges::all_of(events, has_attached);
  const auto builder =
      TRY(SegmentBuilder::create(context_, {.index = part.index,
                                            .bucket = part.bucket,
                                            .parts = parts_of(batches, part.rows),
                                            .rows_expected = part.rows.size(),
                                            .threads = [this] { return threads(); },
                                            .records_attached = records_attached}));
  std::size_t done = 0;
  const auto add = [&](const StreamRows& stream) -> Result<> {
    for (std::size_t begin = 0; begin < stream.rows.size();) {
      event::EventBatch rows = gather_stream(events, stream, begin);
      add_log_positions(batches, std::span(stream.rows).subspan(begin), rows);
      TRY(builder->add(rows));
      begin += rows.rows();
      done += rows.rows();
      if (done == part.rows.size()) TRY(builder->cut());
      on_rows(done);
    }
    return {};
  };
  // A mixed row group of the newest rows serves `head` only until newer events come, but every
  // search has to read it for good.
  const auto stays_newest = [&] {
    std::uint64_t flushed = 0;
    for (const event::EventBatch* batch : events) flushed += batch->rows();
    const TailSize size = tail_.size();
    return size.events <= flushed && size.bytes < context_.options.flush.begin_bytes();
  };
  TRY(write_stripes(events, part.rows, grouping_of(context_.options, *state, part.index),
                    context_.options.flush.row_group_rows, builder->writer(), add, stays_newest));
  return builder->stage();
}

}  // namespace lynxdb::storage
