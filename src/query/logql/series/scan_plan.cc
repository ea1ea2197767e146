#include "query/logql/series/scan_plan.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "query/logql/labels/labels.h"
#include "query/logql/series/operators.h"
#include "query/logql/syntax/names.h"

namespace lynxdb::logql {
namespace {

// Whether `outer` gives the same result if `inner` has already merged the series of each group.
bool takes_outer_grouping(const VectorAggregation& outer, const RangeAggregation& inner) {
  using enum RangeFunction;
  if (inner.grouping) return false;
  const RangeFunction function = inner.function;
  if (outer.function == VectorFunction::kSum)
    return function == kCount || function == kRate || function == kBytes ||
           function == kBytesRate || function == kSum;
  // A scan that groups by the unwrapped label keeps it.
  if (inner.unwrap && outer.grouping &&
      std::ranges::count(outer.grouping->labels, inner.unwrap->label) > 0)
    return false;
  return (outer.function == VectorFunction::kMin && function == kMin) ||
         (outer.function == VectorFunction::kMax && function == kMax);
}

// As in Loki, lines that a skipped parser would reject are then no error.
void skip_unread_parsers(std::vector<Stage>& stages) {
  if (std::ranges::any_of(stages, is_stage_of<LabelFilter, LineFormatStage, LabelFormatStage>))
    return;
  std::erase_if(stages,
                is_stage_of<JsonStage, LogfmtStage, PatternStage, RegexpStage, LabelListStage>);
  if (std::ranges::any_of(stages, is_stage_of<UnpackStage>))
    stages.push_back({.node = LabelListStage{.names = {std::string(kErrorLabel)}}});
}

RangeScan scan_of(const RangeAggregation& aggregation, std::optional<Grouping> grouping,
                  bool is_result) {
  if (aggregation.function == RangeFunction::kAbsent) grouping = Grouping{};
  RangeScan scan{&aggregation, aggregation.logs.stages, std::move(grouping), is_result};
  if (scan.grouping && !scan.grouping->is_without && scan.grouping->labels.empty() &&
      !aggregation.unwrap)
    skip_unread_parsers(scan.stages);
  return scan;
}

// Depth is bounded by the parser.
void add_scans(const Expr& expr, bool is_result, std::vector<RangeScan>& scans) {
  if (const auto* range = std::get_if<RangeAggregation>(&expr.node)) {
    scans.push_back(scan_of(*range, range->grouping, is_result));
  } else if (const auto* outer = std::get_if<VectorAggregation>(&expr.node)) {
    const auto* inner = std::get_if<RangeAggregation>(&outer->argument->node);
    if (inner != nullptr && takes_outer_grouping(*outer, *inner))
      scans.push_back(scan_of(*inner, outer->grouping.value_or(Grouping{}), is_result));
    else
      add_scans(*outer->argument, is_result && is_sorting(outer->function), scans);
  } else if (const auto* binary = std::get_if<BinaryOperation>(&expr.node)) {
    const bool has_number = std::holds_alternative<NumberLiteral>(binary->left->node) ||
                            std::holds_alternative<NumberLiteral>(binary->right->node);
    const bool keeps_series =
        has_number && (!syntax::is_comparison(binary->op) || binary->returns_bool);
    add_scans(*binary->left, is_result && keeps_series, scans);
    add_scans(*binary->right, is_result && keeps_series, scans);
  } else if (const auto* replace = std::get_if<LabelReplace>(&expr.node)) {
    add_scans(*replace->argument, false, scans);
  }
}

}  // namespace

std::vector<RangeScan> plan_scans(const Expr& expr) {
  std::vector<RangeScan> scans;
  add_scans(expr, true, scans);
  return scans;
}

}  // namespace lynxdb::logql
