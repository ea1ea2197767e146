// Rules whose query is LogQL: each tick is an instant query, and each of its series an alert.
// The query is translated for every run, because its SPL2 depends on the tick and on the settings.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "query/engine/logql/translate.h"
#include "query/logql/syntax/ast.h"
#include "services/alerts/rule.h"

namespace lynxdb::alerts {

// Loki's name for its tenant when it has only one. It includes the events that have none.
inline constexpr std::string_view kOnlyLokiTenant = "fake";

struct LogqlRule {
  logql::ExprPtr expr{};
  std::optional<std::string> tenant{};    // It reads only this tenant's events.
  std::vector<logql::LogQuery> inputs{};  // Distinct.
  // All its ranges lie within (tick - oldest_ns, tick - newest_ns]. Both are 0 if it has none.
  std::int64_t oldest_ns = 0;
  std::int64_t newest_ns = 0;

  query::LogqlScope scope(const spl2::ParseOptions& parsing) const;
};

// A copy of `expr`, on each of whose ranges `visit` was called, from left to right.
logql::ExprPtr with_ranges(logql::Expr expr,
                           const std::function<void(logql::RangeAggregation&)>& visit);

// Errors: kInvalidArgument, with a suggestion.
Result<RuleQuery> analyze_logql(std::string_view text, std::optional<std::string> tenant);

// Empty unless it is a LogQL rule with a tenant.
inline std::string loki_tenant_of(const Rule& rule) {
  return rule.query.logql == nullptr ? "" : rule.query.logql->tenant.value_or("");
}

// The same query for log files, which stand in for every index and tenant that it names.
Result<RuleQuery> query_for_files(const RuleQuery& query);

// Sets the window of a LogQL rule to the one that holds all its ranges.
void fit_window_to_ranges(Rule& rule);

// An alert's keys, from a series' labels as the engine encodes them. Errors: kCorruption.
Result<Labels> series_keys(std::string_view encoded);

}  // namespace lynxdb::alerts
