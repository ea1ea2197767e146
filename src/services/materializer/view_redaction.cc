#include "services/materializer/view_redaction.h"

#include <algorithm>
#include <numeric>
#include <ranges>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "query/groups/aggregates/stored_states.h"
#include "query/groups/keys/byte_codec.h"
#include "query/views/key_filter.h"

namespace lynxdb::materializer {
namespace {

using event::ValueView;
using views::Rows;

// A stored column that holds values of events.
struct QuotingColumn {
  std::string name;
  std::string function;  // Of a state. Empty: it is a key.
  query::FieldSet read;
  // Of a state: decides the delete's filter from the keys and one of its values, as one more key.
  std::optional<views::KeyFilter> filter{};
  bool is_decided = false;  // Some such filter reads it.
};

// The fields that the expression's value may be made of, under any of their names.
query::FieldSet source_fields(const views::Layout& layout, const spl2::Expr& expr) {
  query::FieldSet read = query::fields_of(expr);
  for (const views::Layout* step = &layout; step != nullptr; step = step->parent.get()) {
    for (const spl2::ByKey& key : step->keys)
      if (read.may_read(key.output)) read.add(query::fields_of(*key.expr));
    for (const spl2::Command& command : std::views::reverse(step->transforms))
      if (!query::preserves_fields(read, command)) read.add(query::fields_before(command, read));
  }
  return read;
}

Result<std::vector<QuotingColumn>> quoting_columns(const views::Layout& layout,
                                                   const metadata::DeleteFilter& filter) {
  const std::size_t keys = layout.keys.size();
  const auto by_keys = TRY(views::KeyFilter::make(layout, filter));
  std::vector<QuotingColumn> columns;
  columns.reserve(keys);
  for (std::size_t i = 0; i < keys; ++i)
    columns.push_back({views::key_field(i), "", source_fields(layout, *layout.keys[i].expr),
                       std::nullopt, by_keys && by_keys->reads(i)});
  for (std::size_t i = 0; i < layout.states.size(); ++i) {
    const spl2::Aggregate& state = layout.states[i];
    const std::string& function = state.function;
    if (function != "values" && function != "mode" && function != "min" && function != "max")
      continue;
    views::Layout wider = layout;
    wider.keys.push_back({state.argument, "", {}});
    auto decides = TRY(views::KeyFilter::make(wider, filter));
    for (std::size_t key = 0; decides && key < keys; ++key)
      if (decides->reads(key)) columns[key].is_decided = true;
    const bool is_decided = decides && decides->reads(keys);
    columns.push_back({query::state_field(i), function, source_fields(layout, *state.argument),
                       std::move(decides), is_decided});
  }
  return columns;
}

// Passes each value of a state (docs/formats/query-share.md) through `map`.
Result<std::string> map_state(const std::string& function, std::string_view bytes,
                              const std::function<ValueView(ValueView)>& map) {
  std::string out;
  const auto copy_number = [&]() -> Result<std::uint64_t> {
    const std::uint64_t number = TRY(query::get_varint(bytes));
    query::put_varint(number, out);
    return number;
  };
  const bool is_list = function == "values" || function == "mode";
  if (function == "values") TRY(copy_number());
  for (std::uint64_t left = is_list ? TRY(copy_number()) : 1; left > 0; --left) {
    if (is_list) TRY(copy_number());
    const ValueView value = TRY(query::get_scalar(bytes));
    query::put_scalar(value.is_null() ? value : map(value), out);
  }
  return out;
}

// Passes each value in the column through `map`, with its row.
Result<event::ColumnPtr> map_column(const Rows& rows, const QuotingColumn& column,
                                    const std::function<ValueView(std::size_t, ValueView)>& map) {
  const event::ColumnPtr stored = rows.column_or_nulls(column.name);
  event::ColumnBuilder out;
  for (std::size_t row = 0; row < rows.rows(); ++row) {
    const ValueView cell = stored->view(row);
    if (cell.is_null() || column.function.empty()) {
      out.append(cell.is_null() ? cell : map(row, cell));
      continue;
    }
    const std::string state =
        TRY(map_state(column.function, cell.as_string(), std::bind_front(std::cref(map), row)));
    out.append_string(state);
  }
  return out.finish();
}

// All values in a column, in the order of map_column().
struct ColumnValues {
  std::vector<std::uint32_t> rows;
  event::ColumnPtr values;
};

Result<ColumnValues> column_values(const Rows& rows, const QuotingColumn& column) {
  ColumnValues found;
  event::ColumnBuilder values;
  TRY(map_column(rows, column, [&](std::size_t row, ValueView value) {
    found.rows.push_back(static_cast<std::uint32_t>(row));
    values.append(value);
    return value;
  }));
  found.values = values.finish();
  return found;
}

using BucketTexts = std::set<std::pair<std::int64_t, std::string>>;

Result<BucketTexts> bucket_texts(const Rows& rows, const QuotingColumn& column) {
  const ColumnValues found = TRY(column_values(rows, column));
  BucketTexts texts;
  for (std::size_t i = 0; i < found.rows.size(); ++i)
    texts.emplace(views::bucket_times(rows)[found.rows[i]], event::text(found.values->view(i)));
  return texts;
}

// Marks the values that only events which match the filter can have had.
Result<> mark_matching_values(const views::Layout& layout, const Rows& rows,
                              const views::KeyFilter& filter, const ColumnValues& found,
                              std::vector<bool>& is_erased) {
  constexpr std::string_view kNumberField = "_value_number#";
  Rows keys(rows.rows());
  keys.set(event::kTime, rows.column_or_nulls(event::kTime));
  for (std::size_t i = 0; i < layout.keys.size(); ++i)
    keys.set(views::key_field(i), rows.column_or_nulls(views::key_field(i)));
  Rows each = keys.take(found.rows);
  each.set(views::key_field(layout.keys.size()), found.values);
  std::vector<std::int64_t> numbers(found.rows.size());
  std::iota(numbers.begin(), numbers.end(), 0);
  each.set(kNumberField, event::Column::ints(std::move(numbers)));
  const Rows matching = TRY(filter.matching(each));
  const event::ColumnPtr marked = matching.column_or_nulls(kNumberField);
  for (const std::int64_t number : marked->int_values())
    is_erased[static_cast<std::size_t>(number)] = true;
  return {};
}

// A key has the counts of other events too, so a common word in it is not enough.
Result<bool> has_filter_value(const ViewRedaction& redaction, const QuotingColumn& column,
                              const std::string& text) {
  const auto is_from = [&](std::string_view field) {
    return !column.read.all() &&
           (column.read.names().contains(std::string(field)) || column.read.may_read(field));
  };
  if (!redaction.values.is_in(text, is_from, true)) return false;
  TRY(redaction.values.drop_surviving(redaction.events));
  return redaction.values.is_in(text, is_from, !column.function.empty());
}

// In the order of map_column().
Result<std::vector<bool>> find_erased_values(const ViewRedaction& redaction, const Rows& rows,
                                             const QuotingColumn& column) {
  const views::Buckets& buckets = redaction.grouping.layout.buckets;
  const metadata::DeleteFilter& filter = redaction.filter;
  const views::TimeRange touched{buckets.floor(filter.from_ns), filter.to_ns};
  const views::TimeRange covered{buckets.ceil(filter.from_ns), buckets.floor(filter.to_ns)};
  const ColumnValues found = TRY(column_values(rows, column));
  const BucketTexts before = TRY(bucket_texts(redaction.with, column));
  const BucketTexts after = TRY(bucket_texts(redaction.without, column));
  std::vector<bool> is_erased(found.rows.size());
  if (column.filter && !found.rows.empty())
    TRY(mark_matching_values(redaction.grouping.layout, rows, *column.filter, found, is_erased));
  for (std::size_t i = 0; i < found.rows.size(); ++i) {
    const ValueView value = found.values->view(i);
    const std::pair cell(views::bucket_times(rows)[found.rows[i]], event::text(value));
    // The smallest and largest numbers are statistics, which stay like the counts.
    const bool is_listed = column.function == "values" || column.function == "mode" ||
                           (!column.function.empty() && value.type() == event::Type::kString);
    if (after.contains(cell) || cell.second == deletes::kRedacted ||
        cell.second == views::kOverflowKey)
      is_erased[i] = false;
    else if (is_listed && before.contains(cell))
      is_erased[i] = true;
    else if (!is_erased[i] && touched.has(cell.first) &&
             !(column.is_decided && covered.has(cell.first)))
      is_erased[i] = TRY(has_filter_value(redaction, column, cell.second));
  }
  return is_erased;
}

}  // namespace

Result<std::optional<Rows>> redact_groups(const ViewRedaction& redaction, const Rows& rows) {
  std::set<std::int64_t> changed;
  Rows result = rows;
  for (const QuotingColumn& column :
       TRY(quoting_columns(redaction.grouping.layout, redaction.filter))) {
    const std::vector<bool> is_erased = TRY(find_erased_values(redaction, rows, column));
    if (std::ranges::count(is_erased, true) == 0) continue;
    std::size_t next = 0;
    const auto replace = [&](std::size_t row, ValueView value) {
      if (!is_erased[next++]) return value;
      changed.insert(views::bucket_times(rows)[row]);
      return ValueView::string(deletes::kRedacted);
    };
    result.set(column.name, TRY(map_column(rows, column, replace)));
  }
  if (changed.empty()) return std::optional<Rows>();
  // This joins the groups that now have the same keys, and computes the results again.
  std::vector<Rows> parts{
      views::filter_buckets(rows, [&](std::int64_t ns) { return !changed.contains(ns); })};
  for (const std::int64_t ns : changed) {
    views::ViewGroups groups(redaction.grouping);
    TRY(groups.add(views::rows_in(result, {ns, ns + 1})));
    parts.push_back(groups.rows());
  }
  return std::optional(views::interleave(std::move(parts)));
}

}  // namespace lynxdb::materializer
