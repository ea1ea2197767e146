// Attached fields: those whose values are not in an event's `_raw`, because a shipper sent them
// beside the line. Word searches read them, too (docs/decisions/025-attached-fields.md).
#pragma once

#include <algorithm>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/event_batch.h"

namespace lynxdb::event {

// Stored and hidden: the names of a row's attached fields, each followed by kAttachedNameEnd. That
// byte is invalid in UTF-8, so it is in no name of a JSON member.
inline constexpr std::string_view kAttachedNames = "\x01\xffnames";
inline constexpr char kAttachedNameEnd = '\xff';
// Never stored or printed: their values as a list of strings, which a source builds on request.
inline constexpr std::string_view kAttachedValues = "_attached#values";

// A decoded kAttachedNames column. Rows with the same names share one list.
class AttachedFields {
 public:
  explicit AttachedFields(const Column& names);

  // Every field that is attached in some row.
  const std::vector<std::string>& names() const { return names_; }
  // Indexes into names().
  std::span<const std::uint32_t> of(std::size_t row) const { return lists_[list_of_row_[row]]; }
  bool is_attached(std::string_view name, std::size_t row) const {
    return std::ranges::any_of(of(row), [&](std::uint32_t i) { return names_[i] == name; });
  }
  // The column of each of names(); null where `batch` has none.
  std::vector<ColumnPtr> columns_in(const EventBatch& batch) const;

 private:
  std::vector<std::string> names_;
  std::vector<std::vector<std::uint32_t>> lists_{1};  // The first is empty.
  std::vector<std::uint32_t> list_of_row_;
};

// The kAttachedValues of the rows that `attached` describes. Strings are shared with `batch`.
ColumnPtr attached_values(const AttachedFields& attached, const EventBatch& batch);

// Appends the text of a value, or that of each element of a list. Strings are borrowed.
void append_as_strings(ValueView value, ColumnBuilder& strings);

}  // namespace lynxdb::event
