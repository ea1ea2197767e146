#include "query/logql/syntax/token_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "platform/base/text.h"
#include "query/logql/syntax/parser.h"

namespace lynxdb::logql::syntax {

Error error_at(base::TextSpan span, std::string message, std::string suggestion) {
  return {ErrorCode::kParse, std::move(message), std::move(suggestion), span};
}

Result<TokenReader> TokenReader::open(std::string_view text) {
  if (text.size() > kQueryBytesMax)
    return error_at({}, "the query is longer than 1 MiB", "split it into several queries");
  TokenReader reader;
  reader.tokens_ = TRY(tokenize(text));
  return reader;
}

const Token& TokenReader::peek(std::size_t ahead) const {
  return tokens_[std::min(position_ + ahead, tokens_.size() - 1)];
}

const Token& TokenReader::next() {
  const Token& token = peek();
  if (token.kind != Token::Kind::kEnd) ++position_;
  return token;
}

bool TokenReader::at(std::string_view text, std::size_t ahead) const {
  return base::equal_ignoring_case(peek(ahead).text, text);
}

bool TokenReader::accept(std::string_view text) {
  if (!at(text)) return false;
  next();
  return true;
}

Result<> TokenReader::expect(std::string_view text, std::string_view suggestion) {
  if (accept(text)) return {};
  return expected(fmt::format("`{}`", text), suggestion);
}

Result<> TokenReader::expect_end(std::string_view suggestion) const {
  if (at(Token::Kind::kEnd)) return {};
  return expected("the end of the query", suggestion);
}

Result<std::string> TokenReader::label_name() {
  if (!at(Token::Kind::kWord))
    return expected("a label name", "a name has letters, digits and `_`, and no quotes");
  TRY(count_term());
  return std::string(next().text);
}

Result<std::string> TokenReader::string() {
  if (!at(Token::Kind::kString))
    return expected("a string", "write it in double quotes or in backticks");
  const Token& token = next();
  auto value = unquote(token.text);
  if (!value) value.error().span = token.span;
  return value;
}

Result<query::BoundedRegexPtr> TokenReader::regex(query::RegexOptions options) {
  const base::TextSpan span = peek().span;
  auto compiled = compile_regex(TRY(string()), options);
  if (!compiled) {
    compiled.error().span = span;
    return compiled;
  }
  regex_instructions_ += (*compiled)->compile_cost();
  if (regex_instructions_ > kRegexInstructionsMax) {
    return error_at(span, "the regular expressions of the query are too large",
                    "use fewer of them, or smaller repeat counts");
  }
  return compiled;
}

bool TokenReader::minus_sign() { return !accept("+") && accept("-"); }

Result<> TokenReader::enter() {
  if (++nesting_ <= kNestingMax) return {};
  return error_at(peek().span, fmt::format("the query is nested more than {} deep", kNestingMax),
                  "remove parentheses, or split the query");
}

Result<> TokenReader::count_term() {
  if (++terms_ <= kTermsMax) return {};
  return error_at(peek().span,
                  fmt::format("the query has more than {} matchers, filters and labels", kTermsMax),
                  "combine alternatives in a regular expression");
}

base::TextSpan TokenReader::span_from(const Token& first) const {
  const base::TextSpan last = tokens_[position_ - 1].span;
  return {first.span.offset, last.offset + last.length - first.span.offset};
}

Error TokenReader::expected(std::string_view what, std::string_view suggestion) const {
  std::string found = fmt::format("`{}`", peek().text);
  if (at(Token::Kind::kString)) found = "a string";
  if (at(Token::Kind::kEnd)) found = "the end of the query";
  return error_at(peek().span, fmt::format("expected {}, found {}", what, found),
                  std::string(suggestion));
}

}  // namespace lynxdb::logql::syntax
