#include "query/logql/syntax/printer.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cmath>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "platform/base/duration_units.h"
#include "platform/base/utf8_decoding.h"
#include "query/logql/syntax/names.h"
#include "query/logql/syntax/quantities.h"

namespace lynxdb::logql {
namespace {

using syntax::name_in;

template <typename Items, typename Print>
std::string list_text(const Items& items, std::string_view separator, Print print) {
  std::string text;
  for (const auto& item : items) {
    if (!text.empty()) text += separator;
    text += print(item);
  }
  return text;
}

std::string literal_text(double value) {
  return std::isfinite(value) ? fmt::format("{}", value) : number_text(value);
}

// In the largest unit that divides it.
std::string duration_text(std::int64_t ns) {
  for (const char* unit : {"h", "m", "s", "ms", "us"}) {
    const std::int64_t unit_ns = base::duration_unit(unit, base::DurationSyntax::kGo)->ns;
    if (ns % unit_ns == 0) return fmt::format("{}{}", ns / unit_ns, unit);
  }
  return fmt::format("{}ns", ns);
}

std::string matcher_text(const Matcher& matcher) {
  return fmt::format("{}{}{}", matcher.name, name_in(syntax::kMatchOps, matcher.op),
                     logql::quoted(matcher.value));
}

std::string filter_literal_text(const LabelFilter& filter) {
  if (filter.kind == LabelFilter::Kind::kNumber) return literal_text(filter.number);
  if (filter.kind == LabelFilter::Kind::kBytes) return number_text(filter.number) + "B";
  // As a double, the longest duration is rounded up to 2^63.
  return duration_text(filter.number >= 0x1p63 ? std::numeric_limits<std::int64_t>::max()
                                               : static_cast<std::int64_t>(filter.number));
}

std::string filter_text(const LabelFilter& filter) {
  using enum LabelFilter::Kind;
  const Matcher& matcher = filter.matcher;
  if (filter.kind == kText) return matcher_text(matcher);
  if (filter.kind == kIp) {
    return fmt::format("{}{}ip({})", matcher.name, name_in(syntax::kMatchOps, matcher.op),
                       logql::quoted(matcher.value));
  }
  if (filter.kind != kAnd && filter.kind != kOr) {
    return fmt::format("{} {} {}", matcher.name, name_in(syntax::kCompareOps, filter.op),
                       filter_literal_text(filter));
  }
  return list_text(filter.parts, filter.kind == kAnd ? " and " : " or ", [&](const auto& part) {
    const bool needs_parentheses = part.kind == kOr || part.kind == filter.kind;
    return needs_parentheses ? "(" + filter_text(part) + ")" : filter_text(part);
  });
}

std::string extractions_text(const std::vector<Extraction>& extractions) {
  return list_text(extractions, ",", [](const Extraction& one) {
    return " " + one.label + (one.path == one.label ? "" : "=" + logql::quoted(one.path));
  });
}

struct StagePrinter {
  std::string operator()(const LineFilter& filter) const {
    const auto& ops = filter.is_negated ? syntax::kNegatedLineFilterOps : syntax::kLineFilterOps;
    return fmt::format("{} {}", name_in(ops, filter.kind),
                       list_text(filter.terms, " or ", [](const LineFilter::Term& term) {
                         const std::string text = logql::quoted(term.text);
                         return term.is_ip ? "ip(" + text + ")" : text;
                       }));
  }
  std::string operator()(const LabelFilter& filter) const { return "| " + filter_text(filter); }
  std::string operator()(const JsonStage& stage) const {
    return "| json" + extractions_text(stage.extractions);
  }
  std::string operator()(const LogfmtStage& stage) const {
    return fmt::format("| logfmt{}{}{}", stage.is_strict ? " --strict" : "",
                       stage.keeps_empty ? " --keep-empty" : "",
                       extractions_text(stage.extractions));
  }
  std::string operator()(const PatternStage& stage) const {
    return "| pattern " + logql::quoted(stage.pattern);
  }
  std::string operator()(const RegexpStage& stage) const {
    return "| regexp " + logql::quoted(stage.regex);
  }
  std::string operator()(const UnpackStage& /*stage*/) const { return "| unpack"; }
  std::string operator()(const DecolorizeStage& /*stage*/) const { return "| decolorize"; }
  std::string operator()(const LineFormatStage& stage) const {
    return "| line_format " + logql::quoted(stage.text);
  }
  std::string operator()(const LabelFormatStage& stage) const {
    return "| label_format " + list_text(stage.assignments, ", ", [](const auto& one) {
             return one.label + "=" + (one.is_rename ? one.text : logql::quoted(one.text));
           });
  }
  std::string operator()(const LabelListStage& stage) const {
    return fmt::format("| {} {}{}{}", stage.keeps ? "keep" : "drop", fmt::join(stage.names, ", "),
                       stage.names.empty() || stage.matchers.empty() ? "" : ", ",
                       list_text(stage.matchers, ", ", matcher_text));
  }
};

// `| drop a` and then `!= "b"` would read as one matcher.
bool would_merge(const Stage& first, const Stage& second) {
  const auto* list = std::get_if<LabelListStage>(&first.node);
  const auto* filter = std::get_if<LineFilter>(&second.node);
  return list != nullptr && list->matchers.empty() && filter != nullptr && filter->is_negated &&
         filter->kind != LineFilter::Kind::kPattern;
}

std::string grouping_text(const std::optional<Grouping>& grouping, std::string_view with = "by",
                          std::string_view without = "without") {
  if (!grouping) return {};
  return fmt::format(" {} ({})", grouping->is_without ? without : with,
                     fmt::join(grouping->labels, ", "));
}

std::string unwrap_text(const Unwrap& unwrap) {
  std::string text = " | unwrap ";
  if (unwrap.conversion == Unwrap::Conversion::kNumber) {
    text += unwrap.label;
  } else {
    text += unwrap.conversion == Unwrap::Conversion::kBytes ? "bytes(" : "duration(";
    text += unwrap.label + ")";
  }
  for (const LabelFilter& filter : unwrap.filters) text += " | " + filter_text(filter);
  return text;
}

// Only with the parentheses that it needs, so that the text is nested no deeper than the original.
std::string operand_text(const Expr& operand, BinaryOp parent, bool is_left) {
  const auto* inner = std::get_if<BinaryOperation>(&operand.node);
  if (inner == nullptr) return to_text(operand);
  const int difference = syntax::precedence_of(inner->op) - syntax::precedence_of(parent);
  const bool associates = is_left != (parent == BinaryOp::kPower);
  if (difference > 0 || (difference == 0 && associates)) return to_text(operand);
  return "(" + to_text(operand) + ")";
}

struct ExprPrinter {
  std::string operator()(const LogQuery& query) const { return to_text(query); }
  std::string operator()(const RangeAggregation& range) const {
    std::string text = fmt::format("{}(", name_in(syntax::kRangeFunctions, range.function));
    if (range.function == RangeFunction::kQuantile)
      text += (std::isinf(range.quantile) ? "Inf" : literal_text(range.quantile)) + ", ";
    text += to_text(range.logs);
    if (range.unwrap) text += unwrap_text(*range.unwrap);
    text += " [" + duration_text(range.range_ns) + "]";
    if (range.offset_ns != 0) text += " offset " + duration_text(range.offset_ns);
    return text + ")" + grouping_text(range.grouping);
  }
  std::string operator()(const VectorAggregation& aggregation) const {
    const bool has_count = aggregation.function == VectorFunction::kTopk ||
                           aggregation.function == VectorFunction::kBottomk;
    return fmt::format("{}{}{}({}{})", name_in(syntax::kVectorFunctions, aggregation.function),
                       grouping_text(aggregation.grouping), aggregation.grouping ? " " : "",
                       has_count ? fmt::format("{}, ", aggregation.k) : "",
                       to_text(*aggregation.argument));
  }
  std::string operator()(const BinaryOperation& operation) const {
    std::string text = fmt::format("{} {}{}{}", operand_text(*operation.left, operation.op, true),
                                   name_in(syntax::kBinaryOps, operation.op),
                                   operation.returns_bool ? " bool" : "",
                                   grouping_text(operation.matching, "on", "ignoring"));
    if (operation.many != BinaryOperation::Many::kNeither) {
      text += fmt::format(" group_{} ({})",
                          operation.many == BinaryOperation::Many::kLeft ? "left" : "right",
                          fmt::join(operation.included, ", "));
    }
    return text + " " + operand_text(*operation.right, operation.op, false);
  }
  std::string operator()(const NumberLiteral& number) const { return literal_text(number.value); }
  std::string operator()(const VectorLiteral& vector) const {
    return "vector(" + literal_text(vector.value) + ")";
  }
  std::string operator()(const LabelReplace& replace) const {
    return fmt::format("label_replace({}, {}, {}, {}, {})", to_text(*replace.argument),
                       logql::quoted(replace.target), logql::quoted(replace.replacement),
                       logql::quoted(replace.source), logql::quoted(replace.regex));
  }
};

}  // namespace

std::string to_text(const Expr& expr) { return std::visit(ExprPrinter{}, expr.node); }

std::string to_text(const LogQuery& query) {
  const std::string selector = to_text(std::span(query.selector));
  return query.stages.empty() ? selector : selector + " " + to_text(std::span(query.stages));
}

std::string to_text(std::span<const Matcher> selector) {
  return "{" + list_text(selector, ", ", matcher_text) + "}";
}

std::string to_text(std::span<const Stage> stages) {
  std::string text;
  for (std::size_t i = 0; i < stages.size(); ++i) {
    if (i > 0) text += would_merge(stages[i - 1], stages[i]) ? " |= \"\" " : " ";
    text += std::visit(StagePrinter{}, stages[i].node);
  }
  return text;
}

std::string quoted(std::string_view text) {
  std::string literal = "\"";
  while (!text.empty()) {
    const auto byte = static_cast<unsigned char>(text[0]);
    const std::size_t length = base::first_character(text).bytes;
    const std::size_t escape = std::string_view("\"\\\n\r\t").find(text[0]);
    if (escape != std::string_view::npos)
      literal += {'\\', "\"\\nrt"[escape]};
    else if (length == 0 || byte < 0x20 || byte == 0x7f)
      literal += fmt::format("\\x{:02x}", byte);
    else
      literal += text.substr(0, length);
    text.remove_prefix(length == 0 ? 1 : length);
  }
  return literal + '"';
}

}  // namespace lynxdb::logql
