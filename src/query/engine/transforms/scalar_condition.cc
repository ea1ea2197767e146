#include "query/engine/transforms/scalar_condition.h"

#include <algorithm>
#include <vector>

#include "platform/base/check.h"
#include "query/engine/transforms/mask_kernels.h"
#include "query/execution/query_scopes.h"

namespace lynxdb::query {
namespace {

bool passes(event::ValueView value, const ScalarCondition& condition) {
  if (value.type() != event::Type::kList) return !value.is_null() && condition.scalar(value);
  for (std::size_t i = 0; i < value.list_size(); ++i)
    if (condition.scalar(value.list_at(i))) return true;
  return false;
}

bool are_most_elements_wanted(const event::Column& lists, const RowMask& mask) {
  const std::size_t own = lists.offsets().back() - lists.offsets().front();
  return 4 * mask.count() >= lists.size() && 2 * own >= lists.elements()->size();
}

// Tests the elements of all rows as one column.
void keep_lists(const event::Column& lists, const ScalarCondition& condition, RowMask& mask) {
  RowMask passing(lists.elements()->size(), true);
  keep_passing(*lists.elements(), condition, passing);
  const std::span<const std::uint32_t> offsets = lists.offsets();
  RowMask failing(lists.size(), true);
  std::size_t row = 0;
  passing.keep_stretch(offsets.front(), offsets.back());
  for (const std::uint32_t element : passing.selected()) {
    while (offsets[row + 1] <= element) ++row;
    failing.clear(row);
  }
  mask.subtract(failing);
}

// Most conditions look at one end of a text. Of long texts, the processor does not foresee these.
void keep_texts(std::span<const std::string_view> texts, const ScalarCondition& condition,
                RowMask& mask) {
  constexpr std::size_t kAhead = 12;
  mask.filter([&](std::size_t row) {
    __builtin_prefetch(texts[std::min(row + kAhead, texts.size() - 1)].data());
    return condition.text(texts[row]);
  });
}

void keep_dictionary(const event::Column& column, const ScalarCondition& condition, RowMask& mask) {
  const std::span<const std::string_view> entries = column.dictionary()->string_values();
  const std::span<const std::uint32_t> codes = column.codes();
  if (entries.size() <= mask.count()) {
    const SearchTrial trial;
    std::vector<std::uint8_t> passing(entries.size());
    for (std::size_t i = 0; i < entries.size(); ++i)
      passing[i] = condition.text(entries[i]) ? 1 : 0;
    if (!SearchTrial::has_failed()) return keep_codes(codes, passing, mask);
  }
  mask.filter([&](std::size_t row) { return condition.text(entries[codes[row]]); });
}

void keep_bools(const event::Column& column, const ScalarCondition& condition, RowMask& mask) {
  RowMask trues = mask;
  keep_bits(column.bool_values(), 0xff, trues);
  if (!condition.boolean(false)) mask = trues;
  if (!condition.boolean(true)) mask.subtract(trues);
}

}  // namespace

bool ScalarCondition::scalar(event::ValueView value) const {
  switch (value.type()) {
    case event::Type::kBool:
      return boolean(value.as_bool());
    case event::Type::kInt:
    case event::Type::kFloat:
      return number(value);
    case event::Type::kTimestamp:
      return timestamp(value.as_int());
    case event::Type::kString:
      return text(value.as_string());
    default:
      return false;
  }
}

void keep_present(const event::Column& column, RowMask& mask) {
  LYNXDB_DCHECK(column.size() == mask.rows());
  if (column.kind() == event::Kind::kNull) return mask.keep_stretch(0, 0);
  if (column.kind() == event::Kind::kMixed) {
    mask.filter([&](std::size_t row) { return !column.is_null(row); });
    return;
  }
  const std::span<const std::uint64_t> nulls = column.null_bitmap().words();
  for (std::size_t i = 0; i < std::min(nulls.size(), mask.word_count()); ++i)
    mask.and_word(i, ~nulls[i]);
}

void keep_passing(const event::Column& column, const ScalarCondition& condition, RowMask& mask) {
  keep_present(column, mask);
  switch (column.kind()) {
    case event::Kind::kString:
      return keep_texts(column.string_values(), condition, mask);
    case event::Kind::kDictionary:
      keep_dictionary(column, condition, mask);
      return;
    case event::Kind::kInt:
      if (const auto range = condition.ints())
        return keep_within(column.int_values(), *range, mask);
      if (const auto* list = condition.int_list()) keep_likely(column.int_values(), *list, mask);
      break;
    case event::Kind::kFloat:
      if (const auto range = condition.floats())
        return keep_within(column.float_values(), range->low, range->high, mask);
      break;
    case event::Kind::kTimestamp:
      if (const auto range = condition.timestamps())
        return keep_within(column.int_values(), *range, mask);
      break;
    case event::Kind::kBool:
      return keep_bools(column, condition, mask);
    case event::Kind::kList:
      if (are_most_elements_wanted(column, mask)) return keep_lists(column, condition, mask);
      break;
    default:
      break;
  }
  mask.filter([&](std::size_t row) { return passes(column.view(row), condition); });
}

}  // namespace lynxdb::query
