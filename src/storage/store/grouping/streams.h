// Splits the rows of a stripe (segment/stripes.h) into streams of similar events
// (docs/decisions/030-similar-events-together.md).
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "consensus/metadata/state.h"
#include "data/event/event_batch.h"
#include "storage/store/grouping/stream_choice.h"
#include "storage/store/options.h"
#include "storage/store/row_order.h"

namespace lynxdb::storage {

// A stripe has at most the rows of so many full row groups. A short time range costs up to one
// row group of each stream, so this bounds what grouping adds to it.
inline constexpr std::size_t kStripeRowGroups = 16;

// The index's setting, or off below the feature level that can read grouped stripes.
Grouping grouping_of(const StoreOptions& options, const metadata::State& state,
                     std::string_view index);

// The rows of one row group of a grouped stripe.
struct StreamRows {
  std::vector<RowRef> rows;
  std::vector<std::int64_t> tie_breaks;  // Of each row; empty if all are 0.
};

// `rows` are in the order in which queries return them. Empty if they should stay together.
// A merge also groups by message shape alone. Encoding the result takes nearly twice as long as
// encoding the rows together, which is too much for a flush.
std::vector<StreamRows> split_into_streams(std::span<const event::EventBatch* const> batches,
                                           std::span<const RowRef> rows, const Grouping& grouping,
                                           std::size_t row_group_rows,
                                           ShapeAsKey shape = ShapeAsKey::kNo);

// Moves the newest rows of a segment's first stripe out of their streams. They are to be stored
// before it, as a row group of their own, so that `head` need not open every stream. None are
// taken if they have very many fields, which would slow down every word search.
StreamRows take_newest(std::span<const event::EventBatch* const> batches,
                       std::span<const RowRef> rows, std::size_t row_group_rows,
                       std::vector<StreamRows>& streams);

// gather() from row `begin` of the stream on, with the tie-break column.
event::EventBatch gather_stream(std::span<const event::EventBatch* const> batches,
                                const StreamRows& stream, std::size_t begin);

}  // namespace lynxdb::storage
