// The keys and arguments of a group-by, computed for the rows of one batch.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/event_batch.h"
#include "query/groups/aggregation.h"

namespace lynxdb::query {

struct GroupColumns {
  std::size_t size = 0;
  std::vector<event::ColumnPtr> keys;
  std::vector<event::ColumnPtr> arguments;  // Of each call; null where it has none.
  event::ColumnPtr time;                    // Null if no call needs it.
  event::ColumnPtr weights;                 // event::kRowEvents, or null.
  std::uint64_t sequence = 0;
};

// One row for each event.
struct GroupInputs : GroupColumns {
  GroupInputs(const AggregationSpec& spec, const event::EventBatch& batch);

  GroupInputs slice(std::size_t begin, std::size_t end) const;

  std::size_t first_row = 0;  // In the batch.
};

// An event with lists in its keys has one row for each combination of their elements, so
// these keys hold no lists.
struct GroupRows : GroupColumns {
  GroupRows() = default;
  GroupRows(const AggregationSpec& spec, GroupInputs inputs);
  GroupRows(const AggregationSpec& spec, const event::EventBatch& batch)
      : GroupRows(spec, GroupInputs(spec, batch)) {}

  // Row i of the result is row rows[i].
  GroupRows take(std::span<const std::uint32_t> rows) const;
  // Of the values alone. A text that several rows share counts for each.
  std::size_t memory_bytes() const;

  // For this process alone. What is decoded borrows the bytes. Error: kCorruption.
  void encode(const AggregationSpec& spec, std::string& out) const;
  static Result<GroupRows> decode(const AggregationSpec& spec, std::string_view bytes);

  std::vector<std::uint32_t> batch_rows;  // Empty: 0, 1, 2...
};

}  // namespace lynxdb::query
