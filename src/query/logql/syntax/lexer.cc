#include "query/logql/syntax/lexer.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "platform/base/ascii.h"
#include "platform/base/go_escapes.h"
#include "platform/base/text.h"
#include "platform/base/utf8.h"
#include "query/logql/syntax/printer.h"

namespace lynxdb::logql::syntax {
namespace {

bool is_word_character(char c) { return base::is_alphanumeric(c) || c == '_'; }

// Where the run of accepted characters that starts at `from` ends.
template <typename Accepts>
std::size_t end_of_run(std::string_view text, std::size_t from, Accepts accepts) {
  while (from < text.size() && accepts(text[from])) ++from;
  return from;
}

// Stops at a block comment without an end.
std::string_view skip_blanks_and_comments(std::string_view text) {
  while (true) {
    text = base::trim_start(text);
    if (text.starts_with('#') || text.starts_with("//")) {
      text.remove_prefix(std::min(text.find('\n'), text.size()));
      continue;
    }
    const std::size_t end = text.starts_with("/*") ? text.find("*/", 2) : std::string_view::npos;
    if (end == std::string_view::npos) return text;
    text.remove_prefix(end + 2);
  }
}

std::size_t quantity_length(std::string_view text) {
  std::size_t at = end_of_run(text, 0, [](char c) { return base::is_digit(c) || c == '.'; });
  const std::string exponent = base::lower_case(text.substr(at, 2));
  if (exponent == "e+" || exponent == "e-") at += 2;
  while (true) {
    at = end_of_run(text, at, [](char c) { return is_word_character(c) || c == '.'; });
    if (text.substr(at, 2) != "\u00b5" && text.substr(at, 2) != "\u03bc") return at;
    at += 2;
  }
}

std::size_t symbol_length(std::string_view text) {
  constexpr std::array<std::string_view, 10> kPairs = {"|=", "|~", "|>", "!=", "!~",
                                                       "!>", "=~", "==", "<=", ">="};
  if (std::ranges::find(kPairs, text.substr(0, 2)) != kPairs.end()) return 2;
  return std::string_view("{}()[],|=<>+-*/%^").find(text[0]) == std::string_view::npos ? 0 : 1;
}

// Of the kind kEnd if `text` does not start with a token.
Token first_token(std::string_view text) {
  const auto token = [&](Token::Kind kind, std::size_t length) {
    return Token{length == 0 ? Token::Kind::kEnd : kind, text.substr(0, length)};
  };
  const char first = text[0];
  if (first == '"' || first == '`') return token(Token::Kind::kString, string_literal_length(text));
  if (base::is_digit(first) || (first == '.' && text.size() > 1 && base::is_digit(text[1])))
    return token(Token::Kind::kQuantity, quantity_length(text));
  if (is_word_character(first))
    return token(Token::Kind::kWord, end_of_run(text, 0, is_word_character));
  if (text.starts_with("--") && text.size() > 2 && base::is_alpha(text[2])) {
    return token(Token::Kind::kFlag,
                 end_of_run(text, 2, [](char c) { return is_word_character(c) || c == '-'; }));
  }
  return token(Token::Kind::kSymbol, text.starts_with("/*") ? 0 : symbol_length(text));
}

std::string advice_on_character(std::string_view character) {
  for (const std::string_view quote : {"'", "\u2018", "\u2019", "\u201c", "\u201d", "\u201e"})
    if (character == quote) return "write strings in straight double quotes or in backticks";
  if (character == "\u00a0") return "replace the non-breaking space with a space";
  if (character == ".") return "label names have `_` in place of a dot";
  if (character == "&") return "write `and`";
  if (character == ":") return "subqueries are not supported, and a matcher is name=\"value\"";
  if (character == "@") return "the `@` modifier is not supported; use `offset`";
  return "label names consist of ASCII letters, digits and `_`; other text needs quotes";
}

// Why `rest` does not start with a token.
Error stray_text_error(std::string_view rest, std::uint32_t offset) {
  const auto error = [&](std::size_t length, std::string message, std::string advice) {
    return Error{ErrorCode::kParse, std::move(message), std::move(advice),
                 base::TextSpan{offset, static_cast<std::uint32_t>(length)}};
  };
  if (rest[0] == '"' || rest[0] == '`')
    return error(1, "the string has no end", fmt::format("close it with {}", rest[0]));
  if (rest.starts_with("/*")) return error(2, "the comment has no end", "close it with */");
  if (rest[0] == '$') {
    const std::string_view head = rest.substr(0, 64);
    std::size_t length = end_of_run(head, head.starts_with("${") ? 2 : 1, is_word_character);
    if (head.starts_with("${") && head.substr(length).starts_with('}')) ++length;
    return error(length, fmt::format("the variable {} was not expanded", head.substr(0, length)),
                 "Grafana replaces its variables before it sends a query; write a value instead");
  }
  const auto character = rest.substr(0, end_of_run(rest.substr(0, 4), 1, base::is_continuation));
  return error(character.size(), "unexpected character " + logql::quoted(character),
               advice_on_character(character));
}

}  // namespace

std::size_t string_literal_length(std::string_view text) {
  if (text[0] == '`') return text.find('`', 1) + 1;  // npos + 1 is 0.
  for (std::size_t at = 1; at < text.size() && text[at] != '\n'; at += text[at] == '\\' ? 2 : 1)
    if (text[at] == text[0]) return at + 1;
  return 0;
}

Result<std::string> unquote(std::string_view literal) {
  std::string_view rest = literal.substr(1, literal.size() - 2);
  if (literal[0] == '`') return std::string(rest);
  std::string value;
  for (std::size_t at = 0; (at = rest.find('\\')) != std::string_view::npos;) {
    value += rest.substr(0, at);
    rest.remove_prefix(at + 1);
    const char kind = rest.empty() || rest[0] <= ' ' || rest[0] > '~' ? '?' : rest[0];
    if (!base::take_go_escape(rest, literal[0], value)) {
      return Error{ErrorCode::kParse, fmt::format("invalid escape \\{} in a string", kind),
                   "double the backslash, or write the string in backticks"};
    }
  }
  value += rest;
  return value;
}

Result<std::vector<Token>> tokenize(std::string_view text) {
  std::vector<Token> tokens;
  std::string_view rest = text;
  while (!(rest = skip_blanks_and_comments(rest)).empty()) {
    const auto offset = static_cast<std::uint32_t>(text.size() - rest.size());
    Token token = first_token(rest);
    if (token.kind == Token::Kind::kEnd) return stray_text_error(rest, offset);
    token.span = {offset, static_cast<std::uint32_t>(token.text.size())};
    rest.remove_prefix(token.text.size());
    tokens.push_back(token);
  }
  tokens.push_back({.span = {static_cast<std::uint32_t>(text.size()), 0}});
  return tokens;
}

}  // namespace lynxdb::logql::syntax
