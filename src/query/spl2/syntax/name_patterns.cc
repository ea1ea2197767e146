#include "query/spl2/syntax/name_patterns.h"

#include <string>
#include <utility>

#include "query/spl2/expressions/call_text.h"
#include "query/spl2/expressions/expression_parser.h"
#include "query/spl2/syntax/field_list_parser.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::spl2 {
namespace {

// Spaces and commas inside parentheses belong to the name.
std::size_t name_pattern_end(const Context& context) {
  const Cursor& cursor = context.cursor;
  std::size_t depth = 0;
  std::size_t end = cursor.position();
  for (; end < cursor.text().size(); ++end) {
    const char c = cursor.at(end);
    if (c == '|' || c == '[' || c == ']' || (c == ';' && context.at_statement_end(end))) break;
    if (depth == 0 && (is_space(c) || c == ',' || c == ')' || c == '=' || c == '"')) break;
    if (c == '(') ++depth;
    if (c == ')') --depth;
  }
  return end;
}

}  // namespace

std::optional<FieldName> read_name_pattern(Context& context) {
  Cursor& cursor = context.cursor;
  const char first = cursor.peek();
  const std::size_t start = cursor.position();
  const std::size_t end = name_pattern_end(context);
  const std::string_view text = cursor.text().substr(start, end - start);
  const bool is_quoted = first == '"' || first == '\'' || first == '`';
  const bool has_star = text.find('*') != std::string_view::npos;
  const bool is_call = call_name_end(cursor, start) > start && text.find('(') != std::string::npos;
  // `sum(a*b)` is the name of a column, and only Splunk allows any other character in a name.
  const bool is_glob = has_star && (!is_call || context.splunk() || text.ends_with("*)") ||
                                    text.find("(*") != std::string_view::npos);
  if (is_quoted || text.empty() || (!is_glob && !context.splunk())) {
    std::optional<FieldName> name = parse_field_name(context, false);
    if (name && is_quoted && first != '`') name->glob = name->name.find('*') != std::string::npos;
    return name;
  }
  cursor.seek(end);
  const bool is_expression = is_call && text.find("eval(") != std::string_view::npos;
  return FieldName{is_expression ? call_text(text) : std::string(text), is_glob && !is_expression,
                   cursor.span_from(start)};
}

bool read_name_patterns(Context& context, std::string_view stop, std::vector<FieldName>& patterns) {
  Cursor& cursor = context.cursor;
  do {
    std::optional<FieldName> pattern = read_name_pattern(context);
    if (!pattern) return false;
    patterns.push_back(*std::move(pattern));
    if (!context.allows_names(patterns.size())) return false;
    while (cursor.accept(',')) {
    }
  } while (!context.at_command_end() && cursor.peek() != '[' && !at_option(context) &&
           (stop.empty() || !cursor.next_is(stop)));
  return true;
}

}  // namespace lynxdb::spl2
