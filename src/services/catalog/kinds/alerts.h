// The kind `alerts`: a group of alert rules, as `alerts: NAME` or in Prometheus' `groups:` form.
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

#include "services/alerts/rule.h"
#include "services/catalog/definition.h"
#include "services/catalog/kinds/macros.h"

namespace lynxdb::catalog {

extern const Kind kAlertsKind;

// The group's keys, whichever form the document has. Its name, as written, is under
// `alerts`.
Result<Node> group_of(const Node& document);

// With null `definitions`, a query that calls macros is not checked, and its rule cannot be run.
// Errors: kInvalidArgument, with a line and a remedy; kOutOfBudget once the expanded queries exceed
// `query_bytes_max` together; kCancelled once base::must_stop().
Result<std::vector<alerts::Rule>> read_rules(const Node& document, Warnings& warnings,
                                             const QueryDefinitionsPtr& definitions = nullptr,
                                             std::size_t query_bytes_max = SIZE_MAX);
// Of a stored definition.
Result<std::vector<alerts::Rule>> read_rules(std::string_view text,
                                             const QueryDefinitionsPtr& definitions = nullptr,
                                             std::size_t query_bytes_max = SIZE_MAX);
// Every node parses all rules, so those of a restricted audience may not grow without bound
// through aliases and macros. Errors: kConflict.
Result<> check_expanded_rules(const Proposal& proposal);
// The alert rules of files that may hold other kinds too; their macros add to `definitions`.
// Errors: the first one, or that there is no rule.
Result<std::vector<alerts::Rule>> read_rule_files(std::span<const SourceFile> files,
                                                  const QueryDefinitionsPtr& definitions = nullptr);

}  // namespace lynxdb::catalog
