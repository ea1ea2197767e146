#include "query/plan/like_case.h"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>

namespace lynxdb::query {
namespace {

// Whether `change` is lower() or upper(), and leaves `pattern` as it is. ILIKE folds ASCII alone.
bool keeps_pattern(const spl2::Expr& change, const spl2::Expr& pattern) {
  if (change.kind != spl2::ExprKind::kCall || (change.name != "lower" && change.name != "upper") ||
      pattern.kind != spl2::ExprKind::kLiteral)
    return false;
  const auto* text = std::get_if<std::string>(&pattern.literal);
  const char first = change.name == "lower" ? 'A' : 'a';
  return text != nullptr && std::ranges::none_of(*text, [&](char c) {
           return (c & 0x80) != 0 || (c >= first && c < first + 26);
         });
}

// Nesting is bounded by the parser.
spl2::ExprPtr ignoring_case(const spl2::ExprPtr& condition) {
  using spl2::ExprKind;
  spl2::Expr changed = *condition;
  if (changed.kind == ExprKind::kAnd || changed.kind == ExprKind::kOr ||
      changed.kind == ExprKind::kNot) {
    for (spl2::ExprPtr& arg : changed.args) arg = ignoring_case(arg);
    return std::make_shared<const spl2::Expr>(std::move(changed));
  }
  const bool is_like = changed.kind == ExprKind::kLike ||
                       (changed.kind == ExprKind::kCall && changed.name == "like");
  if (!is_like || !keeps_pattern(*changed.args[0], *changed.args[1])) return condition;
  changed.kind = ExprKind::kILike;
  changed.name.clear();
  changed.call_text.clear();
  changed.args[0] = condition->args[0]->args[0];
  return std::make_shared<const spl2::Expr>(std::move(changed));
}

}  // namespace

void ignore_case_instead_of_changing_it(PlannedCommands& commands) {
  for (PlannedCommand& planned : commands) {
    if (!is_filter(planned.command)) return;
    if (auto* where = std::get_if<spl2::WhereCommand>(&planned.command.node))
      where->expr = ignoring_case(where->expr);
  }
}

}  // namespace lynxdb::query
