#include "storage/segment/encoding/template_layout.h"

#include <algorithm>
#include <array>
#include <cstring>

#include "storage/segment/chunk_body.h"
#include "storage/segment/encoding/limits.h"

namespace lynxdb::segment {

namespace {

// So many slots are copied for each row, whether it has them or not: a branch on their number would
// often go wrong.
constexpr std::size_t kSlotsAtOnce = 8;

void count_row_by_row(const SlotLists& lists, std::span<const std::uint32_t> codes,
                      TemplateLayout::Counts& counts) {
  constexpr std::size_t kRowsAtOnce = 64;
  // NOLINTNEXTLINE(*-member-init): only what was written is read.
  std::array<std::uint16_t, kRowsAtOnce * kSlotsAtOnce> used;
  for (std::size_t first = 0; first < codes.size(); first += kRowsAtOnce) {
    std::size_t count = 0;
    for (const std::uint32_t code :
         codes.subspan(first, std::min(kRowsAtOnce, codes.size() - first))) {
      const std::span<const std::uint16_t> slots = lists.of(code);
      if (slots.size() > kSlotsAtOnce) {
        for (const std::uint16_t slot : slots) ++counts[slot];
        continue;
      }
      std::memcpy(&used[count], slots.data(), kSlotsAtOnce * sizeof(std::uint16_t));
      count += slots.size();
    }
    for (std::size_t i = 0; i < count; ++i) ++counts[used[i]];
  }
}

}  // namespace

SlotLists TemplateLayout::slots_among(std::span<const std::uint8_t> wanted) const {
  std::vector<std::uint8_t> takes{0};  // By TemplatePart::slot.
  takes.insert(takes.end(), wanted.begin(), wanted.end());
  SlotLists lists{std::vector<std::uint16_t>(parts.size() + kSlotsAtOnce),
                  std::vector<std::uint32_t>(templates.size() + 1)};
  std::vector<std::uint32_t> before(parts.size() + 1);
  std::uint32_t count = 0;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    lists.slots[count] = static_cast<std::uint16_t>(parts[i].slot - 1);
    count += takes[parts[i].slot] != 0 ? 1 : 0;
    before[i + 1] = count;
  }
  std::size_t end = 0;
  for (std::size_t code = 0; code < templates.size(); ++code)
    lists.borders[code + 1] = before[end += templates[code].size()];
  return lists;
}

const SlotLists& TemplateLayout::stored_slots() const {
  if (!known_stored_slots) {
    std::vector<std::uint8_t> is_stored;
    for (const SlotSpec& spec : specs) is_stored.push_back(is_reference(spec.kind) ? 0 : 1);
    known_stored_slots = slots_among(is_stored);
  }
  return *known_stored_slots;
}

// Many rows are counted by template first: looking up the slots of each would cost more than all
// else when one row in thousands is wanted.
void TemplateLayout::count_values(std::span<const std::uint32_t> of_codes, Counts& counts) const {
  constexpr std::size_t kRowsPerTemplate = 4;
  const SlotLists& stored = stored_slots();
  if (of_codes.size() <= kRowsPerTemplate * templates.size())
    return count_row_by_row(stored, of_codes, counts);
  if (templates.size() == 1) {
    for (const std::uint16_t slot : stored.of(0)) counts[slot] += of_codes.size();
    return;
  }
  // Neighbours mostly have the same template, and a counter can be raised once in a few cycles.
  Counts even(templates.size());
  Counts odd(templates.size());
  for (std::size_t i = 0; i + 1 < of_codes.size(); i += 2) {
    ++even[of_codes[i]];
    ++odd[of_codes[i + 1]];
  }
  if (of_codes.size() % 2 != 0) ++even[of_codes.back()];
  for (std::size_t code = 0; code < even.size(); ++code) {
    for (const std::uint16_t slot : stored.of(code)) counts[slot] += even[code] + odd[code];
  }
}

Result<std::span<const std::uint32_t>> TemplateLayout::first_codes(std::size_t rows) const {
  if (known_codes.size() < rows) known_codes = TRY(codes.first(rows));
  return std::span<const std::uint32_t>(known_codes).first(rows);
}

Result<std::span<const std::uint32_t>> TemplateLayout::checked_codes() const {
  const std::span<const std::uint32_t> all = TRY(first_codes(codes.size()));
  if (are_counts_checked) return all;
  Counts used(specs.size());
  count_values(all, used);
  for (std::size_t slot = 0; slot < specs.size(); ++slot)
    if (values[slot] && values[slot]->size() != used[slot])
      return corrupt("a slot with another number of values than its templates use");
  are_counts_checked = true;
  return all;
}

Result<std::vector<SlotData>> TemplateLayout::values_at(
    std::span<const std::uint32_t> rows, std::span<const TemplateView> views,
    std::span<const std::uint32_t> numbers) const {
  const bool is_one = templates.size() == 1;
  std::span<const std::uint32_t> all;
  if (!is_one && !rows.empty()) all = TRY(first_codes(rows.back() + std::size_t{1}));
  std::vector<std::vector<std::uint32_t>> positions(specs.size());
  Counts next(specs.size());
  for (std::size_t i = 0, row = 0; i < rows.size(); row = std::size_t{rows[i++]} + 1) {
    if (is_one) {
      for (const std::uint16_t slot : stored_slots().of(0)) next[slot] += rows[i] - row;
    } else if (rows[i] > row) {
      count_values(all.subspan(row, rows[i] - row), next);
    }
    for (const TemplatePart& part : views[numbers[i]]) {
      if (part.slot == 0 || !values[part.slot - 1]) continue;
      const std::size_t position = next[part.slot - 1]++;
      if (position >= values[part.slot - 1]->size())
        return corrupt("a slot with fewer values than its templates use");
      if (!part.skipped) positions[part.slot - 1].push_back(static_cast<std::uint32_t>(position));
    }
  }
  std::vector<SlotData> slots(specs.size());
  TRY(try_each(slots.size(), [&](std::size_t slot) -> Result<> {
    if (!positions[slot].empty()) slots[slot] = TRY(values[slot]->at(positions[slot]));
    return {};
  }));
  return slots;
}

}  // namespace lynxdb::segment
