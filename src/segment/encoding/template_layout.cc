#include "segment/encoding/template_layout.h"

#include "segment/encoding/limits.h"

namespace lynxdb::segment {

// Many rows are counted by template first: walking
// the parts of each would cost more than all else when one row in thousands is wanted.
void TemplateLayout::count_values(std::span<const std::uint32_t> of_codes, Counts& counts) const {
  const auto use = [&](std::size_t code, std::size_t times) {
    for (const TemplatePart& part : templates[code]) {
      if (part.slot != 0) counts[part.slot - 1] += times;
    }
  };
  if (of_codes.size() <= templates.size()) {
    for (const std::uint32_t code : of_codes) use(code, 1);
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
    if (const std::size_t times = even[code] + odd[code]; times != 0) use(code, times);
  }
}

Result<void> TemplateLayout::check_counts(const Counts& used) const {
  for (std::size_t slot = 0; slot < specs.size(); ++slot) {
    if (values[slot] && values[slot]->size() != used[slot]) {
      return corrupt("a slot with another number of values than its templates use");
    }
  }
  return {};
}

Result<std::vector<std::uint32_t>> TemplateLayout::checked_codes() const {
  std::vector<std::uint32_t> all = TRY(codes.all());
  Counts used(specs.size());
  count_values(all, used);
  TRY(check_counts(used));
  return all;
}

}  // namespace lynxdb::segment
