// mvcount, mvjoin, mvdedup, mvappend, mvindex, mvsort, sortkey. A single value is a list of one.
#include <algorithm>
#include <array>
#include <charconv>
#include <unordered_set>
#include <utility>

#include "query/execution/expression_memory.h"
#include "query/expression/functions/call.h"
#include "query/expression/functions/elements.h"
#include "query/expression/functions/function.h"
#include "query/expression/functions/split.h"
#include "query/expression/nodes/nodes.h"

namespace lynxdb::query {

namespace {

event::ColumnPtr element_counts(const event::ColumnPtr& values) {
  std::vector<std::int64_t> counts(values->size());
  if (values->kind() == event::Kind::kList || values->kind() == event::Kind::kMixed) {
    for (std::size_t row = 0; row < counts.size(); ++row)
      counts[row] = static_cast<std::int64_t>(element_count(values->view(row)));
  } else if (values->kind() != event::Kind::kNull) {
    values->null_bitmap().for_each_present(counts.size(),
                                           [&](std::size_t row) { counts[row] = 1; });
  }
  return event::Column::ints(std::move(counts));
}

Result<ExpressionPtr> build_mvcount(FunctionArguments arguments, const FunctionContext&) {
  return make_unary(std::move(arguments[0]), element_counts);
}

void mvjoin(RowValues values, ColumnBuilder& out) {
  const std::string delimiter = event::text(values[1]);
  std::string joined;
  for (std::size_t i = 0; i < element_count(values[0]); ++i) {
    if (i > 0) joined += delimiter;
    event::append_text(element_at(values[0], i), joined);
    if (!fits_as_value(joined.size())) return out.append_null();
  }
  append_made(joined, out);
}

// First occurrences; values with the same text form are the same, as in group keys.
void mvdedup(RowValues values, ColumnBuilder& out) {
  if (values[0].type() != Type::kList) return out.append(values[0]);
  std::unordered_set<std::string> seen;
  std::vector<Value> kept;
  for (std::size_t i = 0; i < values[0].list_size(); ++i) {
    const ValueView element = values[0].list_at(i);
    if (seen.insert(event::text(element)).second) kept.push_back(element.to_value());
  }
  append_made(std::move(kept), out);
}

void mvappend(RowValues values, ColumnBuilder& out) {
  std::vector<Value> elements;
  std::size_t bytes = 0;
  for (const ValueView value : values)
    for (std::size_t i = 0; i < element_count(value); ++i) {
      elements.push_back(element_at(value, i).to_value());
      bytes += made_bytes(elements.back());
      if (!fits_as_value(bytes)) return out.append_null();
    }
  append_made(std::move(elements), out);
}

// A position as given: from 0, negative from the end; below 0 when before the start.
std::optional<std::int64_t> position(ValueView value, std::int64_t size) {
  const ValueView number = event::to_number(value);
  if (number.type() != Type::kInt) return std::nullopt;
  return number.as_int() < 0 ? std::max<std::int64_t>(number.as_int(), -size - 1) + size
                             : number.as_int();
}

void mvindex(RowValues values, ColumnBuilder& out) {
  const auto size = static_cast<std::int64_t>(element_count(values[0]));
  const std::optional<std::int64_t> first = position(values[1], size);
  if (!first) return out.append_null();
  if (values.size() == 2) {
    if (*first < 0 || *first >= size) return out.append_null();
    return out.append(element_at(values[0], static_cast<std::size_t>(*first)));
  }
  const std::optional<std::int64_t> last = position(values[2], size);
  if (!last) return out.append_null();
  std::vector<Value> elements;
  for (std::int64_t i = std::max<std::int64_t>(*first, 0); i <= std::min(*last, size - 1); ++i)
    elements.push_back(element_at(values[0], static_cast<std::size_t>(i)).to_value());
  append_made(std::move(elements), out);
}

// In Splunk a range must end within the list. It may begin before it, as in "the last ten".
void splunk_mvindex(RowValues values, ColumnBuilder& out) {
  const auto size = static_cast<std::int64_t>(element_count(values[0]));
  if (position(values.back(), size).value_or(size) >= size) return out.append_null();
  mvindex(values, out);
}

// Null for other columns than those of lists.
event::ColumnPtr element_of_lists(const event::Column& lists, ValueView place) {
  if (lists.kind() != event::Kind::kList) return nullptr;
  const std::span<const std::uint32_t> offsets = lists.offsets();
  std::vector<std::uint32_t> elements(lists.size(), event::kNoRow);
  for (std::size_t row = 0; row < elements.size(); ++row) {
    const std::int64_t size = offsets[row + 1] - offsets[row];
    const std::int64_t i = place.as_int() + (place.as_int() < 0 ? size : 0);
    if (i >= 0 && i < size) elements[row] = offsets[row] + static_cast<std::uint32_t>(i);
  }
  return event::take(lists.elements(), elements);
}

// mvindex(x, 0), which histograms ask of every event: most columns have no lists, and are their own
// answer.
event::ColumnPtr first_elements(const event::ColumnPtr& values) {
  if (values->kind() != event::Kind::kList && values->kind() != event::Kind::kMixed) return values;
  if (event::ColumnPtr first = element_of_lists(*values, ValueView::integer(0))) return first;
  ColumnBuilder out;
  for (std::size_t row = 0; row < values->size(); ++row)
    mvindex(std::array{values->view(row), ValueView::integer(0)}, out);
  return out.finish();
}

Result<ExpressionPtr> build_mvindex(FunctionArguments arguments, const FunctionContext& context) {
  if (context.as_splunk)
    return build_by_row<splunk_mvindex, ListMode::kWhole>(std::move(arguments), context);
  const std::optional<Value> place = constant_argument(arguments, 1);
  if (arguments.size() != 2 || constant_argument(arguments, 0) || !place ||
      place->type() != Type::kInt)
    return build_by_row<mvindex, ListMode::kWhole>(std::move(arguments), context);
  if (ExpressionPtr part = make_split_part(*arguments[0], place->as_int())) return part;
  if (place->as_int() == 0) return make_unary(std::move(arguments[0]), first_elements);
  const auto whole = [place](const event::Column& lists) {
    return element_of_lists(lists, *place);
  };
  return make_call(std::move(arguments),
                   {.row = mvindex, .whole = whole, .lists = ListMode::kWhole});
}

void mvsort(RowValues values, ColumnBuilder& out) {
  if (values[0].type() != Type::kList) return out.append(values[0]);
  std::vector<Value> sorted = values[0].to_value().as_list();
  std::ranges::stable_sort(sorted,
                           [](ValueView a, ValueView b) { return event::sort_compare(a, b) < 0; });
  append_made(std::move(sorted), out);
}

ValueView ipv4_as_number(std::string_view text) {
  const char* at = text.data();
  const char* const end = at + text.size();
  std::int64_t address = 0;
  for (int part = 0; part < 4; ++part) {
    if (part > 0 && (at == end || *at++ != '.')) return {};
    std::uint8_t byte = 0;
    const auto [stop, error] = std::from_chars(at, end, byte);
    if (error != std::errc()) return {};
    address = (address * 256) + byte;
    at = stop;
  }
  return at == end ? ValueView::integer(address) : ValueView();
}

// Of a bin's label, such as 10-15 or -10--5.
ValueView start_of_range(std::string_view text) {
  const std::size_t dash = text.find('-', 1);
  if (dash == std::string_view::npos || !event::parse_number(text.substr(dash + 1))) return {};
  return event::parse_number(text.substr(0, dash)).value_or(ValueView());
}

void sortkey(RowValues values, ColumnBuilder& out) {
  const ValueView first = element_at(values[0], 0);
  if (first.type() != Type::kString) return out.append(first);
  ValueView number = ipv4_as_number(first.as_string());
  if (number.is_null()) number = start_of_range(first.as_string());
  out.append(number.is_null() ? first : number);
}

constexpr std::array kMultivalueFunctions = {
    Function{"mvcount", 1, 1, build_mvcount},
    Function{"mvjoin", 2, 2, build_by_row<mvjoin, ListMode::kWhole>},
    Function{"mvdedup", 1, 1, build_by_row<mvdedup, ListMode::kWhole>},
    Function{"mvappend", 1, kManyArguments, build_by_row<mvappend, ListMode::kWhole, true>},
    Function{"mvindex", 2, 3, build_mvindex},
    Function{"mvsort", 1, 1, build_by_row<mvsort, ListMode::kWhole>},
    Function{"sortkey", 1, 1, build_by_row<sortkey, ListMode::kWhole>},
};

}  // namespace

std::span<const Function> multivalue_functions() { return kMultivalueFunctions; }

}  // namespace lynxdb::query
