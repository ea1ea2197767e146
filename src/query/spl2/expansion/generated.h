// SPL2 text that a command builds and parses: the templates of foreach and map, and rewrites that
// are easier to write as text. Errors are reported at `place` in the outer query.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "query/spl2/ast.h"
#include "query/spl2/dialect.h"
#include "query/spl2/syntax/context.h"

namespace lynxdb::spl2 {

// Appends the commands of `text`, such as "eval a = 1 | sort a".
bool add_generated(Context& context, Span place, std::string_view text,
                   std::vector<Command>& commands, Dialect dialect = Dialect::kLynx);
// Parses `text` as a subsearch without brackets. Null on an error.
PipelinePtr parse_generated_search(Context& context, Span place, std::string_view text,
                                   Dialect dialect);

// The unparsed text inside the `[ ]` at the cursor.
std::optional<std::string_view> read_bracketed(Context& context);

struct Substitution {
  std::string token;
  std::string text;
};
enum class SubstituteAs : std::uint8_t { kNames, kValues };

// Replaces the tokens in a template. The texts come from events, so they are quoted and escaped
// wherever they could otherwise be read as syntax.
std::string substitute(std::string_view text, const std::vector<Substitution>& substitutions,
                       SubstituteAs kind);

}  // namespace lynxdb::spl2
