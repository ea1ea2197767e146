#include "query/logql/syntax/range_parser.h"

#include <fmt/format.h>

#include <cstdint>

#include "query/logql/syntax/log_parser.h"
#include "query/logql/syntax/names.h"
#include "query/logql/syntax/parser.h"
#include "query/logql/syntax/quantities.h"

namespace lynxdb::logql::syntax {
namespace {

Result<std::int64_t> read_time_span(TokenReader& in) {
  const auto value = read_query_duration_ns(in.peek().text);
  if (!value) return in.expected("a duration", "write a number and a unit, such as 30s, 5m or 1d");
  if (*value > kRangeNsMax)
    return error_at(in.peek().span, "the duration is longer than 100 years", "shorten it");
  in.next();
  return *value;
}

// `[5m] offset 1h`
Result<> read_range(TokenReader& in, RangeAggregation& range) {
  const Token& first = in.next();
  range.range_ns = TRY(read_time_span(in));
  TRY(in.expect("]", "a range looks like [5m]"));
  if (range.range_ns == 0)
    return error_at(in.span_from(first), "the range is empty", "write a range such as [5m]");
  if (!in.accept("offset")) return {};
  const bool is_negative = in.accept("-");
  const std::int64_t offset_ns = TRY(read_time_span(in));
  range.offset_ns = is_negative ? -offset_ns : offset_ns;
  return {};
}

Result<> read_pipeline(TokenReader& in, RangeAggregation& range) {
  range.logs.stages = TRY(read_stages(in));
  range.unwrap = TRY(read_unwrap(in));
  return {};
}

// The range stands before or after the pipeline, inside or outside any parentheses.
Result<> read_ranged_logs(TokenReader& in, RangeAggregation& range) {
  if (in.accept("(")) {
    TRY(in.enter());
    TRY(read_ranged_logs(in, range));
    in.leave();
    TRY(in.expect(")", "close the parenthesis"));
  } else {
    range.logs.selector = TRY(read_selector(in, false));
    TRY(read_pipeline(in, range));
  }
  if (range.range_ns != 0 || !in.at("[")) return {};
  TRY(read_range(in, range));
  if (range.logs.stages.empty() && !range.unwrap) return read_pipeline(in, range);
  return {};
}

Result<> check_range_arguments(const RangeAggregation& range, TextSpan span) {
  using enum RangeFunction;
  const RangeFunction function = range.function;
  const std::string_view name = name_in(kRangeFunctions, function);
  if (range.unwrap && (function == kCount || function == kBytes || function == kBytesRate)) {
    return error_at(span, fmt::format("`{}` does not take `unwrap`", name),
                    "remove it, or add up the values with `sum_over_time`");
  }
  if (!range.unwrap && function >= kRateCounter) {
    return error_at(span, fmt::format("`{}` needs `unwrap`", name),
                    "end the pipeline with `| unwrap LABEL`, or use `count_over_time`");
  }
  if (range.grouping && function <= kSum) {
    return error_at(span, fmt::format("`{}` does not take `by` or `without`", name),
                    fmt::format("write sum by (...) ({}(...))", name));
  }
  return {};
}

}  // namespace

Result<double> read_unsigned(TokenReader& in, std::string_view suggestion) {
  const auto value = read_number(in.peek().text);
  if (!value) return in.expected("a number", suggestion);
  in.next();
  return *value;
}

Result<std::vector<std::string>> read_label_names(TokenReader& in) {
  TRY(in.expect("(", "list the labels in parentheses"));
  std::vector<std::string> names;
  if (in.accept(")")) return names;
  do {
    names.push_back(TRY(in.label_name()));
  } while (in.accept(","));
  TRY(in.expect(")", "separate labels with commas"));
  return names;
}

Result<std::optional<Grouping>> read_grouping(TokenReader& in, std::string_view with,
                                              std::string_view without) {
  const bool is_without = in.accept(without);
  if (!is_without && !in.accept(with)) return std::optional<Grouping>{};
  return std::optional(Grouping{is_without, TRY(read_label_names(in))});
}

Result<RangeAggregation> read_range_aggregation(TokenReader& in, RangeFunction function) {
  const Token& name = in.next();
  RangeAggregation range{.function = function};
  TRY(in.expect("(", "the grouping of a range function follows its argument"));
  if (function == RangeFunction::kQuantile) {
    constexpr std::string_view kUsage = "write quantile_over_time(0.99, ...)";
    range.quantile = TRY(read_unsigned(in, kUsage));
    TRY(in.expect(",", kUsage));
  }
  TRY(read_ranged_logs(in, range));
  if (range.range_ns == 0) return in.expected("a range", "add one, such as [5m]");
  TRY(in.expect(")", "the range stands before or after the whole pipeline, and `offset` after it"));
  range.grouping = TRY(read_grouping(in));
  TRY(check_range_arguments(range, name.span));
  return range;
}

}  // namespace lynxdb::logql::syntax
