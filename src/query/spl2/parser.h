// SPL2 text to syntax tree.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "query/spl2/ast.h"
#include "query/spl2/definitions.h"
#include "query/spl2/dialect.h"

namespace lynxdb::spl2 {

// Values for `$name`: text, numbers and booleans.
using Variables = std::map<std::string, Literal, std::less<>>;

struct ParseOptions {
  // Of the store that answers, or of a stored text (stored_rules.h).
  base::FeatureLevel level = base::kNewestFeatureLevel;
  // Time zone of whatever in the query could name one and does not; empty: UTC.
  std::string zone{};
  // Of timestamps without a zone that unpack_* finds (ingest.default_timezone); empty: UTC.
  std::string log_zone{};
  Variables variables{};
  Dialect dialect = Dialect::kLynx;
  LogqlOptions logql{};
  std::shared_ptr<const Definitions> definitions{};  // May be null.
  std::function<std::optional<SavedText>(std::string_view name)> saved_search{};
  // For plans that are only shown: `savedsearch` and `use` may name what is not defined.
  bool allows_undefined = false;
  // The text is a part of a query that a node printed. What its parser spells out (`_level>=warn`
  // as a list) is spelled out already.
  bool is_from_node = false;
  std::size_t query_bytes_max = 256U << 10U;
  std::size_t nesting_max = 128;     // Parentheses, brackets, calls.
  std::size_t commands_max = 256;    // Per pipeline.
  std::size_t subsearches_max = 64;  // Subsearches and CTEs per query.
  std::size_t in_list_max = 10'000;
  std::size_t names_max = 1'000;  // Fields, keys, aggregates or assignments of one command.
  // What is wrong with a regex, or nullopt: whoever compiles them says so here, so that a bad one
  // is an error with its place, wherever it stands. Unset: only what no linear-time engine can do
  // is.
  std::function<std::optional<std::string>(std::string_view regex)> regex_problem{};
};

// Parses and normalises a whole query (`level=error | stats count` is `FROM main | search ... |
// ...`). Either a query, or 1 to 5 errors in text order: after an error the parser goes on behind
// the next
// `|`. Pure; never throws; time linear in the text (but for suggestions).
std::variant<Query, std::vector<ParseError>> parse(std::string_view text,
                                                   const ParseOptions& options = {});

// The error display of the command line:
//
//   parse error: unknown command 'staats'
//     level=error | staats count
//                   ^^^^^^
//   did you mean: stats
//
// Multi-line queries show the line of the error; control characters are shown as spaces.
std::string render_error(std::string_view query, const ParseError& error);

// Every name of the language, for completion and suggestions.
std::vector<std::string_view> command_names();
std::vector<std::string_view> function_names();
std::vector<std::string_view> aggregate_names();

}  // namespace lynxdb::spl2
