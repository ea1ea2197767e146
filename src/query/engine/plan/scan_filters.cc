#include "query/engine/plan/scan_filters.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <set>
#include <utility>

#include "query/engine/plan/command_descriptor.h"
#include "query/engine/plan/matched_fields.h"
#include "query/engine/plan/row_condition.h"
#include "query/engine/transforms/scalar_condition.h"
#include "query/engine/transforms/transforms.h"
#include "query/expression/compile.h"
#include "query/expression/nodes/field.h"
#include "query/spl2/printer.h"

namespace lynxdb::query {

std::set<std::string> stored_fields(const FieldSet& read) {
  std::set<std::string> stored;
  for (const std::string& name : read.names())
    for (std::string& field : stored_fields_of(name)) stored.insert(std::move(field));
  return stored;
}

std::vector<std::string> stored_list(const FieldSet& read) {
  return std::ranges::to<std::vector>(stored_fields(read));
}

namespace {

// --- search

std::optional<IntRange> ints_of(const spl2::SearchExpr& expr, std::int64_t now_ns) {
  if (expr.kind != spl2::SearchKind::kCompare || expr.op == spl2::Op::kNe) return std::nullopt;
  const spl2::SearchPattern& value = expr.values.front();
  return expr.op == spl2::Op::kEq ? equals_condition(value, now_ns)->ints()
                                  : order_condition(expr.op, value, now_ns)->ints();
}

// Nesting is bounded by the parser.
void add(const spl2::SearchExpr& expr, std::int64_t now_ns, std::vector<ScanFilter>& filters) {
  if (expr.kind == spl2::SearchKind::kAll) return;
  if (expr.kind == spl2::SearchKind::kAnd) {
    for (const spl2::SearchPtr& arg : expr.args) add(*arg, now_ns, filters);
    return;
  }
  filters.push_back({.fields = stored_list(fields_of(expr)),
                     .keep = *make_search(expr, now_ns),
                     .ints = ints_of(expr, now_ns),
                     .text = spl2::to_text(expr),
                     .matched = matched_fields(expr),
                     .condition = std::make_shared<RowCondition>(row_condition(expr, now_ns))});
}

// --- where

std::optional<IntRange> ints_of(const spl2::Expr& expr, std::int64_t now_ns) {
  if (expr.kind != spl2::ExprKind::kCompare || expr.op == spl2::Op::kNe) return std::nullopt;
  const bool left = expr.args[0]->kind == spl2::ExprKind::kField;
  if (left == (expr.args[1]->kind == spl2::ExprKind::kField)) return std::nullopt;
  const spl2::Literal& literal = expr.args[left ? 1 : 0]->literal;
  if (expr.args[left ? 1 : 0]->kind != spl2::ExprKind::kLiteral) return std::nullopt;
  if (!expr.args[left ? 1 : 0]->name.empty()) return std::nullopt;  // Beyond 64 bits.

  spl2::SearchPattern number;
  if (const auto* integer = std::get_if<std::int64_t>(&literal)) {
    number.text = std::to_string(*integer);
  } else if (const auto* real = std::get_if<double>(&literal)) {
    number.text = fmt::format("{}", *real);
  } else {
    return std::nullopt;
  }
  number.pieces = {number.text};
  return order_condition(left ? expr.op : mirrored(expr.op), number, now_ns)->ints();
}

// Null: it is none for a source.
ExpressionPtr compiled_filter(const spl2::Expr& expr, std::int64_t now_ns) {
  const FieldSet read = fields_of(expr);
  if (read.all() || read.names().empty()) return nullptr;
  Result<ExpressionPtr> compiled = compile(expr, now_ns);
  return compiled ? std::move(*compiled) : nullptr;
}

void add(const spl2::Expr& expr, std::int64_t now_ns, std::vector<ScanFilter>& filters) {
  if (expr.kind == spl2::ExprKind::kAnd) {
    for (const spl2::ExprPtr& arg : expr.args) add(*arg, now_ns, filters);
    return;
  }
  ExpressionPtr compiled = compiled_filter(expr, now_ns);
  if (compiled == nullptr) return;
  std::optional<RowCondition> parts = row_condition(expr, now_ns);
  filters.push_back(
      {.fields = stored_list(fields_of(expr)),
       .keep = make_where(std::move(compiled)),
       .ints = ints_of(expr, now_ns),
       .text = spl2::to_text(expr),
       .matched = matched_fields(expr),
       .condition = parts ? std::make_shared<RowCondition>(*std::move(parts)) : nullptr});
}

}  // namespace

bool has_all_parts_as_filters(const spl2::Expr& condition, std::int64_t now_ns) {
  if (condition.kind != spl2::ExprKind::kAnd) return compiled_filter(condition, now_ns) != nullptr;
  return std::ranges::all_of(condition.args, [&](const spl2::ExprPtr& part) {
    return has_all_parts_as_filters(*part, now_ns);
  });
}

std::optional<ScanFilter> descriptor_filter(const spl2::Command& command, std::int64_t now_ns) {
  const CommandDescriptor* descriptor = find_descriptor(command);
  if (descriptor == nullptr || !is_filter(command)) return std::nullopt;
  const FieldSet read = fields_before(command, {});
  if (read.names().empty()) return std::nullopt;
  CompileContext context;
  context.now_ns = now_ns;
  Result<TransformPtr> keep = descriptor->build_transform(context);
  if (!keep) return std::nullopt;
  return ScanFilter{
      .fields = stored_list(read), .keep = *std::move(keep), .text = descriptor->text()};
}

std::vector<ScanFilter> scan_filters(const PlannedCommands& commands, std::int64_t now_ns) {
  std::vector<ScanFilter> filters;
  for (const PlannedCommand& planned : commands) {
    const CommandDescriptor* const descriptor = find_descriptor(planned.command);
    if (!is_filter(planned.command)) {
      if (descriptor != nullptr) descriptor->revise_filters(filters);
      break;
    }
    if (const auto* search = std::get_if<spl2::SearchCommand>(&planned.command.node)) {
      add(*search->expr, now_ns, filters);
    } else if (const auto* where = std::get_if<spl2::WhereCommand>(&planned.command.node)) {
      add(*where->expr, now_ns, filters);
    } else if (const auto* regex = std::get_if<spl2::RegexCommand>(&planned.command.node)) {
      Result<TransformPtr> keep = make_regex(*regex);
      if (!keep) continue;
      std::optional<RowCondition> parts;
      if (regex->field == event::kRaw) parts = row_condition(as_condition(*regex), now_ns);
      if (parts && regex->negated)
        parts = RowCondition{.join = RowCondition::Join::kNot, .parts = {*std::move(parts)}};
      filters.push_back(
          {.fields = stored_list(fields_before(planned.command, {})),
           .keep = std::move(*keep),
           .text = spl2::to_text(planned.command),
           .matched = matched_fields(*regex),
           .condition = parts ? std::make_shared<RowCondition>(*std::move(parts)) : nullptr});
    } else if (std::optional<ScanFilter> filter = descriptor_filter(planned.command, now_ns)) {
      filters.push_back(*std::move(filter));
      descriptor->revise_filters(filters);
    } else {
      break;
    }
  }
  return filters;
}

}  // namespace lynxdb::query
