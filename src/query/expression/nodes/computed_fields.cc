#include "query/expression/nodes/computed_fields.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "data/event/label_fields.h"
#include "data/event/stream_marks.h"
#include "query/execution/query_scopes.h"
#include "query/expression/nodes/columns.h"
#include "query/expression/nodes/field.h"
#include "query/expression/nodes/json_path.h"
#include "query/expression/nodes/level.h"

namespace lynxdb::query {

namespace {

bool is_error_level(ValueView level) {
  static const std::optional<std::size_t> kError = spl2::level_place("error");
  return level.type() == Type::kString && spl2::level_place(level.as_string()) >= kError;
}

bool is_server_error(ValueView status) {
  const ValueView code = event::to_number(status);
  if (code.type() == Type::kInt) return code.as_int() >= 500 && code.as_int() < 600;
  return code.type() == Type::kFloat && code.as_float() >= 500 && code.as_float() < 600;
}

void mark_errors(const Column& column, bool (*is_error)(ValueView),
                 std::vector<std::uint8_t>& errors) {
  const auto mark = [&](const auto& test) {
    const std::vector<std::uint8_t> nulls = column.null_flags();
    const std::span<std::uint8_t> marks(errors);
    for (std::size_t row = 0; row < marks.size(); ++row)
      marks[row] |= static_cast<std::uint8_t>(test(row) && nulls[row] == 0);
  };
  if (column.kind() == Kind::kNull) return;
  if (column.kind() == Kind::kInt && is_error == is_server_error)
    return mark(
        [codes = column.int_values()](auto row) { return codes[row] >= 500 && codes[row] < 600; });
  if (column.kind() != Kind::kDictionary)
    return mark([&](auto row) { return is_error(column.view(row)); });
  // After a selective filter the dictionary may be larger than the rows that use it.
  const std::size_t entries = column.dictionary()->size();
  if (entries > errors.size()) return mark([&](auto row) { return is_error(column.view(row)); });
  std::vector<std::uint8_t> of_entries(entries);
  mark_errors(*column.dictionary(), is_error, of_entries);
  mark([&, codes = column.codes()](auto row) {
    return codes[row] < entries && of_entries[codes[row]] != 0;
  });
}

ColumnPtr compute_error(const EventBatch& batch) {
  std::vector<std::uint8_t> errors(batch.rows());
  mark_errors(*resolve_field(batch, kLevelField), is_error_level, errors);
  for (const std::string_view name : event::kStatusFields)
    if (const ColumnPtr* statuses = batch.find(name))
      mark_errors(**statuses, is_server_error, errors);
  return Column::bools(std::move(errors));
}

ColumnPtr without_empty_texts(const ColumnPtr& column) {
  const Column& texts = column->kind() == Kind::kDictionary ? *column->dictionary() : *column;
  if (texts.kind() == Kind::kString && std::ranges::count(texts.string_values(), "") == 0)
    return column;
  std::vector<std::uint32_t> rows(column->size());
  for (std::uint32_t row = 0; row < rows.size(); ++row) {
    const ValueView value = column->view(row);
    rows[row] = value.type() == Type::kString && value.as_string().empty() ? event::kNoRow : row;
  }
  return event::take(column, rows);
}

bool begins_object(ValueView value) {
  return value.type() == Type::kString && value.as_string().starts_with('{');
}

// Null if the object has none.
event::Value inner_message(std::string_view object) {
  static const auto kPaths = [] {
    std::vector<std::pair<std::string, JsonPath>> paths;
    for (const std::string_view name : event::kInnerMessageFields)
      paths.emplace_back('"' + std::string(name) + '"', *JsonPath::parse(name));
    return paths;
  }();
  for (const auto& [quoted, path] : kPaths) {
    if (object.find(quoted) == std::string_view::npos) continue;
    event::Value inner = path.extract(object);
    const ValueView text = inner;
    if (text.type() == Type::kString && !text.as_string().empty() && !begins_object(text))
      return inner;
  }
  return {};
}

ColumnPtr with_inner_messages(const ColumnPtr& messages) {
  if (messages->kind() == Kind::kDictionary) return map_dictionary(messages, with_inner_messages);
  std::size_t first = 0;
  while (first < messages->size() && !begins_object(messages->view(first))) ++first;
  if (first == messages->size()) return messages;
  event::ColumnBuilder out;
  out.add_owner(messages);
  for (std::size_t row = 0; row < messages->size(); ++row) {
    const ValueView outer = messages->view(row);
    const auto inner = begins_object(outer) ? inner_message(outer.as_string()) : event::Value();
    if (inner.is_null() && outer.type() == Type::kString)
      out.append_borrowed_string(outer.as_string());
    else
      out.append(inner.is_null() ? outer : ValueView(inner));
  }
  return out.finish();
}

// For each row, the first value that `prepare` leaves of these fields, and else that of `last`.
ColumnPtr first_of_fields(const EventBatch& batch, std::span<const std::string_view> names,
                          ColumnPtr (*prepare)(const ColumnPtr&), std::string_view last) {
  std::vector<ColumnPtr> columns;
  const auto is_complete = [&] { return !columns.empty() && !columns.back()->has_nulls(); };
  for (const std::string_view name : names)
    if (const ColumnPtr* column = is_complete() ? nullptr : batch.find(name))
      columns.push_back(prepare(*column));
  if (!is_complete()) columns.push_back(resolve_field(batch, last));
  return columns.size() == 1 ? columns.front() : first_present(columns);
}

std::vector<std::string> names_before(std::span<const std::string_view> names,
                                      std::vector<std::string> rest) {
  rest.insert(rest.begin(), names.begin(), names.end());
  return rest;
}

}  // namespace

OwnFieldsOnly::OwnFieldsOnly() { ++query_scopes.own_fields_only; }
OwnFieldsOnly::~OwnFieldsOnly() { --query_scopes.own_fields_only; }

bool is_computed_field(std::string_view name) {
  return name.starts_with('_') && std::ranges::count(event::kComputedFields, name) > 0 &&
         query_scopes.own_fields_only == 0;
}

ColumnPtr compute_field(const EventBatch& batch, std::string_view name) {
  if (name == event::kComputedError) return compute_error(batch);
  if (name == event::kComputedService)
    return first_of_fields(batch, event::kServiceFields, without_empty_texts, event::kSource);
  return first_of_fields(batch, event::kMessageFields, with_inner_messages, event::kRaw);
}

const std::vector<std::string>& computed_from(std::string_view name) {
  static const auto kOfError = names_before(event::kStatusFields, stored_fields_of(kLevelField));
  static const auto kOfService = names_before(event::kServiceFields, {std::string(event::kSource)});
  static const auto kOfMessage = names_before(event::kMessageFields, {std::string(event::kRaw)});
  if (name == event::kComputedError) return kOfError;
  return name == event::kComputedService ? kOfService : kOfMessage;
}

ColumnPtr compute_tenant_unattached(const EventBatch& batch) {
  const event::NameLists names(batch.column(event::kLabelNames), batch.rows());
  std::vector<std::uint32_t> of_lists(names.lists.size());
  for (std::size_t i = 0; i < of_lists.size(); ++i)
    event::for_each_entry(names.lists[i], [&](std::string_view entry) {
      if (entry == kTenant) of_lists[i] = event::kNoRow;
    });
  std::vector<std::uint32_t> rows = names.list_of_row;
  for (std::uint32_t& row : rows) row = of_lists[row];
  return event::take(Column::bools(std::vector<std::uint8_t>{1}), rows);
}

// Nesting is bounded by the parser.
spl2::SearchPtr with_own_fields(const spl2::SearchExpr& search) {
  spl2::SearchExpr own = search;
  for (spl2::SearchPtr& arg : own.args) arg = with_own_fields(*arg);
  if (is_computed_field(own.field)) own.field += "{}";
  return std::make_shared<spl2::SearchExpr>(std::move(own));
}

}  // namespace lynxdb::query
