#include "query/engine/logql/written_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "platform/base/ascii.h"
#include "query/engine/logql/dialect.h"
#include "query/logql/syntax/parser.h"
#include "query/logql/syntax/printer.h"
#include "query/logql/syntax/quantities.h"

namespace lynxdb::query {
namespace {

bool is_variable_character(char c) { return base::is_alphanumeric(c) || c == '_'; }

struct VariableUse {
  std::string_view name;  // Empty if the `$` starts no variable.
  std::size_t bytes = 1;
};

// `text` starts with `$`.
VariableUse variable_at(std::string_view text) {
  const std::size_t start = text.starts_with("${") ? 2 : 1;
  std::size_t end = start;
  while (end < text.size() && is_variable_character(text[end])) ++end;
  if (start == 1) return {text.substr(1, end - 1), end};
  if (!text.substr(end).starts_with('}')) return {};
  return {text.substr(2, end - 2), end + 1};
}

std::string variable_text(const spl2::Literal& value) {
  if (const auto* text = std::get_if<std::string>(&value)) return *text;
  if (const auto* integer = std::get_if<std::int64_t>(&value)) return std::to_string(*integer);
  if (const auto* number = std::get_if<double>(&value)) return logql::number_text(*number);
  if (const auto* flag = std::get_if<bool>(&value)) return *flag ? "true" : "false";
  return "";
}

bool is_one_word(std::string_view text) {
  if (text.starts_with('-')) text.remove_prefix(1);
  return !text.empty() &&
         std::ranges::all_of(text, [](char c) { return is_variable_character(c) || c == '.'; });
}

void append_escaped(std::string_view text, std::string& out) {
  const std::string literal = logql::quoted(text);
  out.append(literal, 1, literal.size() - 2);
}

// The size of the string literal that `text` starts with; nullopt if it does not end.
std::optional<std::size_t> literal_bytes(std::string_view text) {
  for (std::size_t i = 1; i < text.size(); ++i) {
    if (text[i] == text.front()) return i + 1;
    if (text[i] == '\\' && text.front() == '"') ++i;
  }
  return std::nullopt;
}

class VariableExpander {
 public:
  VariableExpander(std::string_view text, const spl2::ParseOptions& options)
      : text_(text), options_(options) {}

  std::variant<spl2::Expansion, spl2::ParseError> run() {
    result_.dialects.emplace_back(0, spl2::Dialect::kLogql);
    while (position_ < text_.size()) {
      const std::size_t start = position_;
      if (std::optional<spl2::ParseError> error = step()) return *std::move(error);
      if (is_too_long(result_.text) && !result_.calls.empty())
        return spl2::ParseError{span_of(start, position_ - start),
                                fmt::format("with its variables, the query is longer than {} bytes",
                                            options_.query_bytes_max),
                                ""};
    }
    return std::move(result_);
  }

 private:
  static spl2::Span span_of(std::size_t offset, std::size_t bytes) {
    return {static_cast<std::uint32_t>(offset), static_cast<std::uint32_t>(bytes)};
  }
  bool is_too_long(const std::string& text) const { return text.size() > options_.query_bytes_max; }

  std::optional<spl2::ParseError> step() {
    const std::string_view rest = text_.substr(position_);
    if (rest.front() == '$') return expand_word(variable_at(rest));
    if (rest.front() != '"' && rest.front() != '`')
      copy(rest.front() == '#' ? rest.substr(0, rest.find('\n')) : rest.substr(0, 1));
    else if (const std::optional<std::size_t> bytes = literal_bytes(rest))
      expand_literal(rest.substr(0, *bytes));
    else
      copy(rest);  // The parser reports it.
    return std::nullopt;
  }

  std::optional<spl2::ParseError> expand_word(VariableUse use) {
    const spl2::Span span = span_of(position_, use.bytes);
    const auto found = options_.variables.find(use.name);
    if (use.name.empty()) {
      copy(text_.substr(position_, use.bytes));
      return std::nullopt;
    }
    if (found == options_.variables.end())
      return spl2::ParseError{span,
                              fmt::format("the variable ${} has no value{}", use.name,
                                          use.name.starts_with("__") ? " outside Grafana" : ""),
                              ""};
    const std::string value = variable_text(found->second);
    if (!is_one_word(value))
      return spl2::ParseError{
          span, fmt::format("the value of ${} is not a number, a duration or a name", use.name),
          fmt::format("\"${}\"", use.name)};
    replace(use.bytes, value);
    return std::nullopt;
  }

