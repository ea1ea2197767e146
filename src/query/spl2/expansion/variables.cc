#include "query/spl2/expansion/variables.h"

#include <fmt/format.h>

#include <algorithm>

#include "platform/base/suggest.h"
#include "query/spl2/expressions/expression_nodes.h"
#include "query/spl2/printing/name_printer.h"
#include "query/spl2/search/search_pattern.h"

namespace lynxdb::spl2 {
namespace {

constexpr std::string_view kUnknownVariable = "no variable is named ";
constexpr std::string_view kQuotedVariable = "variables are not replaced inside quotes";

// Empty unless [start, end) is `$name`.
std::string_view variable_name(const Cursor& cursor, std::size_t start, std::size_t end) {
  if (cursor.at(start) != '$') return {};
  const std::string_view name = cursor.word_at(start + 1);
  return start + 1 + name.size() == end ? name : std::string_view();
}

std::string nearest_variable(const Context& context, std::string_view name) {
  std::vector<std::string_view> names;
  for (const auto& [known, value] : context.options.variables) names.push_back(known);
  const auto nearest = base::suggest(name, names);
  return nearest ? "$" + *nearest : "";
}

}  // namespace

const Literal* variable_at(const Context& context, std::size_t start, std::size_t end) {
  const std::string_view name = variable_name(context.cursor, start, end);
  const auto found = context.options.variables.find(name);
  if (name.empty() || found == context.options.variables.end()) return nullptr;
  return std::ranges::count(context.cte_names, name) > 0 ? nullptr : &found->second;
}

const Literal* search_variable_at(Context& context, std::size_t start, std::size_t end) {
  const Literal* const value = variable_at(context, start, end);
  const std::string_view name = variable_name(context.cursor, start, end);
  if (value == nullptr && !name.empty() && !context.options.variables.empty())
    context.hint(context.cursor.span(start, end),
                 fmt::format("{0}'{1}', so ${1} is searched for as text", kUnknownVariable, name));
  return value;
}

void hint_at_quoted_variables(Context& context) {
  if (context.options.variables.empty()) return;
  for (Cursor cursor(context.cursor.text()); !cursor.at_text_end();) {
    const std::size_t start = cursor.position();
    if (cursor.peek() != '"') {
      cursor.seek(start + 1);
      continue;
    }
    if (!cursor.read_quoted_raw()) return;
    for (std::size_t at = start; at < cursor.position(); ++at) {
      if (cursor.at(at) != '$') continue;
      const std::string_view name = cursor.word_at(at + 1);
      const std::size_t end = at + 1 + name.size();
      // `$host$` is a token of map.
      if (cursor.at(end) != '$' && variable_at(context, at, end) != nullptr)
        context.hint(cursor.span(at, end),
                     fmt::format("{}; write ${} without them", kQuotedVariable, name));
    }
  }
}

bool is_variable_hint(std::string_view hint) {
  return hint.starts_with(kUnknownVariable) || hint.starts_with(kQuotedVariable);
}

ExprPtr parse_variable(Context& context) {
  Cursor& cursor = context.cursor;
  const std::size_t start = cursor.position();
  const std::string_view name = cursor.word_at(start + 1);
  const std::size_t end = start + 1 + name.size();
  const Literal* const value = variable_at(context, start, end);
  if (value == nullptr)
    return context.fail(cursor.span(start, end), fmt::format("variable '${}' has no value", name),
                        nearest_variable(context, name));
  cursor.seek(end);
  return finish(context, {.kind = ExprKind::kLiteral, .literal = *value}, start);
}

std::string variable_text(const Literal& value) {
  const auto* text = std::get_if<std::string>(&value);
  return text != nullptr ? *text : literal_text(value);
}

SearchPattern variable_pattern(const Literal& value, bool is_plain) {
  const std::string text = variable_text(value);
  if (!std::holds_alternative<std::string>(value)) return like_pattern(text, false);
  std::string escaped;
  for (const char c : text) escaped.append(c == '\\' ? 2 : 1, c);
  return is_plain ? like_pattern(escaped, true) : quoted_pattern(escaped);
}

}  // namespace lynxdb::spl2
