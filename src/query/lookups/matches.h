// The rows of a table that the rows of a batch match, and the fields made of them.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "data/event/event_batch.h"
#include "platform/base/memory_budget.h"
#include "platform/base/result.h"

namespace lynxdb::lookups {

class Matches {
 public:
  explicit Matches(std::size_t rows) : first_(rows, event::kNoRow) {}

  void set(std::size_t row, std::uint32_t match) { first_[row] = match; }
  void set(std::size_t row, std::span<const std::uint32_t> matches);
  std::span<const std::uint32_t> of(std::size_t row) const;
  // Of each row; event::kNoRow where there is none.
  std::span<const std::uint32_t> first() const { return first_; }
  bool has_several() const { return !ranges_.empty(); }
  std::size_t memory_bytes() const { return sizeof(std::uint32_t) * several_.size(); }

  // Those of a dictionary column, given those of its dictionary.
  Matches expanded(const event::Column& column) &&;

 private:
  struct Range {
    std::size_t begin = 0;
    std::size_t size = 0;
  };

  std::vector<std::uint32_t> first_;
  std::vector<Range> ranges_;  // For each row, once any has several matches.
  std::vector<std::uint32_t> several_;
};

struct MatchedField {
  std::string name;
  event::ColumnPtr values;  // A column of the table.
  bool only_new = false;    // It only fills nulls.
};

// One match gives its value, several a list. Rows without a match keep what they have. Errors:
// kOutOfBudget if the lists do not fit.
Result<> set_matched_fields(std::span<const MatchedField> fields, const Matches& matches,
                            base::MemoryBudget& budget, event::EventBatch& batch);

}  // namespace lynxdb::lookups
