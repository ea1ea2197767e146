// mvmap, mvzip, mvrange, mvreverse.
#include <algorithm>
#include <array>
#include <utility>

#include "platform/base/units.h"
#include "query/execution/execution.h"
#include "query/execution/expression_memory.h"
#include "query/execution/interrupted.h"
#include "query/expression/functions/elements.h"
#include "query/expression/nodes/field.h"
#include "query/expression/nodes/values.h"

namespace lynxdb::query {
namespace {

// Evaluates the body on a batch that has one row for each element.
class MapElements final : public Expression {
 public:
  MapElements(std::string field, ExpressionPtr lists, ExpressionPtr body)
      : Expression({lists, body}),
        field_(std::move(field)),
        lists_(std::move(lists)),
        body_(std::move(body)) {
    std::set<std::string> names;
    body_->collect_fields(names);
    for (const std::string& name : names)
      for (std::string& stored : stored_fields_of(name)) others_.insert(std::move(stored));
    others_.erase(field_);
  }

  event::ColumnPtr evaluate(const event::EventBatch& batch) const override {
    const event::ColumnPtr lists = lists_->evaluate(batch);
    event::ColumnBuilder out;
    for (std::size_t begin = 0; begin < batch.rows() && !interrupted();) {
      std::size_t end = begin;
      for (std::size_t count = 0; end < batch.rows() && count < kBatchRows; ++end)
        count += element_count(lists->view(end));
      if (!map_rows(batch, *lists, begin, end, out)) break;
      begin = end;
    }
    out.append_nulls(batch.rows() - out.size());
    return out.finish();
  }

 private:
  // Null when the query's memory is used up.
  event::ColumnPtr results_of(const event::EventBatch& batch, const event::Column& lists,
                              std::size_t begin, std::size_t end) const {
    std::vector<std::uint32_t> rows;
    event::ColumnBuilder elements;
    for (std::size_t row = begin; row < end; ++row)
      for (std::size_t i = 0; i < element_count(lists.view(row)); ++i) {
        if (interrupted_before(1)) return nullptr;
        rows.push_back(static_cast<std::uint32_t>(row));
        elements.append(element_at(lists.view(row), i));
      }
    event::EventBatch expanded(rows.size());
    expanded.set(field_, elements.finish());
    for (const std::string& name : others_) {
      const event::ColumnPtr* column = batch.find(name);
      if (column == nullptr) continue;
      // Other columns share their text.
      const event::Kind kind = (*column)->kind();
      if (kind == event::Kind::kList || kind == event::Kind::kMixed)
        for (const std::uint32_t row : rows)
          if (!take_expression_memory(made_bytes((*column)->view(row)))) return nullptr;
      expanded.set(name, event::take(*column, rows));
    }
    return body_->evaluate(expanded);
  }

  bool map_rows(const event::EventBatch& batch, const event::Column& lists, std::size_t begin,
                std::size_t end, event::ColumnBuilder& out) const {
    const event::ColumnPtr results = results_of(batch, lists, begin, end);
    if (results == nullptr) return false;
    std::size_t next = 0;
    for (std::size_t row = begin; row < end; ++row) {
      const event::ValueView list = lists.view(row);
      if (list.type() != event::Type::kList) {
        out.append(list.is_null() ? list : results->view(next++));
        continue;
      }
      std::vector<event::Value> values;
      std::size_t bytes = 0;
      for (std::size_t i = 0; i < list.list_size() && fits_as_value(bytes); ++i) {
        values.push_back(results->value(next + i));
        bytes += made_bytes(values.back());
      }
      next += list.list_size();
      append_made(std::move(values), out);
    }
    return true;
  }

