// Merges the rows of several segments, newest first.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>

#include "consensus/metadata/state.h"
#include "data/event/event_batch.h"
#include "platform/base/result.h"
#include "storage/segment/segment_reader.h"
#include "storage/store/options.h"

namespace lynxdb::storage {

// Where merged rows go.
class MergeSink {
 public:
  virtual ~MergeSink() = default;
  virtual Result<> add(const event::EventBatch& batch) = 0;
  // What comes next does not share a row group with what came before.
  virtual Result<> cut() = 0;
  // As SegmentWriter's. Batches between them may have the column segment::kTieBreak.
  virtual Result<> begin_stripe() = 0;
  virtual Result<> end_stripe() = 0;
  // The next rows are a row group of an input, as it stands there, or with these tie-breaks.
  virtual Result<> copy(std::size_t input, std::size_t row_group,
                        const event::Column* tie_breaks) = 0;
  // The stored rows of an input's row group to keep; nullopt for all. Asked once for each. A stripe
  // that loses rows is never copied.
  virtual Result<std::optional<segment::RowIds>> kept_rows(std::size_t /*input*/,
                                                           std::size_t /*row_group*/) {
    return std::optional<segment::RowIds>();
  }
  // An error that was met in an input, with the input's name.
  virtual Error in_input(std::size_t /*input*/, Error error) const { return error; }
};

struct MergeGrouping {
  Grouping by{.is_on = false};
  std::size_t stripe_bytes = std::size_t{128} << 20U;  // Of decoded rows in a new stripe.
};

std::size_t merge_stripe_bytes(const FlushOptions& flush);
// What compaction uses for this index.
MergeGrouping merge_grouping(const StoreOptions& options, const metadata::State& state,
                             std::string_view index);

// Gives all rows of `inputs` to `sink`, in batches of a few thousand: by time, newest first; equal
// times by input, the last one first, and within an input in its order. Stripes that overlap with
// no other input in time are copied, except small ones, which are joined with their neighbours.
// So are large grouped ones whose overlap is harmless. All rows then form one stripe, and their
// tie-breaks give that order (merge_layers.h).
// Holds about `stripe_bytes` of decoded rows that wait for their turn, and as much of a new stripe.
// Row groups may be read several times (merge_read_cache.h). Errors: those of the readers and of
// the sink.
Result<> merge_segments(std::span<const std::shared_ptr<const segment::SegmentReader>> inputs,
                        std::size_t row_group_rows, MergeSink& sink,
                        const MergeGrouping& grouping = {});
// An estimate of the decoded rows that it holds at most.
std::uint64_t merge_memory_bytes(
    std::span<const std::shared_ptr<const segment::SegmentReader>> inputs,
    const MergeGrouping& grouping);

}  // namespace lynxdb::storage
