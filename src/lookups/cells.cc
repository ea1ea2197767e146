#include "lookups/cells.h"

#include <charconv>
#include <string>

#include "base/ascii.h"
#include "event/event_batch.h"
#include "expression/nodes/time_value.h"
#include "expression/nodes/values.h"
#include "shape/row_writer.h"

namespace lynxdb::lookups {
namespace {

using event::ValueView;

// Longer ones are ids, as in CSV logs.
constexpr std::size_t kCellDigitsMax = 18;

ValueView number_cell(std::string_view text) {
  const std::string_view digits = text.substr(text.starts_with('-') ? 1 : 0);
  std::int64_t whole = 0;
  const char* const end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, whole);
  if (error != std::errc()) return {};
  if (stop == end) {
    const bool keeps_spelling = digits.front() != '0' || text.size() == 1;
    return keeps_spelling && digits.size() <= kCellDigitsMax ? ValueView::integer(whole)
                                                             : ValueView();
  }
  if (*stop != '.' || digits.size() > kCellDigitsMax + 1 || !shape::is_json_number(text)) return {};
  const ValueView number = event::as_written(event::parse_number(text).value_or(ValueView()), text);
  return event::text(number) == text ? number : ValueView();
}

}  // namespace

ValueView cell_value(std::string_view text) {
  if (text.empty()) return {};
  if (base::is_digit(text.front()) || text.front() == '-')
    if (const ValueView number = number_cell(text); !number.is_null()) return number;
  if (text == "true" || text == "false") return ValueView::boolean(text == "true");
  return ValueView::string(text);
}

event::ColumnPtr with_times(std::string_view name, event::ColumnPtr column) {
  if (name != event::kTime) return column;
  const event::ColumnPtr times = query::timestamps_of(column);
  return times->null_count() == column->null_count() ? times : column;
}

event::ColumnPtr as_cells(std::string_view name, const event::ColumnPtr& column) {
  event::ColumnBuilder cells;
  std::string scratch;
  for (std::size_t row = 0; row < column->size(); ++row)
    cells.append(cell_value(query::text_of(column->view(row), scratch)));
  return with_times(name, cells.finish());
}

}  // namespace lynxdb::lookups
