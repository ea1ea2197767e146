// Reads the units of one wave, slice by slice.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "query/scan/best_rows.h"
#include "query/scan/finalists.h"
#include "query/scan/read_ahead.h"
#include "query/scan/segment_opener.h"
#include "query/scan/slice_batches.h"
#include "query/scan/waves.h"

namespace lynxdb::scan {

// What the waves of a scan share. It outlives them.
struct SharedScan {
  UnitScan scan;
  SegmentOpener& opener;
  FetchAccount account;
  bool keeps_order = false;
  bool marks_batches = false;               // With kFilteredField.
  const query::ScanLimit* limit = nullptr;  // The request's, where it is used.
  std::atomic<std::uint64_t> events{0};     // Handed out so far.
  std::optional<BestRows> top{};            // Where the limit has an order.
  Finalists finalists{};

  bool must_stop() const {
    return scan.stopped.load(std::memory_order_relaxed) || !scan.execution.cancellation.check();
  }
};

// Thread-safe.
class WaveScan final : public Wave {
 public:
  WaveScan(SharedScan& shared, std::vector<Unit> units, bool is_first, bool is_last);
  // Hands out these rows in one slice.
  WaveScan(SharedScan& shared, Finalists::OfWave finalists);

  // Starts fetching for the first slices.
  void prefetch();
  std::uint64_t slices() const override { return slices_.size(); }
  Result<std::optional<event::EventBatch>> next() override;

 private:
  struct Slice {
    std::uint64_t sequence = 0;  // Of its next batch.
    std::unique_ptr<SliceBatches> rows;
  };

  void prepare_slices(bool is_first);
  std::uint64_t first_slice_rows() const;
  // The earliest slice that has batches left, else a new one. Without rows at the end.
  Result<Slice> next_slice() EXCLUDES(mutex_);
  Result<> scan_slice(std::size_t number, std::uint64_t rows_max, SliceBatches& out);
  Result<> scan_top(std::size_t slice, SliceBatches& out);
  Result<> fetch_best(const RowsByUnit& rows_by_unit, SliceBatches& out);
  // Gives `use` a reader of the unit, unless the read-ahead has ruled it out. Tells the opener of
  // failures.
  template <typename Use>
  Result<> with_reader(std::uint32_t i, const Use& use);

  SharedScan& shared_;
  const UnitScan& scan_;
  std::vector<Unit> units_;
  const bool is_only_wave_ = false;
  const RowsByUnit final_rows_;
  std::vector<UnitFindings> findings_;  // Of each unit.
  std::vector<TimeSlice> slices_;
  std::atomic<std::size_t> next_slice_{0};
  std::atomic<std::size_t> top_units_done_{0};
  base::Mutex mutex_;
  std::map<std::uint64_t, Slice> unfinished_ GUARDED_BY(mutex_);
  std::optional<ReadAhead> ahead_;  // Last: it uses much of the above.
};

}  // namespace lynxdb::scan
