#include "query/engine/parse_query.h"

#include "query/engine/logql/written_text.h"
#include "query/expression/patterns/regex.h"

namespace lynxdb::query {

std::variant<spl2::Query, std::vector<spl2::ParseError>> parse_query(std::string_view text,
                                                                     spl2::ParseOptions options) {
  options.regex_problem = [](std::string_view regex) -> std::optional<std::string> {
    const Result<RegexPtr> compiled = Regex::compile(regex);
    if (compiled.has_value()) return std::nullopt;
    return compiled.error().message;
  };
  if (options.dialect == spl2::Dialect::kLogql) return parse_logql_with_variables(text, options);
  auto parsed = spl2::parse(text, options);
  if (text.size() <= options.query_bytes_max) suggest_logql(text, parsed);
  return parsed;
}

}  // namespace lynxdb::query
