// Label filters and `unwrap`. A value that does not convert passes, with an error label.
#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "query/logql/stages/compiled_stage.h"
#include "query/logql/stages/ip_range.h"
#include "query/logql/stages/text_matchers.h"
#include "query/logql/syntax/arithmetic.h"
#include "query/logql/syntax/quantities.h"

namespace lynxdb::logql::stages {
namespace {

using Conversion = Unwrap::Conversion;

// A duration is in nanoseconds.
std::optional<double> converted(std::string_view text, Conversion conversion) {
  const auto as_double = [](auto number) {
    return number ? std::optional(static_cast<double>(*number)) : std::nullopt;
  };
  if (conversion == Conversion::kNumber) return read_number(text);
  if (conversion == Conversion::kDuration) return as_double(read_duration_ns(text));
  return as_double(read_bytes(text));
}

// Without the value, which would make a series of each line.
std::string conversion_problem(std::string_view label, Conversion conversion) {
  const std::string_view wanted = conversion == Conversion::kNumber     ? "number"
                                  : conversion == Conversion::kDuration ? "duration"
                                                                        : "size in bytes";
  return fmt::format("the label {} is not a {}", label, wanted);
}

StagePtr text_filter(const std::string& name, const ValueMatcher& matcher) {
  return make_stage(
      [name, matcher](LineState& state) { return matcher.matches(state.value_of(name)); });
}

StagePtr ip_filter(const Matcher& matcher, const IpRange& range) {
  return make_stage([matcher, range](LineState& state) {
    if (state.has_error()) return true;
    const Label* const label = state.find(matcher.name);
    return label != nullptr && range.occurs_in(label->value) != (matcher.op == MatchOp::kNotEqual);
  });
}

StagePtr typed_filter(const LabelFilter& filter, Conversion conversion) {
  return make_stage(
      [name = filter.matcher.name, op = filter.op, number = filter.number, conversion,
       problem = conversion_problem(filter.matcher.name, conversion)](LineState& state) {
        const Label* const label = state.find(name);
        if (label == nullptr) return false;
        if (const std::optional<double> value = converted(label->value, conversion))
          return syntax::compares(*value, op, number);
        if (!state.has_error()) state.set_error(kLabelFilterError, problem);
        return true;
      });
}

enum class GroupMode : std::uint8_t {
  kAny,
  kAll,
  // Within an `or` the line may survive, and then has the errors of all parts, as in Loki.
  kAllWithoutShortcut,
};

// In Loki's label filters, the expression of a dashboard's empty text box matches every value.
Matcher widen_empty_regex(Matcher matcher) {
  std::string_view pattern = matcher.value;
  if (pattern.starts_with("(?i)")) pattern.remove_prefix(4);
  const bool is_empty =
      pattern.empty() || pattern == "()" || pattern == "(?:)" || pattern == "(?i:)";
  if (matcher.op == MatchOp::kRegex && is_empty) matcher.value = ".*";
  return matcher;
}

Result<StagePtr> compile_label_filter(const LabelFilter& filter, Needs& needs, bool is_within_or);

Result<StagePtr> compile_filter_group(const std::vector<LabelFilter>& filters, GroupMode mode,
                                      Needs& needs) {
  std::vector<StagePtr> parts(filters.size());
  for (std::size_t i = filters.size(); i-- > 0;)
    parts[i] = TRY(compile_label_filter(filters[i], needs, mode != GroupMode::kAll));
  return make_stage([parts = std::move(parts), mode](LineState& state) {
    const auto passes = [&](const StagePtr& part) { return part->run(state); };
    if (mode == GroupMode::kAny) return std::ranges::any_of(parts, passes);
    if (mode == GroupMode::kAll) return std::ranges::all_of(parts, passes);
    return std::ranges::count_if(parts, passes) == std::ssize(parts);
  });
}

Result<StagePtr> compile_label_filter(const LabelFilter& filter, Needs& needs, bool is_within_or) {
  using Kind = LabelFilter::Kind;
  if (filter.kind == Kind::kOr) return compile_filter_group(filter.parts, GroupMode::kAny, needs);
  if (filter.kind == Kind::kAnd)
    return compile_filter_group(
        filter.parts, is_within_or ? GroupMode::kAllWithoutShortcut : GroupMode::kAll, needs);
  const Matcher& matcher = filter.matcher;
  needs.add(matcher.name);
  if (filter.kind == Kind::kText)
    return text_filter(matcher.name, TRY(ValueMatcher::compile(widen_empty_regex(matcher))));
  // Not add(), because the query itself does not ask for errors here.
  if (needs.labels && (filter.kind == Kind::kIp || needs.has_errors()))
    needs.labels->emplace(kErrorLabel);
  if (filter.kind == Kind::kIp) return ip_filter(matcher, TRY(IpRange::parse(matcher.value)));
  const Conversion conversion = filter.kind == Kind::kNumber     ? Conversion::kNumber
                                : filter.kind == Kind::kDuration ? Conversion::kDuration
                                                                 : Conversion::kBytes;
  return typed_filter(filter, conversion);
}

}  // namespace

Result<StagePtr> compile_stage(const LabelFilter& filter, Needs& needs) {
  return compile_label_filter(filter, needs, false);
}

Result<StagePtr> compile_stage(const Unwrap& unwrap, Needs& needs) {
  const bool removes_label = !needs.labels || !needs.has(unwrap.label);
  Result<StagePtr> filters = compile_filter_group(unwrap.filters, GroupMode::kAll, needs);
  if (!filters)
    return stage_error(filters.error().message, filters.error().suggestion).in("unwrap");
  needs.add(unwrap.label);
  return make_stage([label = unwrap.label, conversion = unwrap.conversion, removes_label,
                     problem = conversion_problem(unwrap.label, unwrap.conversion),
                     then = *std::move(filters)](LineState& state) {
    const std::string_view text = state.value_of(label);
    if (text.empty()) return false;
    const std::optional<double> value = converted(text, conversion);
    if (!value) state.set_error(kSampleError, problem);
    state.entry.value = value.value_or(0) / (conversion == Conversion::kDuration ? 1e9 : 1);
    if (!then->run(state)) return false;
    if (removes_label) state.remove(label);
    return true;
  });
}

}  // namespace lynxdb::logql::stages
