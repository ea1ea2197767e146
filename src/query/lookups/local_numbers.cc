#include "query/lookups/local_numbers.h"

#include <algorithm>
#include <cstddef>
#include <vector>

#include "data/input/row_writer.h"
#include "platform/base/ascii.h"

namespace lynxdb::lookups {
namespace {

// Without a comma, `1.250` is more likely a plain number, a version or an address.
bool may_be_local_number(event::ValueView value) {
  if (value.type() != event::Type::kString) return false;
  const std::string_view text = value.as_string();
  if (text.size() < 3 || !(base::is_digit(text.front()) || text.front() == '-')) return false;
  return text.find(',') != std::string_view::npos;
}

// The unmatched rows that may have such a number in a column that is no pattern.
std::vector<std::uint32_t> rows_to_retry(const KeyMatcher& matcher,
                                         std::span<const event::ColumnPtr> values,
                                         const Matches& matches) {
  std::vector<std::uint32_t> rows;
  const std::span<const std::uint32_t> first = matches.first();
  for (std::uint32_t row = 0; row < first.size(); ++row) {
    if (first[row] != event::kNoRow) continue;
    for (std::size_t i = 0; i < values.size(); ++i) {
      if (is_pattern(matcher.modes[i]) || !may_be_local_number(values[i]->view(row))) continue;
      rows.push_back(row);
      break;
    }
  }
  return rows;
}

event::ColumnPtr plain_numbers(const event::Column& column, std::span<const std::uint32_t> rows,
                               NumberStyle style) {
  event::ColumnBuilder out;
  std::string plain;
  for (const std::uint32_t row : rows) {
    const event::ValueView value = column.view(row);
    const bool is_local =
        may_be_local_number(value) && read_local_number(value.as_string(), style, plain);
    out.append(is_local ? event::ValueView::string(plain) : value);
  }
  return out.finish();
}

}  // namespace

bool read_local_number(std::string_view text, NumberStyle style, std::string& plain) {
  const input::RowWriter numbers(
      {.has_decimal_commas = style != NumberStyle::kDecimalPoint,
       .has_grouping_dots = style == NumberStyle::kDecimalCommaAndGroups});
  plain.clear();
  if (!numbers.append_local_number(text, plain)) return false;
  if (plain.ends_with(' ')) plain.pop_back();
  return true;
}

Result<Matches> match_with_local_numbers(const KeyMatcher& matcher,
                                         std::span<const event::ColumnPtr> values,
                                         std::uint64_t matches_max, base::MemoryBudget& budget) {
  Matches matches = TRY(matcher.match(values, matches_max, budget));
  if (std::ranges::all_of(matcher.modes, is_pattern)) return matches;
  // `1,125` fits both styles. Most tables have decimal points.
  for (const NumberStyle style : {NumberStyle::kDecimalPoint, NumberStyle::kDecimalComma}) {
    const std::vector<std::uint32_t> rows = rows_to_retry(matcher, values, matches);
    if (rows.empty()) break;
    std::vector<event::ColumnPtr> keys;
    for (std::size_t i = 0; i < values.size(); ++i)
      keys.push_back(is_pattern(matcher.modes[i]) ? event::take(values[i], rows)
                                                  : plain_numbers(*values[i], rows, style));
    const Matches more = TRY(matcher.match(keys, matches_max, budget));
    for (std::size_t i = 0; i < rows.size(); ++i)
      if (!more.of(i).empty()) matches.set(rows[i], more.of(i));
  }
  return matches;
}

}  // namespace lynxdb::lookups
