#include "query/logql/syntax/log_parser.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "platform/base/ascii.h"
#include "platform/base/suggest.h"
#include "query/logql/syntax/names.h"
#include "query/logql/syntax/parser.h"
#include "query/logql/syntax/quantities.h"

namespace lynxdb::logql::syntax {
namespace {

using StageNode = decltype(Stage::node);

bool at_stage_name(const TokenReader& in) {
  return find_in<std::size_t>(kStageNames, in.peek().text).has_value();
}

// --- Matchers

struct CheckedMatcher {
  Matcher matcher;
  bool accepts_empty = false;
};

// The operator and the value.
Result<CheckedMatcher> read_matcher(TokenReader& in, std::string name) {
  const auto op = find_in<MatchOp>(kMatchOps, in.peek().text);
  if (!op) return in.expected("`=`, `!=`, `=~` or `!~`", "a matcher looks like app=\"checkout\"");
  in.next();
  Matcher matcher{.name = std::move(name), .op = *op};
  bool matches_empty = false;
  if (*op == MatchOp::kRegex || *op == MatchOp::kNotRegex) {
    const auto regex = TRY(in.regex(kMatcherRegex));
    matcher.value = regex->pattern();
    matches_empty = regex->find("");
  } else {
    matcher.value = TRY(in.string());
    matches_empty = matcher.value.empty();
  }
  const bool is_negated = *op == MatchOp::kNotEqual || *op == MatchOp::kNotRegex;
  return CheckedMatcher{std::move(matcher), matches_empty != is_negated};
}

// --- Line filters

Result<std::string> read_ip_call(TokenReader& in) {
  in.next();
  TRY(in.expect("(", "write ip(\"10.0.0.0/8\")"));
  std::string addresses = TRY(in.string());
  TRY(in.expect(")", "ip() takes one address, range or network"));
  return addresses;
}

Result<LineFilter::Term> read_line_term(TokenReader& in, LineFilter::Kind kind) {
  TRY(in.count_term());
  if (in.at("ip")) {
    if (kind != LineFilter::Kind::kContains)
      return error_at(in.peek().span, "ip() does not work with this operator", "use `|=` or `!=`");
    return LineFilter::Term{TRY(read_ip_call(in)), true};
  }
  if (kind == LineFilter::Kind::kRegex) return LineFilter::Term{TRY(in.regex())->pattern()};
  return LineFilter::Term{TRY(in.string())};
}

// Without terms; nullopt unless `op` starts a line filter.
std::optional<LineFilter> line_filter_of(std::string_view op) {
  if (const auto kind = find_in<LineFilter::Kind>(kLineFilterOps, op)) return LineFilter{*kind};
  if (const auto kind = find_in<LineFilter::Kind>(kNegatedLineFilterOps, op))
    return LineFilter{*kind, true};
  return std::nullopt;
}

Result<StageNode> read_line_terms(TokenReader& in, LineFilter filter) {
  do {
    filter.terms.push_back(TRY(read_line_term(in, filter.kind)));
  } while (in.accept("or"));
  return filter;
}

// --- Label filters

// The literal decides the kind.
Result<LabelFilter> read_typed_filter(TokenReader& in, std::string name, CompareOp op) {
  const bool is_negative = in.minus_sign();
  if (!in.at(Token::Kind::kQuantity)) {
    return in.expected("a number, a duration or a size",
                       "compare text with `=`, `!=`, `=~` or `!~` and a string in quotes");
  }
  const std::string text = (is_negative ? "-" : "") + std::string(in.peek().text);
  LabelFilter filter{.matcher = {std::move(name)}, .op = op};
  if (const auto number = read_number(text)) {
    filter.kind = LabelFilter::Kind::kNumber;
    filter.number = *number;
  } else if (const auto duration_ns = read_query_duration_ns(text)) {
    filter.kind = LabelFilter::Kind::kDuration;
    filter.number = static_cast<double>(*duration_ns);
  } else if (const auto bytes = read_bytes(text)) {
    filter.kind = LabelFilter::Kind::kBytes;
    filter.number = static_cast<double>(*bytes);
  } else {
    return error_at(in.peek().span, fmt::format("`{}` is not a number, a duration or a size", text),
                    "write 1.5, 250ms or 5MB, or put text in quotes");
  }
  in.next();
  return filter;
}

Error unknown_stage(const Token& name) {
  constexpr auto kSpl2Commands = std::to_array<std::string_view>(
      {"stats", "timechart", "where", "eval", "table", "head", "top", "rex", "search"});
  std::string remedy = "a label filter looks like level=\"error\" or status >= 500";
  if (std::ranges::count(kSpl2Commands, name.text) > 0)
    remedy = "it is an SPL2 command, and a query cannot mix the two languages";
  else if (const auto nearest = base::suggest(name.text, kStageNames))
    remedy = fmt::format("did you mean `{}`?", *nearest);
  return error_at(name.span,
                  fmt::format("`{}` is neither a supported stage nor a label filter", name.text),
                  remedy);
}

Result<LabelFilter> read_comparison(TokenReader& in) {
  if (at_stage_name(in) || in.at("and") || in.at("or"))
    return in.expected("a label filter", "start each stage with `|`; its name cannot be a label");
  if (!in.at(Token::Kind::kWord))
    return in.expected("a stage or a label filter", "to search the line, write |= \"text\"");
  const Token& first = in.peek();
  std::string name = TRY(in.label_name());
  const auto match = find_in<MatchOp>(kMatchOps, in.peek().text);
  const auto compare =
      in.at("=") ? CompareOp::kEq : find_in<CompareOp>(kCompareOps, in.peek().text);
  if (!match && !compare) return unknown_stage(first);
  if (match && compare && in.at("ip", 1)) {
    in.next();
    return LabelFilter{.kind = LabelFilter::Kind::kIp,
                       .matcher = {std::move(name), *match, TRY(read_ip_call(in))}};
  }
  if (!compare || (match && in.peek(1).kind == Token::Kind::kString))
    return LabelFilter{.matcher = TRY(read_matcher(in, std::move(name))).matcher};
  in.next();
  return read_typed_filter(in, std::move(name), *compare);
}

LabelFilter joined_filters(LabelFilter::Kind kind, std::vector<LabelFilter> parts) {
  if (parts.size() == 1) return std::move(parts[0]);
  return {.kind = kind, .parts = std::move(parts)};
}

Result<LabelFilter> read_label_filter(TokenReader& in);

Result<LabelFilter> read_filter_operand(TokenReader& in) {
  if (!in.accept("(")) return read_comparison(in);
  TRY(in.enter());
  LabelFilter filter = TRY(read_label_filter(in));
  in.leave();
  TRY(in.expect(")", "close the parenthesis"));
  return filter;
}

// A comma or nothing at all also means `and`.
bool accept_and(TokenReader& in) {
  return in.accept("and") || in.accept(",") || in.at("(") ||
         (in.at(Token::Kind::kWord) && !in.at("or"));
}

Result<LabelFilter> read_label_filter(TokenReader& in) {
  std::vector<LabelFilter> alternatives;
  do {
    std::vector<LabelFilter> parts;
    do {
      parts.push_back(TRY(read_filter_operand(in)));
    } while (accept_and(in));
    alternatives.push_back(joined_filters(LabelFilter::Kind::kAnd, std::move(parts)));
  } while (in.accept("or"));
  return joined_filters(LabelFilter::Kind::kOr, std::move(alternatives));
}

// --- Other stages, after their names

Result<std::vector<Extraction>> read_extractions(TokenReader& in) {
  std::vector<Extraction> extractions;
  if (!in.at(Token::Kind::kWord)) return extractions;
  do {
    std::string label = TRY(in.label_name());
    std::string path = label;
    if (in.accept("=")) path = TRY(in.string());
    extractions.push_back({std::move(label), std::move(path)});
  } while (in.accept(","));
  return extractions;
}

Result<StageNode> read_logfmt(TokenReader& in) {
  LogfmtStage stage;
  for (; in.at(Token::Kind::kFlag); in.next()) {
    if (in.peek().text == "--strict")
      stage.is_strict = true;
    else if (in.peek().text == "--keep-empty")
      stage.keeps_empty = true;
    else
      return in.expected("`--strict` or `--keep-empty`", "logfmt has no other flags");
  }
  stage.extractions = TRY(read_extractions(in));
  return stage;
}

Result<StageNode> read_regexp(TokenReader& in) {
  const TextSpan span = in.peek().span;
  const auto regex = TRY(in.regex());
  if (regex->group_names().empty())
    return error_at(span, "`regexp` needs a named group", "name one with (?P<name>...)");
  std::set<std::string_view> seen;
  for (const auto& [index, name] : regex->group_names()) {
    const auto is_allowed = [](char c) { return base::is_alphanumeric(c) || c == '_'; };
    if (base::is_digit(name[0]) || !std::ranges::all_of(name, is_allowed)) {
      return error_at(span, fmt::format("the group name `{}` is not a label name", name),
                      "use ASCII letters, digits and `_`, and do not start with a digit");
    }
    if (!seen.insert(name).second)
      return error_at(span, fmt::format("two groups are named `{}`", name), "rename one of them");
  }
  return RegexpStage{regex->pattern()};
}

Result<StageNode> read_label_format(TokenReader& in) {
  LabelFormatStage stage;
  std::set<std::string_view> targets;
  do {
    const Token& target = in.peek();
    std::string label = TRY(in.label_name());
    if (label == "__error__")
      return error_at(target.span, "`__error__` cannot be set", "remove it with `drop __error__`");
    if (!targets.insert(target.text).second) {
      return error_at(target.span, fmt::format("`label_format` sets `{}` twice", label),
                      "set it again in a second `label_format` stage");
    }
    TRY(in.expect("=", "write new=old or name=\"template\""));
    const bool is_rename = in.at(Token::Kind::kWord);
    std::string text = TRY(is_rename ? in.label_name() : in.string());
    stage.assignments.push_back({std::move(label), std::move(text), is_rename});
  } while (in.accept(","));
  return stage;
}

Result<StageNode> read_label_list(TokenReader& in, bool keeps) {
  LabelListStage stage{.keeps = keeps};
  do {
    std::string name = TRY(in.label_name());
    if (find_in<MatchOp>(kMatchOps, in.peek().text))
      stage.matchers.push_back(TRY(read_matcher(in, std::move(name))).matcher);
    else
      stage.names.push_back(std::move(name));
  } while (in.accept(","));
  return stage;
}

// After the `|`.
Result<StageNode> read_piped_stage(TokenReader& in) {
  if (in.accept("json")) return JsonStage{TRY(read_extractions(in))};
  if (in.accept("logfmt")) return read_logfmt(in);
  if (in.accept("pattern")) return PatternStage{TRY(in.string())};
  if (in.accept("regexp")) return read_regexp(in);
  if (in.accept("unpack")) return UnpackStage{};
  if (in.accept("decolorize")) return DecolorizeStage{};
  if (in.accept("line_format")) return LineFormatStage{TRY(in.string())};
  if (in.accept("label_format")) return read_label_format(in);
  if (in.accept("drop")) return read_label_list(in, false);
  if (in.accept("keep")) return read_label_list(in, true);
  return TRY(read_label_filter(in));
}

Result<Unwrap::Conversion> read_conversion(TokenReader& in) {
  if (in.accept("bytes")) return Unwrap::Conversion::kBytes;
  if (in.accept("duration") || in.accept("duration_seconds")) return Unwrap::Conversion::kDuration;
  return in.expected("`duration`, `duration_seconds` or `bytes`", "a number needs no conversion");
}

}  // namespace

Result<std::vector<Matcher>> read_selector(TokenReader& in, bool may_match_all) {
  const Token& first = in.peek();
  TRY(in.expect("{", "start with a selector, such as {app=\"checkout\"}"));
  std::vector<Matcher> matchers;
  bool is_selective = false;
  if (!in.at("}")) {
    do {
      std::string name = TRY(in.label_name());
      CheckedMatcher checked = TRY(read_matcher(in, std::move(name)));
      is_selective = is_selective || !checked.accepts_empty;
      matchers.push_back(std::move(checked.matcher));
    } while (in.accept(","));
  }
  TRY(in.expect("}", "separate matchers with commas, and close the selector"));
  if (is_selective || may_match_all) return matchers;
  return error_at(in.span_from(first),
                  "the selector needs a matcher that does not accept an empty value",
                  "write app=~\".+\" instead of app=~\".*\"");
}

Result<std::vector<Stage>> read_stages(TokenReader& in) {
  std::vector<Stage> stages;
  while (true) {
    const auto filter = line_filter_of(in.peek().text);
    if (!filter && (!in.at("|") || in.at("unwrap", 1))) return stages;
    const Token& first = in.next();
    if (stages.size() == kStagesMax) {
      return error_at(first.span, fmt::format("the pipeline has more than {} stages", kStagesMax),
                      "combine filters with `or` or `and`");
    }
    StageNode node = TRY(filter ? read_line_terms(in, *filter) : read_piped_stage(in));
    stages.push_back({std::move(node), in.span_from(first)});
  }
}

Result<std::optional<Unwrap>> read_unwrap(TokenReader& in) {
  if (!in.at("|") || !in.at("unwrap", 1)) return std::optional<Unwrap>{};
  in.next();
  in.next();
  Unwrap unwrap;
  const bool is_converted = in.at("(", 1);
  if (is_converted) {
    unwrap.conversion = TRY(read_conversion(in));
    in.next();
  }
  unwrap.label = TRY(in.label_name());
  if (is_converted) TRY(in.expect(")", "a conversion takes one label"));
  while (in.accept("|") && !at_stage_name(in)) unwrap.filters.push_back(TRY(read_label_filter(in)));
  if (at_stage_name(in) || line_filter_of(in.peek().text))
    return error_at(in.peek().span, "only label filters can follow `unwrap`",
                    "move this before it");
  return std::optional(std::move(unwrap));
}

}  // namespace lynxdb::logql::syntax
