#include "query/spl2/commands/aggregate_argument.h"

#include <string>

#include "query/spl2/syntax/ascii_case.h"

namespace lynxdb::spl2 {
namespace {

// The unquoted text up to the `)` that closes the call, if it has no operator of a condition.
std::optional<std::string> read_bare_argument(Cursor& cursor) {
  constexpr std::string_view kNotInNames = ",<>=!\"'`|[]$";
  const std::size_t start = cursor.position();
  std::size_t end = start;
  for (std::size_t depth = 0; depth > 0 || cursor.at(end) != ')'; ++end) {
    const char c = cursor.at(end);
    if (c == '\0' || kNotInNames.find(c) != std::string_view::npos) return std::nullopt;
    if (c == '(') ++depth;
    if (c == ')') --depth;
  }
  cursor.seek(end);
  const Span span = cursor.span_from(start);
  return std::string(cursor.text().substr(span.offset, span.length));
}

// After the `)`. nullopt if there is no alias.
std::optional<bool> alias_has_wildcard(Cursor cursor, bool may_be_quoted) {
  if (!cursor.accept_keyword("as")) return std::nullopt;
  const char first = cursor.peek();
  if (first == '`' || (!may_be_quoted && (first == '"' || first == '\''))) return false;
  std::string_view alias = cursor.text().substr(cursor.position());
  alias = first == '"' || first == '\'' ? cursor.read_quoted_raw().value_or("")
                                        : alias.substr(0, alias.find_first_of(" \t\r\n,|]"));
  return alias.find('*') != std::string_view::npos;
}

// Such as lower(a), but not Size(MB) or the column avg(a) of an earlier command.
bool starts_with_function(std::string_view text) {
  const std::size_t open = text.find('(');
  if (open == std::string_view::npos) return false;
  const std::string name = to_lower(Cursor(text).word_at(0));
  return name.empty() || name == "eval" || (find_function(name) && !find_aggregate(name));
}

}  // namespace

std::optional<FieldName> accept_field_argument(Context& context, const AggregateName& aggregate) {
  Cursor cursor = context.cursor;
  const bool is_quoted = cursor.peek() == '"' || cursor.peek() == '\'';
  const std::size_t start = cursor.position();
  const std::optional<std::string> name =
      is_quoted ? cursor.read_quoted() : read_bare_argument(cursor);
  const Span span = cursor.span_from(start);
  if (!name || name->empty() || !cursor.accept(')')) return std::nullopt;
  if (!is_quoted && starts_with_function(*name)) return std::nullopt;
  // `sum(a*b) AS "a*b"` is a product.
  const std::optional<bool> alias = alias_has_wildcard(cursor, is_quoted || context.splunk());
  const bool has_star = name->find('*') != std::string::npos;
  // `a*b` is a product and `count(*)` counts rows, unless the dialect or the alias says otherwise.
  const bool counts_rows = aggregate.canonical == "count" && *name == "*";
  const bool is_no_product = !is_quoted && !counts_rows &&
                             (name->starts_with('*') || name->ends_with('*') ||
                              name->ends_with("*)") || name->find(".*") != std::string::npos);
  const bool is_glob = has_star && (is_no_product || alias.value_or(context.splunk()));
  if (!is_glob && (has_star || !context.splunk())) return std::nullopt;
  context.cursor = cursor;
  return FieldName{*name, is_glob, span};
}

}  // namespace lynxdb::spl2
