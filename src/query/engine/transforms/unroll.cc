#include <simdjson.h>

#include <algorithm>
#include <functional>
#include <map>
#include <numeric>
#include <utility>

#include "query/engine/rows/from_function.h"
#include "query/engine/transforms/transforms.h"
#include "query/execution/expression_memory.h"
#include "query/expression/nodes/field.h"

namespace lynxdb::query {
namespace {

// One event's array can have as many elements as it has bytes: without a limit, a few batches of
// hostile events would fill the memory.
constexpr std::size_t kUnrolledRowsMax = 1U << 22U;
constexpr int kNestingMax = 16;  // As in documents: deeper objects stay JSON text.

event::Value scalar_value(simdjson::dom::element element) {
  using simdjson::dom::element_type;
  switch (element.type()) {
    case element_type::BOOL:
      return event::Value::boolean(element.get_bool().value_unsafe());
    case element_type::INT64:
      return event::Value::integer(element.get_int64().value_unsafe());
    case element_type::UINT64:
      return event::Value::floating(static_cast<double>(element.get_uint64().value_unsafe()));
    case element_type::DOUBLE:
      return event::Value::floating(element.get_double().value_unsafe());
    case element_type::STRING:
      return event::Value::string(std::string(element.get_string().value_unsafe()));
    default:
      return {};
  }
}

// Scalars typed, arrays of scalars as lists, everything else as JSON text.
event::Value value_of(simdjson::dom::element element) {
  if (element.is_object()) return event::Value::string(simdjson::minify(element));
  if (!element.is_array()) return scalar_value(element);
  std::vector<event::Value> elements;
  const simdjson::dom::array items = element.get_array().value_unsafe();
  for (const simdjson::dom::element item : items) {
    if (item.is_object() || item.is_array()) return event::Value::string(simdjson::minify(element));
    elements.push_back(scalar_value(item));
  }
  return event::Value::list(std::move(elements));
}

// Row i is row sources[i] of the batch, with row i of `values` in `field`.
event::EventBatch repeat_rows(event::EventBatch batch, std::span<const std::uint32_t> sources,
                              const std::string& field, event::ColumnPtr values) {
  // Or each of its rows would first get a copy of the whole list.
  if (batch.find(field) != nullptr) batch.set(field, event::Column::nulls(batch.rows()));
  event::EventBatch rows = batch.take(sources);
  rows.set(field, std::move(values));
  return rows;
}

// The rows that come out of one batch.
class UnrolledRows {
 public:
  explicit UnrolledRows(std::string field) : field_(std::move(field)) {}

  std::size_t size() const { return sources_.size(); }
  std::size_t member_count() const { return members_.size(); }

  void add(std::uint32_t source, event::ValueView value) {
    sources_.push_back(source);
    values_.append(value);
  }

  void add(std::uint32_t source, simdjson::dom::element element) {
    if (element.is_object()) add_members(field_, element.get_object().value_unsafe(), 1);
    add(source, value_of(element));
  }

  event::EventBatch apply_to(event::EventBatch batch) && {
    event::EventBatch rows = repeat_rows(std::move(batch), sources_, field_, values_.finish());
    for (auto& [name, member] : members_) rows.set(name, member_column(rows, name, member));
    return rows;
  }

 private:
  using Member = std::vector<std::pair<std::size_t, event::Value>>;  // Row and value, ascending.

  // Of the object that is about to become a row. Recursion is bounded by kNestingMax.
  void add_members(const std::string& prefix, simdjson::dom::object object, int depth) {
    for (const simdjson::dom::key_value_pair member : object) {
      if (member.key.empty()) continue;
      const std::string name = prefix + "." + std::string(member.key);
      if (member.value.is_object() && depth < kNestingMax)
        add_members(name, member.value.get_object().value_unsafe(), depth + 1);
      else
        members_[name].emplace_back(size(), value_of(member.value));
    }
  }

  // Rows without that member keep what they had in a field of its name.
  static event::ColumnPtr member_column(const event::EventBatch& rows, const std::string& name,
                                        Member& member) {
    const event::ColumnPtr* before = rows.find(name);
    std::vector<event::Value> values(rows.rows());
    if (before != nullptr)
      for (std::size_t row = 0; row < values.size(); ++row) values[row] = (*before)->value(row);
    for (auto& [row, value] : member) values[row] = std::move(value);
    return event::Column::mixed(std::move(values));
  }

