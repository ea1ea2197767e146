// Encoded templates (templates.h) after parsing, for the several ways in which they are read.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "platform/base/result.h"
#include "storage/segment/encoding/codes.h"
#include "storage/segment/encoding/slot_values.h"
#include "storage/segment/encoding/template_format.h"
#include "storage/segment/encoding/template_table.h"

namespace lynxdb::segment {

// Some slots of each template.
struct SlotLists {
  std::vector<std::uint16_t> slots;
  std::vector<std::uint32_t> borders{0};

  std::span<const std::uint16_t> of(std::size_t code) const {
    return std::span(slots).subspan(borders[code], borders[code + 1] - borders[code]);
  }
};

struct TemplateLayout : TemplateTable {
  using Counts = std::vector<std::size_t>;  // Of values, for each slot.

  std::vector<SlotSpec> specs;
  std::vector<std::optional<SlotValues>> values;  // Of slots that are no references.
  Codes codes;
  std::size_t text_bytes = 0;
  mutable std::optional<SlotLists> known_stored_slots{};
  mutable std::vector<std::uint32_t> known_codes{};  // Of the first rows.
  mutable bool are_counts_checked = false;

  // Those that are no references. A search that finds nothing never needs them.
  const SlotLists& stored_slots() const;

  // The slots of each template for which `wanted` is not 0.
  SlotLists slots_among(std::span<const std::uint8_t> wanted) const;
  // Adds the stored values that rows of these templates use.
  void count_values(std::span<const std::uint32_t> of_codes, Counts& counts) const;
  // The templates of the first `rows`. Kept for the next word and for the rows that were found,
  // and valid until more are asked for.
  Result<std::span<const std::uint32_t>> first_codes(std::size_t rows) const;
  // Those of all rows. Errors: kCorruption unless each slot has as many values as they use.
  Result<std::span<const std::uint32_t>> checked_codes() const;
  // Of each slot, the values that `rows` (ascending) show. The i-th is written as
  // `views[numbers[i]]`, which is its template or a window of it. Other values are not read.
  Result<std::vector<SlotData>> values_at(std::span<const std::uint32_t> rows,
                                          std::span<const TemplateView> views,
                                          std::span<const std::uint32_t> numbers) const;
};

}  // namespace lynxdb::segment
