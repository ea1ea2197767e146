// A table of a segment's summary, in memory: events and bytes by label set and time slot
// (docs/formats/segment-summary.md).
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/column.h"
#include "platform/base/result.h"

namespace lynxdb::segment::summary {

// The lengths that a table's periods can have. Each divides the next, and every time zone's offset.
inline constexpr std::array<std::int32_t, 3> kPeriodMinutes{1, 5, 15};

// A period has two slots: its first nanosecond, and the rest. SPL2's buckets include their start
// and LogQL's windows their end, so both are made of whole slots.
std::int32_t slot_of(std::int64_t time_ns, std::int32_t minutes);
// Saturates at the ends of the clock.
std::int64_t slot_start_ns(std::int32_t slot, std::int32_t minutes);

// A label's value as bytes, which keep its type and spelling. Null is empty.
std::string pack_value(event::ValueView value);
// The text of a packed string; empty for other values.
std::string_view packed_text(std::string_view packed);
// Row i has the value packed[codes[i]]. Errors: kCorruption.
Result<event::ColumnPtr> unpack_values(std::span<const std::string> packed,
                                       std::span<const std::uint32_t> codes);

struct Label {
  std::string name;
  std::vector<std::string> values{};   // Packed.
  std::vector<std::uint32_t> codes{};  // For each set, an index into `values`.
};

struct Cell {
  std::uint32_t row_group = 0;
  std::uint32_t set = 0;
  std::int32_t slot = 0;
  std::uint32_t events = 0;
  std::uint64_t bytes = 0;
};

// Encoded, roughly.
inline constexpr std::size_t kBytesPerCell = 3;

enum class RowGroups : std::uint8_t { kKeep, kMerge };

// Values, sets and cells may repeat or be unused, except in a result of reduced().
struct Table {
  // A label that only one of the two has is null in the other. The longer period applies to both.
  void append(Table other);
  // Sums the cells over all but the `kept` labels, in periods that are at least as long as now.
  // It stops, with an incomplete result, once that has more than `cells_max` cells.
  Table reduced(std::span<const Label* const> kept, std::int32_t period_minutes,
                RowGroups row_groups, std::size_t cells_max = SIZE_MAX) const;
  // Orders values, sets and cells so that they compress well.
  void sort();

  std::vector<const Label*> all_labels() const;
  const Label* find(std::string_view name) const;
  // Its encoded size, roughly.
  std::size_t estimated_bytes() const;

  std::int32_t minutes = 1;
  std::uint32_t sets = 0;
  std::vector<Label> labels{};
  std::vector<Cell> cells{};  // Those of one row group are adjacent.
};

}  // namespace lynxdb::segment::summary
