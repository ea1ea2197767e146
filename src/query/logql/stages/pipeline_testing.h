// For tests: runs stages written as LogQL on one line, and shows the outcome as text.
#pragma once

#include <algorithm>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "query/logql/stages/pipeline.h"
#include "query/logql/syntax/parser.h"

namespace lynxdb::logql::testing {

inline Result<std::shared_ptr<const Pipeline>> pipeline_of(std::string_view text,
                                                           const Pipeline::Output& output = {}) {
  const std::vector<Stage> parsed = TRY(parse_stages(text));
  return Pipeline::compile(parsed, nullptr, output, 0);
}

// `text` ends in `| unwrap ...`.
inline Result<std::shared_ptr<const Pipeline>> unwrapping_pipeline_of(
    std::string_view text, const Pipeline::Output& output = {}) {
  const ExprPtr query = TRY(parse("sum_over_time({a=\"b\"} " + std::string(text) + " [1m])"));
  const auto& range = std::get<RangeAggregation>(query->node);
  return Pipeline::compile(range.logs.stages, &*range.unwrap, output, 0);
}

// Sorted, as `a=1 s:app=x m:pod=y`, where `s:` marks a stream label and `m:` metadata.
inline std::string shown_labels(Labels labels) {
  std::ranges::sort(labels, {}, &Label::name);
  std::string text;
  for (const Label& label : labels) {
    if (!text.empty()) text += ' ';
    if (label.kind != LabelClass::kParsed) text += label.kind == LabelClass::kStream ? "s:" : "m:";
    text.append(label.name).append("=").append(label.value);
  }
  return text;
}

struct Outcome {
  bool passes = false;
  std::string line{};
  std::string labels{};  // Without the wording of `__error_details__`. "dropped" unless it passes.
  double value = 0;
};

inline Outcome outcome_for(const Pipeline& pipeline, std::string_view line, Labels labels = {}) {
  event::Arena arena;
  Entry entry{.line = line, .labels = std::move(labels)};
  if (!pipeline.run(entry, arena)) return {.labels = "dropped"};
  for (Label& label : entry.labels)
    if (label.name == kErrorDetailsLabel) label.value = "*";
  return {true, std::string(entry.line), shown_labels(entry.labels), entry.value};
}

inline Outcome after(std::string_view text, std::string_view line, Labels labels = {}) {
  const auto pipeline = pipeline_of(text);
  if (!pipeline) return {.labels = "refused: " + pipeline.error().message};
  return outcome_for(**pipeline, line, std::move(labels));
}

inline std::string labels_after(std::string_view text, std::string_view line, Labels labels = {}) {
  return after(text, line, std::move(labels)).labels;
}

inline bool passes(std::string_view text, std::string_view line) {
  return outcome_for(*pipeline_of(text).value(), line).passes;
}

// The message for stages that are refused, else empty.
inline std::string refusal_of(std::string_view text) {
  const auto pipeline =
      pipeline_of(text, {.labels = WantedLabels::value_type(), .reads_line = false});
  return pipeline ? std::string() : pipeline.error().message;
}

inline std::string with_error(std::string_view error, std::string_view others = {}) {
  std::string text = "__error__=" + std::string(error) + " __error_details__=*";
  return others.empty() ? text : text.append(" ").append(others);
}

}  // namespace lynxdb::logql::testing
