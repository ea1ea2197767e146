#include "services/alerts/empty_keys.h"

#include <memory>
#include <ranges>
#include <utility>
#include <variant>
#include <vector>

#include "query/engine/parse_query.h"
#include "query/spl2/printer.h"
#include "services/alerts/logql_rule.h"

namespace lynxdb::alerts {
namespace {

LogqlRule drop_empty_labels(LogqlRule rule, const std::set<std::string>& names) {
  logql::LabelListStage drop;
  for (const std::string& name : names) drop.matchers.push_back({name, logql::MatchOp::kEqual, ""});
  rule.expr = with_ranges(*rule.expr, [&](logql::RangeAggregation& range) {
    range.logs.stages.push_back({.node = drop});
  });
  return rule;
}

spl2::ExprPtr call_expr(std::string name, std::vector<spl2::ExprPtr> arguments) {
  spl2::Expr call{.kind = spl2::ExprKind::kCall, .name = std::move(name)};
  call.args = std::move(arguments);
  return std::make_shared<const spl2::Expr>(std::move(call));
}

// nullif() alone would lose a whole list for one empty element.
spl2::ExprPtr null_if_empty(const spl2::ExprPtr& value) {
  const auto empty = std::make_shared<const spl2::Expr>(spl2::Expr{.literal = std::string()});
  const spl2::ExprPtr text = call_expr("nullif", {call_expr("tostring", {value}), empty});
  return call_expr("case", {call_expr("isnotnull", {text}), value});
}

spl2::Pipeline nullify_empty_keys(spl2::Pipeline pipeline, std::set<std::string> names) {
  for (spl2::Command& command : std::views::reverse(pipeline.commands)) {
    if (const auto* rename = std::get_if<spl2::RenameCommand>(&command.node))
      for (const spl2::RenameCommand::Pair& pair : std::views::reverse(rename->pairs))
        if (names.erase(pair.to) > 0) names.insert(pair.from);
    if (auto* stats = std::get_if<spl2::StatsCommand>(&command.node))
      for (spl2::ByKey& key : stats->by)
        if (names.contains(key.output)) key.expr = null_if_empty(key.expr);
  }
  return pipeline;
}

}  // namespace

RuleQuery merge_empty_keys(RuleQuery query, const std::set<std::string>& keys,
                           const spl2::ParseOptions& parsing) {
  if (query.logql != nullptr) {
    query.logql = std::make_shared<const LogqlRule>(drop_empty_labels(*query.logql, keys));
    return query;
  }
  auto parsed = query::parse_query(query.text, parsing);
  if (auto* tree = std::get_if<spl2::Query>(&parsed)) {
    tree->main = std::make_shared<const spl2::Pipeline>(nullify_empty_keys(*tree->main, keys));
    query.text = spl2::to_text(*tree);
  }
  return query;
}

}  // namespace lynxdb::alerts
