#include "query/spl2/syntax/loose_names.h"

#include <string>
#include <utility>

#include "query/spl2/expressions/expression_nodes.h"
#include "query/spl2/search/search_pattern.h"

namespace lynxdb::spl2 {
namespace {

bool is_loose_name_char(char c, bool globs) {
  return is_name_char(c) || (globs && c == '*') ||
         std::string_view("@%#$&^~-:/.").find(c) != std::string_view::npos;
}

// Behind the `)` that closes a unit such as (MB/s), or `position`.
std::size_t unit_end(const Cursor& cursor, std::size_t position) {
  if (cursor.at(position) != '(') return position;
  std::size_t end = position + 1;
  while (is_loose_name_char(cursor.at(end), false)) ++end;
  return cursor.at(end) == ')' ? end + 1 : position;
}

}  // namespace

std::size_t loose_name_end(const Cursor& cursor, std::size_t position, bool globs) {
  const char first = cursor.at(position);
  if (!is_name_start(first) && !is_digit(first) && first != '%' && first != '#' &&
      !(globs && first == '*'))
    return position;
  for (std::size_t end = position;;) {
    while (is_loose_name_char(cursor.at(end), globs)) ++end;
    const std::size_t next = unit_end(cursor, cursor.braces_end(end));
    if (next == end) return end;
    end = next;
  }
}

std::optional<FieldName> read_quoted_glob(Context& context) {
  Cursor ahead = context.cursor;
  const std::size_t start = ahead.position();
  FieldName field;
  bool has_quotes = false;
  for (;;) {
    const char c = ahead.at(ahead.position());
    const std::optional<std::string> piece = c == '`' ? ahead.read_quoted() : std::nullopt;
    if (!piece && c != '*') break;
    if (!piece) ahead.seek(ahead.position() + 1);
    field.name += piece.value_or("*");
    (piece ? has_quotes : field.glob) = true;
  }
  if (!has_quotes || !field.glob) return std::nullopt;
  context.cursor = ahead;
  field.span = ahead.span_from(start);
  return field;
}

ExprPtr parse_name_argument(Context& context) {
  Cursor ahead = context.cursor;
  const char c = ahead.peek();
  const std::size_t start = ahead.position();
  std::string name;
  if (c == '"' && context.splunk()) {
    name = splunk_unescape(ahead.read_quoted_raw().value_or(""));
  } else {
    ahead.seek(loose_name_end(ahead, start, false));
    name = ahead.text().substr(start, ahead.position() - start);
    const bool is_no_expression =
        name.find_first_of(":#") != std::string::npos || name.ends_with('%') || c == '%' ||
        (is_digit(c) && is_name_start(ahead.at(start + number_length(name))));
    if (name.find('(') != std::string::npos || parse_number(name) ||
        !(context.splunk() || is_no_expression))
      return nullptr;
  }
  if (name.empty() || ahead.at(ahead.after_space(ahead.position())) != ')') return nullptr;
  context.cursor = ahead;
  return finish(context, {.kind = ExprKind::kField, .name = std::move(name)}, start);
}

}  // namespace lynxdb::spl2
