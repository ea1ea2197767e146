// Encoded templates (templates.h) after parsing, for the several ways in which they are read.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/result.h"
#include "segment/encoding/codes.h"
#include "segment/encoding/slot_values.h"
#include "segment/encoding/template_format.h"

namespace lynxdb::segment {

struct TemplateLayout {
  using Counts = std::vector<std::size_t>;  // Of values, for each slot.

  std::string literals;  // What the parts borrow from, and kRenderSlack bytes more.
  std::vector<TemplateParts> templates;
  std::vector<SlotSpec> specs;
  std::vector<std::optional<SlotValues>> values;  // Of slots that are no references.
  Codes codes;
  std::size_t text_bytes = 0;

  // Adds the values that rows of these templates use.
  void count_values(std::span<const std::uint32_t> of_codes, Counts& counts) const;
  // Errors: kCorruption unless each slot has as many values as all rows use.
  Result<void> check_counts(const Counts& used) const;
  // The template of each row, after that check.
  Result<std::vector<std::uint32_t>> checked_codes() const;
};

}  // namespace lynxdb::segment