  const std::string field_;
  const ExpressionPtr lists_;
  const ExpressionPtr body_;
  std::set<std::string> others_;
};

const spl2::Expr* first_field_in(const spl2::Expr& expr) {
  if (expr.kind == spl2::ExprKind::kField) return &expr;
  for (const spl2::ExprPtr& arg : expr.args)
    if (const spl2::Expr* field = first_field_in(*arg)) return field;
  return nullptr;
}

Result<ExpressionPtr> build_mvmap(FunctionArguments arguments, const FunctionContext& context) {
  const spl2::Expr* field = context.written.empty() ? nullptr : first_field_in(*context.written[0]);
  if (field == nullptr)
    return context.at_argument(
        0, {ErrorCode::kInvalidArgument, "mvmap() needs a field, which stands for each element",
            "mvmap(ports, ports + 1)"});
  return ExpressionPtr(
      std::make_shared<MapElements>(field->name, std::move(arguments[0]), std::move(arguments[1])));
}

void mvzip_row(RowValues values, event::ColumnBuilder& out) {
  const std::string delimiter = values.size() > 2 ? event::text(single(values[2])) : ",";
  std::vector<event::Value> pairs;
  std::size_t bytes = 0;
  for (std::size_t i = 0; i < std::min(element_count(values[0]), element_count(values[1])); ++i) {
    pairs.push_back(event::Value::string(event::text(element_at(values[0], i)) + delimiter +
                                         event::text(element_at(values[1], i))));
    bytes += made_bytes(pairs.back());
    if (!fits_as_value(bytes)) return out.append_null();
  }
  if (values[0].type() != event::Type::kList && values[1].type() != event::Type::kList)
    return append_made(pairs.front().as_string(), out);
  append_made(std::move(pairs), out);
}

void append_concatenated(event::ValueView value, std::string& text) {
  if (value.type() == event::Type::kTimestamp)
    event::append_float(event::epoch_seconds(value.as_int()), text);
  else
    event::append_text(value, text);
}

void mvconcat_row(RowValues values, event::ColumnBuilder& out) {
  const std::size_t left = element_count(values[0]);
  const std::size_t right = element_count(values[1]);
  if (left > 1 && right > 1) return out.append_null();
  std::vector<event::Value> texts;
  std::size_t bytes = 0;
  for (std::size_t i = 0; i < left * right; ++i) {
    std::string text;
    append_concatenated(element_at(values[0], i % left), text);
    append_concatenated(element_at(values[1], i % right), text);
    if (left == right) return append_made(text, out);
    bytes += made_bytes(texts.emplace_back(event::Value::string(std::move(text))));
    if (!fits_as_value(bytes)) return out.append_null();
  }
  append_made(std::move(texts), out);
}

// A number, or a duration in seconds.
event::ValueView range_step(event::ValueView step) {
  constexpr std::int64_t kNsPerSecond = 1'000'000'000;
  const event::ValueView number = event::to_number(step);
  if (!number.is_null() || step.type() != event::Type::kString) return number;
  const std::optional<std::int64_t> ns = base::parse_duration_ns(step.as_string());
  if (!ns) return {};
  return *ns % kNsPerSecond == 0 ? event::ValueView::integer(*ns / kNsPerSecond)
                                 : event::ValueView::floating(event::epoch_seconds(*ns));
}

template <std::int64_t kElementsMax>
void mvrange_row(RowValues values, event::ColumnBuilder& out) {
  const event::ValueView first = event::to_number(single(values[0]));
  const event::ValueView end = event::to_number(single(values[1]));
  const event::ValueView step =
      values.size() > 2 ? range_step(single(values[2])) : event::ValueView::integer(1);
  if (first.is_null() || end.is_null() || step.is_null()) return out.append_null();
  const int direction = event::sort_compare(step, event::ValueView::integer(0));
  std::vector<event::Value> numbers;
  std::string unused;
  for (std::int64_t i = 0; i < kElementsMax && direction != 0; ++i) {
    if (!fits_as_value(numbers.size() * sizeof(event::Value)) || interrupted())
      return out.append_null();
    const event::ValueView offset =
        arithmetic_values(spl2::Op::kMul, step, event::ValueView::integer(i), unused);
    const event::ValueView number = arithmetic_values(spl2::Op::kAdd, first, offset, unused);
    const int order = event::sort_compare(number, end);
    if (number.is_null() || (direction > 0 ? order >= 0 : order <= 0)) break;
    numbers.push_back(number.to_value());
  }
  append_made(std::move(numbers), out);
}

Result<ExpressionPtr> build_mvrange(FunctionArguments arguments, const FunctionContext& context) {
  return context.rules.has_whole_ranges()
             ? build_by_row<mvrange_row<INT64_MAX>, ListMode::kWhole>(std::move(arguments), context)
             : build_by_row<mvrange_row<10'000>, ListMode::kWhole>(std::move(arguments), context);
}

void mvreverse_row(RowValues values, event::ColumnBuilder& out) {
  if (values[0].type() != event::Type::kList) return out.append(values[0]);
  std::vector<event::Value> elements = values[0].to_value().as_list();
  std::ranges::reverse(elements);
  append_made(std::move(elements), out);
}

constexpr std::array kListBuildingFunctions = {
    Function{"mvmap", 2, 2, build_mvmap},
    Function{"mvconcat", 2, 2, build_by_row<mvconcat_row, ListMode::kWhole>},
    Function{"mvzip", 2, 3, build_by_row<mvzip_row, ListMode::kWhole>},
    Function{"mvrange", 2, 3, build_mvrange},
    Function{"mvreverse", 1, 1, build_by_row<mvreverse_row, ListMode::kWhole>},
};

}  // namespace

std::span<const Function> list_building_functions() { return kListBuildingFunctions; }

}  // namespace lynxdb::query
