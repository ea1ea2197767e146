// The parser's position in one query, and its account of the limits in parser.h.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/result.h"
#include "query/logql/syntax/lexer.h"
#include "query/logql/syntax/regex.h"

namespace lynxdb::logql::syntax {

Error error_at(base::TextSpan span, std::string message, std::string suggestion);

// Borrows the text. All errors are kParse with a place, and end the parsing.
class TokenReader {
 public:
  static Result<TokenReader> open(std::string_view text);

  // Beyond the last token these give kEnd.
  const Token& peek(std::size_t ahead = 0) const;
  const Token& next();

  bool at(Token::Kind kind) const { return peek().kind == kind; }
  // `text` is a symbol, or a keyword, which matches in any case.
  bool at(std::string_view text, std::size_t ahead = 0) const;
  bool accept(std::string_view text);
  Result<> expect(std::string_view text, std::string_view suggestion = {});
  Result<> expect_end(std::string_view suggestion) const;

  Result<std::string> label_name();
  Result<std::string> string();
  Result<query::BoundedRegexPtr> regex(query::RegexOptions options = {});
  // Reads an optional sign. True if it was a minus.
  bool minus_sign();

  // Each enter() needs a leave(), unless parsing fails.
  Result<> enter();
  void leave() { --nesting_; }
  Result<> count_term();

  // From `first` to the last token read.
  base::TextSpan span_from(const Token& first) const;
  // "expected `what`, found" the next token.
  Error expected(std::string_view what, std::string_view suggestion = {}) const;

 private:
  std::vector<Token> tokens_;
  std::size_t position_ = 0;
  std::size_t nesting_ = 0;
  std::size_t terms_ = 0;
  std::size_t regex_instructions_ = 0;
};

}  // namespace lynxdb::logql::syntax