  // Backticks become double quotes, since they could not hold every value.
  void expand_literal(std::string_view literal) {
    const bool is_raw = literal.front() == '`';
    std::string_view rest = literal.substr(1, literal.size() - 2);
    std::string expanded = "\"";
    bool has_variable = false;
    while (!rest.empty() && !is_too_long(expanded)) {
      const VariableUse use = rest.front() == '$' ? variable_at(rest) : VariableUse{};
      const auto found = options_.variables.find(use.name);
      std::size_t bytes = use.bytes;
      if (!use.name.empty() && found != options_.variables.end()) {
        append_escaped(variable_text(found->second), expanded);
        has_variable = true;
      } else if (is_raw) {
        bytes = std::min(rest.find('$', 1), rest.size());
        append_escaped(rest.substr(0, bytes), expanded);
      } else {
        bytes = rest.front() == '\\' ? 2 : 1;
        expanded += rest.substr(0, bytes);
      }
      rest.remove_prefix(bytes);
    }
    if (has_variable) return replace(literal.size(), expanded + '"');
    copy(literal);
  }

  void copy(std::string_view text) {
    result_.text += text;
    position_ += text.size();
  }

  void replace(std::size_t bytes, const std::string& text) {
    result_.calls.push_back(
        {"a variable", span_of(position_, bytes), span_of(result_.text.size(), text.size())});
    result_.text += text;
    position_ += bytes;
  }

  const std::string_view text_;
  const spl2::ParseOptions& options_;
  spl2::Expansion result_;
  std::size_t position_ = 0;
};

}  // namespace

std::variant<spl2::Expansion, spl2::ParseError> expand_logql_variables(
    std::string_view text, const spl2::ParseOptions& options) {
  return VariableExpander(text, options).run();
}

std::variant<spl2::Query, std::vector<spl2::ParseError>> parse_logql_with_variables(
    std::string_view text, const spl2::ParseOptions& options) {
  const auto expanded = expand_logql_variables(text, options);
  if (const auto* error = std::get_if<spl2::ParseError>(&expanded))
    return std::vector<spl2::ParseError>{*error};
  const auto& filled = std::get<spl2::Expansion>(expanded);
  auto parsed = parse_logql(filled.text, options);
  if (auto* errors = std::get_if<std::vector<spl2::ParseError>>(&parsed)) {
    for (spl2::ParseError& error : *errors) error.span = filled.written_span(error.span);
  } else if (!filled.calls.empty()) {
    auto& query = std::get<spl2::Query>(parsed);
    const auto translation = std::make_shared<spl2::Expansion>(*query.expansion);
    for (spl2::Expansion::Call& call : translation->calls)
      call.written = filled.written_span(call.written);
    query.expansion = translation;
  }
  return parsed;
}

void suggest_logql(std::string_view text,
                   std::variant<spl2::Query, std::vector<spl2::ParseError>>& parsed) {
  if (text.find('{') == std::string_view::npos || !logql::parse(text)) return;
  const std::string advice = "the dialect logql (--dialect logql)";
  if (auto* query = std::get_if<spl2::Query>(&parsed))
    query->hints.insert(query->hints.begin(), {"this looks like LogQL: use " + advice, {}});
  else if (auto& errors = std::get<std::vector<spl2::ParseError>>(parsed); !errors.empty())
    errors.front().suggestion = advice;
}

Result<> refuse_logql_metric_query(std::string_view text, spl2::Dialect dialect,
                                   std::string_view what) {
  if (dialect != spl2::Dialect::kLogql) return {};
  const Result<logql::ExprPtr> expr = logql::parse(text);
  if (!expr || std::holds_alternative<logql::LogQuery>((*expr)->node)) return {};
  return Error{ErrorCode::kInvalidArgument, fmt::format("{} cannot use a LogQL metric query", what),
               "use a log query: a selector and its stages"};
}

}  // namespace lynxdb::query
