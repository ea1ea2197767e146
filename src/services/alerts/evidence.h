// The log lines behind an alert, in either language.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "query/logql/syntax/ast.h"
#include "services/alerts/state.h"

namespace lynxdb::alerts {

struct LogqlRule;  // logql_rule.h

// For people. The text is empty if the alert has no lines behind it.
struct EvidenceSearch {
  std::string text{};
  spl2::Dialect dialect = spl2::Dialect::kLynx;
  std::int64_t from_ns = 0;
  std::int64_t to_ns = 0;
};
EvidenceSearch search_behind(const RuleQuery& query, const Alert& alert);

// One range of a LogQL rule, narrowed to the labels of an alert.
struct LogqlEvidence {
  logql::LogQuery logs{};
  std::int64_t from_ns = 0;
  std::int64_t to_ns = 0;
  bool has_all_keys = true;  // Every line that it finds has all of the alert's keys.
};

// The ranges that can have given a series with these labels; there are several only with `or`.
// `from_ns` and `to_ns` are those of the alert.
std::vector<LogqlEvidence> logql_evidence(const LogqlRule& rule, Labels keys, std::int64_t from_ns,
                                          std::int64_t to_ns);

}  // namespace lynxdb::alerts
