// Syntax trees as canonical LogQL, which parses to the same tree. Other nodes receive this text.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "query/logql/syntax/ast.h"

namespace lynxdb::logql {

std::string to_text(const Expr& expr);
std::string to_text(const LogQuery& query);
std::string to_text(std::span<const Matcher> selector);
std::string to_text(std::span<const Stage> stages);

// Any bytes as a string literal, in valid UTF-8.
std::string quoted(std::string_view text);

}  // namespace lynxdb::logql
