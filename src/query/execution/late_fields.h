// Lets the fields that no command touches travel in one hidden column (event::kPackedFields), so
// that whole events are built only for the rows that come out.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/column.h"
#include "platform/base/result.h"
#include "platform/base/wildcard.h"

namespace lynxdb::query {

inline bool matches_any_pattern(std::span<const std::string> patterns, std::string_view field) {
  return std::ranges::any_of(
      patterns, [&](const auto& pattern) { return base::matches_wildcards(pattern, field); });
}

// Reads the late fields of rows that a scan gave as references (event::kRowReference). It may be
// used while that scan runs, and after it is gone.
class LateRows {
 public:
  virtual ~LateRows() = default;
  // An estimate for the widest of those rows.
  virtual std::size_t row_bytes() const = 0;
  // Columns of packed cells, which begin with their references. `references` are ascending, and
  // each has one cell. Errors: those of a scan.
  virtual Result<std::vector<event::ColumnPtr>> fetch(std::span<const std::int64_t> references) = 0;
};

struct LateFields {
  // Patterns of the fields that must be columns. Any other may be packed, in any of the rows.
  std::vector<std::string> early{};
  // Few of the rows come out, so the source may leave the other fields in the store.
  bool by_reference = false;
  // Set for a running query. The first source that gives references puts their reader here.
  std::shared_ptr<std::shared_ptr<LateRows>> rows{};

  bool is_early(std::string_view field) const { return matches_any_pattern(early, field); }
};

}  // namespace lynxdb::query
