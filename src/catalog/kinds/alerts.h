// The kind `alerts`: a group of alert rules, as `alerts: NAME` or in Prometheus' `groups:` form.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "alerts/rule.h"
#include "catalog/definition.h"

namespace lynxdb::catalog {

extern const Kind kAlertsKind;

// The group's keys, whichever form the document has. Its name is under `alerts`.
Result<Node> group_of(const Node& document);

// Errors: kInvalidArgument, with a line and a remedy.
Result<std::vector<alerts::Rule>> read_rules(const Node& document,
                                             std::vector<std::string>& warnings);
// Of a stored definition.
Result<std::vector<alerts::Rule>> read_rules(std::string_view text);
// Of files that may hold other kinds too. Errors: the first one, or that there is no rule.
Result<std::vector<alerts::Rule>> read_rule_files(std::span<const SourceFile> files);

}  // namespace lynxdb::catalog
