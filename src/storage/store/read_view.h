// One consistent picture of everything stored: what a query reads, and keeps reading while flushes
// and compactions go on. Every committed event is in it exactly once:
//
//   in a segment of state().segments    when its offset is below its partition's flushed_offset F
//   in a segment of staged()            when it is in [F, S), S what is staged (uploads that wait)
//   in a batch of tail()                when it is in [S, H), H the high watermark at the read
//
// except for what retention has expired (visible_from_ns), the segments of dropped indexes, and the
// rows of pending deletes, which readers leave out (scan/deleted_rows.h).
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "consensus/metadata/deletes.h"
#include "consensus/metadata/state.h"
#include "data/event/event_batch.h"
#include "platform/retention/index_pattern.h"
#include "storage/store/parking.h"
#include "storage/store/staged_segment.h"

namespace lynxdb::retention {
struct Rules;
}  // namespace lynxdb::retention

namespace lynxdb::storage {

using metadata::LeaderEpoch;
using metadata::Offset;
using metadata::OffsetRange;
using metadata::PartitionId;
using metadata::SegmentEntry;
using metadata::SegmentId;

// Consecutive events of one partition that are not flushed yet: row i has offset base_offset + i.
// Immutable and shared; rows are in the order of arrival, not of time.
struct TailBatch {
  PartitionId partition;
  Offset base_offset = 0;
  std::size_t rows = 0;
  // Of its rows, both included.
  std::int64_t time_min_ns = 0;
  std::int64_t time_max_ns = 0;
  EventsPtr events;  // Null while they are parked.
  // Where they are parked, from this row on.
  ParkedPtr parked{};
  std::size_t parked_begin = 0;

  Offset end_offset() const { return base_offset + rows; }
  // From memory, or from the file. Errors: kIo, kCorruption.
  Result<EventsPtr> read() const;
};

using TailBatchPtr = std::shared_ptr<const TailBatch>;

// How its rows follow each other by index.
std::vector<IndexRun> index_runs(const TailBatch& batch);
// Adds the names of the indexes that its rows are in.
void add_indexes(const TailBatch& batch, std::set<std::string>& names);

// Before this time an index's events have expired. Segments that straddle it still hold some:
// readers leave these out.
struct RetentionBorder {
  std::int64_t all_ns;
  retention::ByIndex<std::int64_t> by_index;
  // Of pending deletes. They are here because the border goes wherever a part of a view does.
  std::vector<metadata::DeleteFilter> deletes{};

  std::int64_t visible_from_ns(std::string_view index) const {
    return retention::best_match(by_index, index, all_ns);
  }
};

RetentionBorder border_at(const retention::Rules& rules, std::int64_t now_ns);

// Cheap to copy; copies share the pin. While one lives, no segment of it is deleted and no batch of
// its tail is freed, so do not keep it longer than the query. Thread-safe to read.
class ReadView {
 public:
  ReadView(metadata::StatePtr state, std::vector<StagedSegmentPtr> staged,
           std::vector<TailBatchPtr> tail, RetentionBorder border, std::shared_ptr<const void> pin)
      : state_(std::move(state)),
        unrestricted_(state_),
        staged_(std::make_shared<const std::vector<StagedSegmentPtr>>(std::move(staged))),
        tail_(std::make_shared<const std::vector<TailBatchPtr>>(std::move(tail))),
        border_(std::move(border)),
        pin_(std::move(pin)) {}

  const metadata::State& state() const { return *state_; }
  // Oldest flush first.
  std::span<const StagedSegmentPtr> staged() const { return *staged_; }
  // By partition, then offset; without gaps within a partition.
  std::span<const TailBatchPtr> tail() const { return *tail_; }
  std::int64_t visible_from_ns(std::string_view index) const {
    return border_.visible_from_ns(index);
  }
  const RetentionBorder& border() const { return border_; }
  // `visible`: the same version of the state, with fewer segments.
  void restrict_to(metadata::StatePtr visible) { state_ = std::move(visible); }
  void hide(std::vector<metadata::DeleteFilter> deletes) { border_.deletes = std::move(deletes); }
  // Replaces the times before which events are hidden, and keeps the deletes.
  void expire_at(const RetentionBorder& border) {
    border_.all_ns = border.all_ns;
    border_.by_index = border.by_index;
  }
  // Undoes restrict_to().
  void show_dropped() { state_ = unrestricted_; }

 private:
  metadata::StatePtr state_;
  metadata::StatePtr unrestricted_;
  std::shared_ptr<const std::vector<StagedSegmentPtr>> staged_;
  std::shared_ptr<const std::vector<TailBatchPtr>> tail_;
  RetentionBorder border_;
  std::shared_ptr<const void> pin_;
};

}  // namespace lynxdb::storage
