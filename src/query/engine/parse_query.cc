#include "query/engine/parse_query.h"

#include <atomic>
#include <memory>

#include "query/engine/logql/written_text.h"
#include "query/expression/patterns/regex.h"

namespace lynxdb::query {

std::variant<spl2::Query, std::vector<spl2::ParseError>> parse_query(std::string_view text,
                                                                     spl2::ParseOptions options) {
  // Parsing cannot be cancelled, so patterns beyond this cost are left for the planner to check.
  constexpr std::size_t kCheckedCostMax = 500'000;
  options.regex_problem = [cost = std::make_shared<std::atomic<std::size_t>>(0)](
                              std::string_view regex) -> std::optional<std::string> {
    if (*cost > kCheckedCostMax) return std::nullopt;
    const Result<RegexPtr> compiled = Regex::compile(regex);
    *cost += compiled ? (*compiled)->compile_cost() : kCheckedCostMax / 16;
    if (compiled.has_value()) return std::nullopt;
    return compiled.error().message;
  };
  if (options.dialect == spl2::Dialect::kLogql) return parse_logql_with_variables(text, options);
  auto parsed = spl2::parse(text, options);
  if (text.size() <= options.query_bytes_max) suggest_logql(text, parsed);
  return parsed;
}

}  // namespace lynxdb::query
