// The kind `alerts`: a group of alert rules, as `alerts: NAME` or in Prometheus' `groups:` form.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "services/alerts/rule.h"
#include "services/catalog/definition.h"
#include "services/catalog/kinds/macros.h"

namespace lynxdb::catalog {

extern const Kind kAlertsKind;

// The group's keys, whichever form the document has. Its name is under `alerts`.
Result<Node> group_of(const Node& document);

// With null `definitions`, a query that calls macros is not checked, and its rule cannot be run.
// Errors: kInvalidArgument, with a line and a remedy.
Result<std::vector<alerts::Rule>> read_rules(const Node& document,
                                             std::vector<std::string>& warnings,
                                             const QueryDefinitionsPtr& definitions = nullptr);
// Of a stored definition.
Result<std::vector<alerts::Rule>> read_rules(std::string_view text,
                                             const QueryDefinitionsPtr& definitions = nullptr);
// Of files that may hold other kinds too; their macros add to `definitions`.
// Errors: the first one, or that there is no rule.
Result<std::vector<alerts::Rule>> read_rule_files(std::span<const SourceFile> files,
                                                  const QueryDefinitionsPtr& definitions = nullptr);

}  // namespace lynxdb::catalog
