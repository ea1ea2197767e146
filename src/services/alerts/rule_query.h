// What a rule's SPL2 implies: the type of rule, the labels, and the searches behind an alert.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/result.h"
#include "query/spl2/parser.h"
#include "services/alerts/message_template.h"

namespace lynxdb::alerts {

struct LogqlRule;  // logql_rule.h

struct RuleQuery {
  std::string text{};
  bool is_row_wise = false;
  std::vector<std::string> keys{};  // The columns that identify an alert.
  // Finds at least the events that can affect the result, with their `_time` unchanged.
  std::string inputs{};
  // The result depends on nothing but those events, so all empty windows give the same rows.
  bool is_self_contained = false;
  // Finds the rows to show as evidence. `key_expressions` says how they produce each key.
  std::string evidence{};
  Labels key_expressions{};
  std::string evidence_column = "_raw";
  // Set if `text` is LogQL. Keys, inputs and evidence then come from here, not from the texts
  // above.
  std::shared_ptr<const LogqlRule> logql{};
};

// `by` replaces the keys of the last grouping. The result's texts need neither the dialect nor the
// definitions of `options`. Errors: kInvalidArgument, with a suggestion.
Result<RuleQuery> analyze_query(std::string_view text, std::vector<std::string> by,
                                const spl2::ParseOptions& options = {});

// `evidence`, narrowed to one alert.
std::string evidence_search(const RuleQuery& query, const Labels& keys);

// Long values are cut, and end in a hash that keeps them distinct.
std::string key_text(std::string_view value);
// What key_text() kept of a value, or nullopt if it was not cut.
std::optional<std::string_view> start_of_cut_key(std::string_view key);

// A field name as SPL2. It must not contain a backtick.
std::string field_text(std::string_view name);

}  // namespace lynxdb::alerts
