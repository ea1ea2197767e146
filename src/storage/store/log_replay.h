// What the log says of the partitions, read at the start.
#pragma once

#include <set>
#include <vector>

#include "consensus/metadata/state.h"
#include "platform/base/result.h"
#include "storage/store/dedup_snapshot.h"
#include "storage/store/log_entry.h"
#include "storage/store/tail.h"
#include "storage/store/wal/wal_record.h"

namespace lynxdb::storage {

// A batch from the leader, whose events stay encoded in `record`. Errors: kCorruption.
Result<PlacedBatch> placed_batch(const WalBatch& batch, const replication::Payload& record);

// Where events go of which memory would hold more.
struct ReplayRoom {
  Parking& parking;
  std::size_t memory_bytes_max = 0;

  Result<> make(PartitionLogs& logs) const;
};

// Of a store that is alone: its partitions are those of the metadata, and only batches are in its
// log. Batches below a partition's staged offset only count for dedup.
class AloneReplay {
 public:
  AloneReplay(PartitionLogs& partitions, ReplayRoom room) : partitions_(partitions), room_(room) {}

  // Errors: kCorruption.
  Result<> visit(const WalRecord& record);
  std::uint64_t events() const { return events_; }
  // The last error was that events before a batch are missing.
  bool has_gap() const { return has_gap_; }

 private:
  Result<> visit_batch(const WalBatch& batch);

  PartitionLogs& partitions_;
  const ReplayRoom room_;
  std::uint64_t events_ = 0;
  bool has_gap_ = false;
};

// Of a node of a cluster: its partitions are those of the log. A log that was trimmed may begin
// with batches that a later record takes away, so where it starts is known for certain only at the
// end.
class ReplicatedReplay {
 public:
  // The snapshots say where the logs start at the latest. What is flushed need not be in memory.
  ReplicatedReplay(const DedupOptions& dedup, DedupSnapshots snapshots, metadata::StatePtr state,
                   ReplayRoom room);

  // Errors: kCorruption.
  Result<> visit(const WalRecord& record);
  // What was read so far is older than the snapshots, and not whole.
  void begin_anew();
  // Replicas that lack their beginning and that the last trim did not know. They had been removed,
  // and the record of that is lost.
  std::vector<PartitionId> lost_removals() const;
  // Errors: kCorruption, something is missing in front.
  Result<PartitionLogs> finish();
  std::uint64_t events() const { return events_; }

 private:
  // Null: it says nothing of this copy.
  const DedupSnapshot* snapshot(PartitionId partition) const;
  static void join_epochs(const DedupSnapshot& snapshot, PartitionLog& log);
  Result<PartitionLog*> find(PartitionId partition);
  Result<PartitionLog> begin(PartitionId partition) const;
  Offset flushed_offset(PartitionId partition) const;
  // The log of the partition ends at `offset`, if that is not known from before.
  Result<PartitionLog*> ending_at(PartitionId partition, Offset offset);
  static Result<> check_epoch(const PartitionLog& log, LeaderEpoch epoch, Offset start);
  Result<> take(const WalBatch& batch);
  Result<> take(const WalEpochBegan& began);
  Result<> take(const WalTruncated& cut);
  Result<> take(const WalReset& reset);
  Result<> take(const WalRemoved& removed);

  const DedupOptions dedup_;
  const DedupSnapshots snapshots_;
  const metadata::StatePtr state_;
  const ReplayRoom room_;
  PartitionLogs logs_;
  std::set<PartitionId> known_;    // Of these a record was read.
  std::set<PartitionId> reset_;    // These started anew.
  std::set<PartitionId> removed_;  // What the snapshot says of these is of a former copy.
  std::uint64_t events_ = 0;
};

}  // namespace lynxdb::storage
