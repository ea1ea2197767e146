#include "query/spl2/printing/name_printer.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "query/spl2/syntax/ascii_case.h"
#include "query/spl2/syntax/lexer.h"

namespace lynxdb::spl2 {
namespace {

// Words that mean something where a name can stand. None is reserved, but in backticks it is plain.
constexpr std::array<std::string_view, 15> kQuotedWords{"and",   "or",      "not", "in",   "like",
                                                        "ilike", "between", "is",  "null", "true",
                                                        "false", "by",      "as",  "asc",  "desc"};

std::string escaped(std::string_view text, char quote) {
  std::string result(1, quote);
  for (const char c : text) {
    if (c == '\n')
      result += "\\n";
    else if (c == '\r')
      result += "\\r";
    else if (c == '\t')
      result += "\\t";
    else if (c == quote || c == '\\')
      (result += '\\') += c;
    else
      result += c;
  }
  return result + quote;
}

bool is_word(std::string_view name) { return std::ranges::contains(kQuotedWords, to_lower(name)); }

}  // namespace

std::string in_quotes(std::string_view text) { return escaped(text, '"'); }

std::string expression_name(std::string_view name) {
  const bool plain = Cursor(name).expression_name_end(0) == name.size() && !is_word(name);
  return plain ? std::string(name) : escaped(name, '`');
}

std::string list_name(std::string_view name) {
  const bool plain = Cursor(name).list_name_end(0, false) == name.size() && !is_word(name);
  return plain ? std::string(name) : escaped(name, '`');
}

std::string glob_text(std::string_view pattern) {
  if (Cursor(pattern).list_name_end(0, true) == pattern.size()) return std::string(pattern);
  std::string text;
  while (!pattern.empty()) {
    const std::string_view piece = pattern.substr(0, pattern.find('*'));
    text += piece.empty() ? "*" : escaped(piece, '`');
    pattern.remove_prefix(piece.empty() ? 1 : piece.size());
  }
  return text;
}

std::string number_text(double number) {
  std::string text = fmt::format("{}", number);
  if (text.find_first_of(".e") == std::string::npos) text += ".0";
  return text;
}

std::string literal_text(const Literal& literal) {
  if (const auto* text = std::get_if<std::string>(&literal)) return in_quotes(*text);
  if (const auto* number = std::get_if<double>(&literal)) return number_text(*number);
  if (const auto* whole = std::get_if<std::int64_t>(&literal)) return std::to_string(*whole);
  if (const auto* flag = std::get_if<bool>(&literal)) return *flag ? "true" : "false";
  return "null";
}

std::string join_names(const std::vector<std::string>& names) {
  std::string result;
  for (const std::string& name : names) result += (result.empty() ? "" : ", ") + list_name(name);
  return result;
}

}  // namespace lynxdb::spl2