  std::string field_;
  std::vector<std::uint32_t> sources_;
  event::ColumnBuilder values_;
  std::map<std::string, Member> members_;
};

bool may_be_array(event::ValueView value) {
  if (value.type() != event::Type::kString) return false;
  const std::size_t first = value.as_string().find_first_not_of(" \t\r\n");
  return first != std::string_view::npos && value.as_string()[first] == '[';
}

// Of a value in a column of lists or of mixed types, which rows cannot share as they do texts.
std::size_t bytes_of_copy(event::ValueView value) {
  if (value.type() == event::Type::kList) return value.list_size() * sizeof(std::string_view);
  return value.type() == event::Type::kString ? value.as_string().size() : 0;
}

Error too_many_unrolled(const event::EventBatch& batch) {
  return {ErrorCode::kOutOfBudget,
          "unroll: " + std::to_string(batch.rows()) + " events give more than " +
              std::to_string(kUnrolledRowsMax) + " rows",
          "filter the events before unroll"};
}

// The elements of a column of lists are a column already.
Result<event::EventBatch> unroll_lists(event::EventBatch batch, const event::Column& lists,
                                       const std::string& field) {
  const std::span<const std::uint32_t> offsets = lists.offsets();
  const std::size_t nulls = lists.null_count();
  const std::size_t size = offsets[batch.rows()] - offsets[0] + nulls;
  if (size > kUnrolledRowsMax) return too_many_unrolled(batch);
  if (!take_expression_memory(size * batch.field_count() * sizeof(std::string_view)))
    return event::EventBatch();
  std::vector<std::uint32_t> sources(size);
  std::vector<std::uint32_t> elements(nulls == 0 ? 0 : size, event::kNoRow);
  // Each row marks where it begins, and the others follow by sum: lists have any length, and a
  // loop over each would often end where the processor does not expect it.
  for (std::size_t row = 1, at = 0; row < batch.rows(); ++row)
    sources[at += std::max(offsets[row] - offsets[row - 1], 1U)] = 1;
  std::partial_sum(sources.begin(), sources.end(), sources.begin());
  for (std::uint32_t i = 0, next = offsets[0]; i < elements.size(); ++i)
    if (next < offsets[sources[i] + 1]) elements[i] = next++;
  return repeat_rows(std::move(batch), sources, field,
                     nulls == 0 ? event::slice(lists.elements(), offsets[0], size)
                                : event::take(lists.elements(), elements));
}

bool any_to_unroll(const event::Column& column) {
  for (std::size_t row = 0; row < column.size(); ++row) {
    const event::ValueView value = column.view(row);
    if (value.type() == event::Type::kList || may_be_array(value)) return true;
  }
  return false;
}

void add_unrolled(std::uint32_t row, event::ValueView value, simdjson::dom::parser& parser,
                  UnrolledRows& rows) {
  if (value.type() == event::Type::kList) {
    for (std::size_t i = 0; i < value.list_size(); ++i) rows.add(row, value.list_at(i));
    return;
  }
  simdjson::dom::array array;
  if (may_be_array(value) &&
      parser.parse(value.as_string().data(), value.as_string().size()).get(array) ==
          simdjson::SUCCESS &&
      array.size() > 0) {
    for (const simdjson::dom::element element : array) rows.add(row, element);
    return;
  }
  rows.add(row, value);
}

Result<event::EventBatch> unrolled(const std::string& field, event::EventBatch batch) {
  const event::ColumnPtr column = resolve_field(batch, field);
  if (!any_to_unroll(*column)) return batch;
  std::vector<const event::Column*> copied;
  for (const auto& other : batch.fields()) {
    const event::Kind kind = other.column->kind();
    if (other.name != field && (kind == event::Kind::kList || kind == event::Kind::kMixed))
      copied.push_back(other.column.get());
  }
  if (column->kind() == event::Kind::kList && copied.empty())
    return unroll_lists(std::move(batch), *column, field);
  UnrolledRows rows(field);
  simdjson::dom::parser parser;
  for (std::uint32_t row = 0; row < batch.rows(); ++row) {
    const std::size_t before = rows.size();
    add_unrolled(row, column->view(row), parser, rows);
    // What one row takes, apart from its own value.
    std::size_t row_bytes = batch.field_count() * sizeof(std::string_view);
    for (const event::Column* other : copied) row_bytes += bytes_of_copy(other->view(row));
    if (!take_expression_memory((rows.size() - before) * row_bytes)) return event::EventBatch();
    if (rows.size() > kUnrolledRowsMax) return too_many_unrolled(batch);
  }
  // Each member is a column of all rows.
  if (!take_expression_memory(rows.size() * rows.member_count() * sizeof(event::Value)))
    return event::EventBatch();
  return std::move(rows).apply_to(std::move(batch));
}

}  // namespace

TransformPtr make_unroll(const spl2::UnrollCommand& command) {
  return make_transform("unroll", std::bind_front(unrolled, command.field));
}

}  // namespace lynxdb::query
