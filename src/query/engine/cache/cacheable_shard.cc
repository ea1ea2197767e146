#include "query/engine/cache/cacheable_shard.h"

#include <algorithm>
#include <utility>

#include "data/event/event_batch.h"
#include "data/event/time/time_expression.h"
#include "query/engine/plan/command_descriptor.h"
#include "query/engine/plan/rewrite.h"
#include "query/engine/run/shard_text.h"
#include "query/engine/stages/timechart_span.h"
#include "query/spl2/printer.h"

namespace lynxdb::query {
namespace {

// Tells whether a command computes its result from its rows alone. The clock gets in through now(),
// and wherever text such as "-1h", in the query or in an event, is read as a time.
struct IsRepeatable {
  bool has_stored_time = true;  // No command so far has replaced `_time`.
  bool trusts_events = false;

  // Commands that are not listed may read other state, such as a lookup table.
  bool operator()(const auto& /*command*/) const { return false; }
  bool operator()(const spl2::FieldsCommand& /*command*/) const { return true; }
  bool operator()(const spl2::RenameCommand& /*command*/) const { return true; }
  bool operator()(const spl2::RexCommand& /*command*/) const { return true; }
  bool operator()(const spl2::RegexCommand& /*command*/) const { return true; }
  bool operator()(const spl2::BinCommand& /*command*/) const { return true; }
  bool operator()(const spl2::DescriptorCommand& command) const {
    return descriptor_of(command).is_repeatable(has_stored_time);
  }
  bool operator()(const spl2::TopCommand& /*command*/) const { return true; }
  bool operator()(const spl2::PatternsCommand& /*command*/) const { return true; }
  bool operator()(const spl2::FacetsCommand& command) const { return holds(command.condition); }
  bool operator()(const spl2::SearchCommand& command) const { return holds(command.expr); }
  bool operator()(const spl2::WhereCommand& command) const { return holds(command.expr); }
  bool operator()(const spl2::EvalCommand& command) const { return all(command.assignments); }
  bool operator()(const spl2::StatsCommand& command) const {
    return all(command.aggregates) && all(command.by);
  }
  bool operator()(const spl2::TimechartCommand& command) const {
    return all(command.aggregates) && (!command.by || holds(*command.by));
  }

  bool all(const auto& parts) const {
    return std::ranges::all_of(parts, [this](const auto& part) { return this->holds(part); });
  }
  bool holds(const spl2::EvalCommand::Assignment& part) const { return holds(part.expr); }
  bool holds(const spl2::Aggregate& part) const { return holds(part.argument); }
  bool holds(const spl2::ByKey& part) const { return holds(part.expr); }
  static bool holds(const spl2::SearchPattern& value) { return !is_relative_time(value.text); }
  bool holds(const spl2::SearchPtr& search) const {
    return (search->field.empty() || all(search->values)) && all(search->args);
  }
  bool holds(const spl2::ExprPtr& expr) const {
    if (expr == nullptr) return true;
    const auto* text = std::get_if<std::string>(&expr->literal);
    return (text == nullptr || !is_relative_time(*text)) && !may_read_clock(*expr) &&
           all(expr->args);
  }

  bool may_read_clock(const spl2::Expr& expr) const {
    using spl2::ExprKind;
    const std::string_view call = expr.kind == ExprKind::kCall ? expr.name : std::string_view();
    if (call == "now" || call == "time" || call == "random") return true;
    if (trusts_events) return false;
    if (call == "strftime" || call == "time_bucket" || call == "relative_time")
      return !has_stored_time || expr.args[0]->kind != ExprKind::kField ||
             expr.args[0]->name != event::kTime;
    const bool compares = expr.kind == ExprKind::kCompare || expr.kind == ExprKind::kIn ||
                          expr.kind == ExprKind::kBetween || call == "nullif";
    // Of two computed operands, one may be a timestamp and the other "now".
    const auto is_computed = [](const auto& arg) { return arg->kind != ExprKind::kLiteral; };
    return compares && std::ranges::count_if(expr.args, is_computed) > 1;
  }

  static bool is_relative_time(std::string_view text) {
    constexpr std::int64_t kYear2100 = 4'102'444'800'000'000'000;
    return event::try_time_expression(text, kYear2100) !=
           event::try_time_expression(text, 2 * kYear2100);
  }
};

spl2::SearchPtr without_time_bounds(const spl2::SearchPtr& search, std::int64_t now_ns,
                                    CacheableShard& shard) {
  spl2::SearchExpr rest{.kind = spl2::SearchKind::kAnd};
  rest.args = search->kind == spl2::SearchKind::kAnd ? search->args : std::vector{search};
  std::erase_if(rest.args, [&](const auto& term) {
    return take_time_bound(*term, now_ns, shard.from_ns, shard.to_ns);
  });
  if (rest.args.empty()) rest.kind = spl2::SearchKind::kAll;
  return std::make_shared<const spl2::SearchExpr>(std::move(rest));
}

}  // namespace

bool depends_only_on_events(const spl2::Command& command) {
  return std::visit(IsRepeatable{.trusts_events = true}, command.node);
}

std::optional<CacheableShard> cacheable_shard(const ScanRequest& scan, std::int64_t now_ns) {
  if (scan.shard_text.empty() || scan.window) return std::nullopt;
  const Result<spl2::Query> parsed = read_shard_text(scan.shard_text, scan.level);
  if (!parsed) return std::nullopt;
  CacheableShard shard{.text = {}, .from_ns = scan.from_ns, .to_ns = scan.to_ns};
  spl2::Pipeline pipeline = *parsed->main;
  bool has_stored_time = true;
  for (spl2::Command& command : pipeline.commands) {
    auto* const search = std::get_if<spl2::SearchCommand>(&command.node);
    if (search != nullptr && has_stored_time)
      search->expr = without_time_bounds(search->expr, now_ns, shard);
    if (auto* timechart = std::get_if<spl2::TimechartCommand>(&command.node))
      timechart->span =
          timechart_span(*timechart, scan.query_from_ns, scan.query_to_ns.value_or(now_ns));
    if (is_transform(command) && !is_filter(command) && !commutes_with_time(command))
      has_stored_time = false;
    if (!std::visit(IsRepeatable{has_stored_time}, command.node)) return std::nullopt;
  }
  shard.text = spl2::to_text(pipeline);
  shard.commands = std::move(pipeline.commands);
  return shard;
}

}  // namespace lynxdb::query
