// What is read and flushed of the partitions' newest events.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "platform/base/check.h"
#include "storage/store/tail.h"

namespace lynxdb::storage {

void Tail::add_staged(const metadata::State& state, std::vector<StagedSegmentPtr>& out) const {
  if (replicated_) return;  // Their events are in memory.
  for (const StagedFlushPtr& flush : staged_) {
    if (flush->is_committed_in(state)) continue;
    out.insert(out.end(), flush->segments().begin(), flush->segments().end());
  }
}

ReadView Tail::read_view(const RetentionBorder& border, Pins& pins) {
  decode_led();
  std::vector<StagedSegmentPtr> staged;
  std::vector<TailBatchPtr> batches;
  // Pinned before it is read: what the state below names cannot have been deleted in between. It
  // may be a later version than the pinned one, never an earlier.
  auto pin = pins.pin(metadata_.state()->version);
  const base::MutexLock lock(mutex_);
  // Whoever commits a flush takes it out of `staged_` under this lock, after the state was
  // published: staged flushes and memtables hold at least what is above the flushed offsets of the
  // state that is seen here.
  metadata::StatePtr state = metadata_.state();
  add_staged(*state, staged);
  for (const auto& [id, log] : partitions_) {
    if (!log.leader_epoch() || log.has_queued_cut()) continue;
    const auto row = state->partitions.find(id);
    if (row == state->partitions.end()) continue;
    const Offset flushed = row->second.flushed_offset;
    LYNXDB_CHECK(log.flushed_offset() <= flushed);
    LYNXDB_CHECK(replicated_ || flushed <= log.staged_offset());
    log.memtable().collect(std::max(flushed, log.staged_offset()), log.high_watermark(), batches);
  }
  return {std::move(state), std::move(staged), std::move(batches), border, std::move(pin)};
}

Result<TailSlice> Tail::read_tail(PartitionId partition, Offset flushed, Offset wanted_from) {
  decode_if_led(partition);
  const base::MutexLock lock(mutex_);
  const PartitionLog* log = find(partition);
  if (log == nullptr || !log->leader_epoch() || log->has_queued_cut() ||
      flushed > log->flushed_offset() || flushed < log->staged_offset()) {
    return Error{ErrorCode::kConflict,
                 fmt::format("events of partition {} from {} on are not in this node's memory",
                             partition.value(), flushed)};
  }
  TailSlice slice;
  slice.offsets = {flushed, std::max(flushed, log->high_watermark())};
  log->memtable().collect(std::max(flushed, wanted_from), log->high_watermark(), slice.batches);
  return slice;
}

Result<EventsPtr> TailBatch::read() const {
  if (events != nullptr) return events;
  EventsPtr all = TRY(parked->read());
  if (rows == all->rows()) return all;
  return std::make_shared<const event::EventBatch>(all->slice(parked_begin, rows));
}

std::vector<IndexRun> index_runs(const TailBatch& batch) {
  if (batch.events != nullptr) {
    // Asked of all events in memory again and again; nearly all batches are of one index.
    const event::ColumnPtr* column = batch.events->find(event::kIndex);
    const bool is_one = column != nullptr && (*column)->kind() == event::Kind::kDictionary &&
                        (*column)->dictionary()->size() == 1 && !(*column)->has_nulls();
    if (!is_one) return index_runs(*batch.events);
    return {{std::string((*column)->view(0).as_string()), batch.rows, batch.time_min_ns,
             batch.time_max_ns}};
  }
  std::vector<IndexRun> runs;
  std::size_t begin = 0;  // Of the run, within what is parked.
  for (const IndexRun& run : batch.parked->indexes()) {
    const std::size_t first = std::max(begin, batch.parked_begin);
    begin += run.rows;
    const std::size_t last = std::min(begin, batch.parked_begin + batch.rows);
    if (first >= last) continue;
    runs.push_back(run);  // The times of a part are within those of all.
    runs.back().rows = last - first;
  }
  return runs;
}

void add_indexes(const TailBatch& batch, std::set<std::string>& names) {
  if (batch.events == nullptr) {
    for (const IndexRun& run : index_runs(batch)) names.insert(run.index);
    return;
  }
  const event::ColumnPtr* column = batch.events->find(event::kIndex);
  if (column == nullptr) {
    names.insert("main");
    return;
  }
  if ((*column)->kind() == event::Kind::kDictionary && !(*column)->has_nulls()) {
    for (const std::string_view name : (*column)->dictionary()->string_values())
      names.emplace(name);
    return;
  }
  for (std::size_t row = 0; row < (*column)->size(); ++row) {
    const event::ValueView value = (*column)->view(row);
    names.emplace(value.type() == event::Type::kString ? value.as_string() : "main");
  }
}

// --- Flushing ------------------------------------------------------------------------------------

std::map<PartitionId, Flushable> Tail::flushable() const {
  std::map<PartitionId, Flushable> flushable;
  const base::MutexLock lock(mutex_);
  for (const auto& [id, log] : partitions_) {
    const OffsetRange offsets{log.staged_offset(), log.high_watermark()};
    if (offsets.size() > 0 && log.leader_epoch()) flushable[id] = {*log.leader_epoch(), offsets};
  }
  return flushable;
}

// The part of each partition that a flush takes when all of them hold `bytes` and it may take
// `bytes_max`: the same of each, so that none is kept waiting.
std::size_t Tail::flush_share(const PartitionLog& log, std::size_t bytes, std::size_t bytes_max) {
  const double part = static_cast<double>(bytes_max) / static_cast<double>(bytes);
  return static_cast<std::size_t>(static_cast<double>(log.memtable().event_bytes()) * part);
}

std::vector<FrozenPartition> Tail::freeze(const std::map<PartitionId, Flushable>& flushable,
                                          std::size_t bytes_max) {
  decode_led();
  std::vector<FrozenPartition> frozen;
  const base::MutexLock lock(mutex_);
  std::size_t bytes = 0;
  for (const auto& [id, what] : flushable)
    if (const PartitionLog* log = find(id)) bytes += log->memtable().event_bytes();
  for (auto [id, what] : flushable) {
    PartitionLog* log = find(id);
    if (log == nullptr || log->has_queued_cut() || log->leader_epoch() != what.leader_epoch)
      continue;
    // Anything else is not of now: it was flushed meanwhile, or the metadata is not applied here.
    if (what.offsets.begin != log->staged_offset() || what.offsets.end > log->high_watermark())
      continue;
    if (bytes > bytes_max) {
      const Offset end = log->memtable().end_of_first(flush_share(*log, bytes, bytes_max));
      what.offsets.end = std::min(what.offsets.end, end);
    }
    if (what.offsets.end <= what.offsets.begin) continue;
    FrozenPartition partition{id, what.leader_epoch, what.offsets, {}};
    log->memtable().seal();
    log->memtable().collect(what.offsets.begin, what.offsets.end, partition.batches);
    frozen.push_back(std::move(partition));
  }
  return frozen;
}

void Tail::stage(StagedFlushPtr flush) {
  const base::MutexLock lock(mutex_);
  for (const auto& advance : flush->command().partitions) {
    if (replicated_) break;
    PartitionLog& partition = log(advance.partition);
    LYNXDB_CHECK(partition.staged_offset() == advance.expected_offset);
    partition.staged(advance.flushed_offset);
  }
  staged_.push_back(std::move(flush));
}

void Tail::drop_staged() {
  const base::MutexLock lock(mutex_);
  LYNXDB_CHECK(replicated_ && !staged_.empty());
  staged_.pop_front();
}

std::vector<StagedFlushPtr> Tail::staged() const {
  const base::MutexLock lock(mutex_);
  return {staged_.begin(), staged_.end()};
}

void Tail::flushed(const metadata::StatePtr& state) {
  const base::MutexLock lock(mutex_);
  // A flush that is replicated ends with the outcome of its proposal.
  while (!replicated_ && !staged_.empty() && staged_.front()->is_committed_in(*state))
    staged_.pop_front();
  if (state_ == nullptr || state->version > state_->version) state_ = state;
  for (auto& [id, log] : partitions_) {
    const auto row = state->partitions.find(id);
    if (row == state->partitions.end()) continue;
    if (row->second.flushed_offset > log.flushed_offset()) last_freed_ = clock_.monotonic();
    log.flushed(row->second.flushed_offset, replicated_);
  }
}

// --- Trimming ------------------------------------------------------------------------------------

// One partition at a time: there may be millions of ids, and appends wait for the lock.
DedupSnapshots Tail::snapshots(const OffsetEnds& starts) const {
  DedupSnapshots snapshots;
  for (const auto& [id, end] : log_ends()) {
    const base::MutexLock lock(mutex_);
    const auto found = partitions_.find(id);
    if (found == partitions_.end()) continue;
    const PartitionLog& log = found->second;
    DedupSnapshot& snapshot = snapshots[id];
    const auto start = starts.find(id);
    const Offset log_start =
        start == starts.end() ? log.log_start() : std::max(start->second, log.log_start());
    snapshot.log_start = log_start;
    snapshot.epochs = log.epochs().below(log_start);
    // The log itself has the ids above, as long as it has their events: a power loss may take both,
    // and must not leave the ids.
    log.windows().encode_batches_below(log_start, snapshot.batches);
    log.windows().events.encode_below(log_start, snapshot.events);
  }
  return snapshots;
}

void Tail::trimmed(PartitionId partition, Offset start) {
  const base::MutexLock lock(mutex_);
  if (PartitionLog* log = find(partition)) log->trimmed(start);
}

std::string Tail::dedup_below(PartitionId partition, Offset start) const {
  const base::MutexLock lock(mutex_);
  const auto log = partitions_.find(partition);
  return log == partitions_.end() ? std::string() : encode_below(log->second.windows(), start);
}

}  // namespace lynxdb::storage
