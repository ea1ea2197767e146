#include "services/alerts/evidence.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>
#include <variant>

#include "platform/base/text.h"
#include "query/engine/logql/translate.h"
#include "query/logql/labels/labels.h"
#include "query/logql/syntax/printer.h"
#include "services/alerts/logql_rule.h"

namespace lynxdb::alerts {
namespace {

// What an alert's labels tell about the series of a part of its query.
struct KnownLabels {
  Labels values{};          // Empty for a label that the series lack.
  bool is_complete = true;  // The series has no others.
  bool has_all_keys = true;

  void forget(const std::string& name) {
    if (values.erase(name) > 0) has_all_keys = false;
    is_complete = false;
  }

  // Continues below an aggregation. False if that cannot have given these labels.
  bool ungroup(const logql::Grouping& grouping) {
    for (const auto& [name, value] : values)
      if (!value.empty() && (std::ranges::count(grouping.labels, name) > 0) == grouping.is_without)
        return false;
    if (is_complete && !grouping.is_without)
      for (const std::string& name : grouping.labels) values.try_emplace(name);
    is_complete = false;
    return true;
  }
};

logql::Matcher key_matcher(const std::string& name, const std::string& value) {
  const std::optional<std::string_view> start = start_of_cut_key(value);
  if (!start) return {name, logql::MatchOp::kEqual, value};
  const std::string regex = "(?s)" + base::backslashed(*start, R"(\.+*?()|[]{}^$)") + ".*";
  return {name, logql::MatchOp::kRegex, regex};
}

void add_label_filter(logql::Matcher matcher, logql::LogQuery& logs) {
  logs.stages.push_back({.node = logql::LabelFilter{.matcher = std::move(matcher)}});
}

// Stages can give a label another value than the selector asked for.
bool selects_other_streams(const logql::LogQuery& logs, const Labels& values) {
  const auto sets_labels = logql::is_stage_of<logql::LabelFormatStage, logql::LabelListStage>;
  return std::ranges::none_of(logs.stages, sets_labels) &&
         std::ranges::any_of(logs.selector, [&](const logql::Matcher& matcher) {
           const auto known = values.find(matcher.name);
           return matcher.op == logql::MatchOp::kEqual && !matcher.value.empty() &&
                  known != values.end() && known->second != key_text(matcher.value);
         });
}

// Follows an alert's labels down to the ranges that they come from.
class EvidenceFinder {
 public:
  EvidenceFinder(const LogqlRule& rule, std::int64_t from_ns, std::int64_t to_ns)
      : rule_(rule), from_ns_(from_ns), to_ns_(to_ns) {}

  void follow(const logql::Expr& expr, KnownLabels known) {
    if (const auto* range = std::get_if<logql::RangeAggregation>(&expr.node)) {
      add(*range, std::move(known));
    } else if (const auto* vector = std::get_if<logql::VectorAggregation>(&expr.node)) {
      if (keeps_series(vector->function) ||
          known.ungroup(vector->grouping.value_or(logql::Grouping())))
        follow(*vector->argument, std::move(known));
    } else if (const auto* replace = std::get_if<logql::LabelReplace>(&expr.node)) {
      known.forget(replace->target);
      follow(*replace->argument, std::move(known));
    } else if (const auto* binary = std::get_if<logql::BinaryOperation>(&expr.node)) {
      follow_sides(*binary, std::move(known));
    }
  }

  std::vector<LogqlEvidence> take() { return std::move(found_); }

 private:
  static bool keeps_series(logql::VectorFunction function) {
    using enum logql::VectorFunction;
    return function == kTopk || function == kBottomk || function == kSort || function == kSortDesc;
  }

  void follow_sides(const logql::BinaryOperation& binary, KnownLabels known) {
    using enum logql::BinaryOp;
    for (const std::string& name : binary.included) known.forget(name);
    const bool is_set_operation = binary.op == kAnd || binary.op == kOr || binary.op == kUnless;
    if (binary.matching && !is_set_operation) known.is_complete = false;
    const std::size_t before = found_.size();
    if (binary.many != logql::BinaryOperation::Many::kRight) follow(*binary.left, known);
    if (binary.op == kOr || (!is_set_operation && found_.size() == before))
      follow(*binary.right, std::move(known));
  }

  void add(const logql::RangeAggregation& range, KnownLabels known) {
    if (range.grouping && !known.ungroup(*range.grouping)) return;
    if (selects_other_streams(range.logs, known.values)) return;
    LogqlEvidence evidence{range.logs,
                           from_ns_ + (rule_.oldest_ns - range.offset_ns - range.range_ns),
                           to_ns_ - (range.offset_ns - rule_.newest_ns), known.has_all_keys};
    if (range.unwrap) {
      add_label_filter({range.unwrap->label, logql::MatchOp::kNotEqual, ""}, evidence.logs);
      for (const logql::LabelFilter& filter : range.unwrap->filters)
        evidence.logs.stages.push_back({.node = filter});
    }
    for (const auto& [name, value] : known.values) {
      if (logql::label_name_of(name) != name || name.starts_with("exported__"))
        evidence.has_all_keys = false;
      else
        add_label_filter(key_matcher(name, value), evidence.logs);
    }
    // The rule may have had other ranges when the alert was last seen.
    if (evidence.from_ns < evidence.to_ns) found_.push_back(std::move(evidence));
  }

  const LogqlRule& rule_;
  const std::int64_t from_ns_;
  const std::int64_t to_ns_;
  std::vector<LogqlEvidence> found_;
};

}  // namespace

std::vector<LogqlEvidence> logql_evidence(const LogqlRule& rule, Labels keys, std::int64_t from_ns,
                                          std::int64_t to_ns) {
  keys.erase("_fingerprint");
  const bool is_overflow = keys.erase("_overflow") > 0;
  EvidenceFinder finder(rule, from_ns, to_ns);
  finder.follow(*rule.expr, {.values = std::move(keys), .is_complete = !is_overflow});
  return finder.take();
}

EvidenceSearch search_behind(const RuleQuery& query, const Alert& alert) {
  if (query.logql == nullptr)
    return {evidence_search(query, alert.keys), spl2::Dialect::kLynx, alert.from_ns, alert.to_ns};
  const std::vector<LogqlEvidence> found =
      logql_evidence(*query.logql, alert.keys, alert.from_ns, alert.to_ns);
  if (found.empty()) return {};
  const LogqlEvidence& first = found.front();
  // LogQL cannot name a tenant, but its translation can.
  if (query.logql->tenant) {
    Result<std::string> text = query::logql_events_text(first.logs, query.logql->scope({}));
    if (!text) return {};
    return {*std::move(text), spl2::Dialect::kLynx, first.from_ns, first.to_ns};
  }
  return {logql::to_text(first.logs), spl2::Dialect::kLogql, first.from_ns, first.to_ns};
}

}  // namespace lynxdb::alerts
