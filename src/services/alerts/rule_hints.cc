#include "services/alerts/rule_hints.h"

#include <utility>

#include "query/engine/parse_query.h"
#include "query/engine/run/missing_fields.h"

namespace lynxdb::alerts {

std::vector<std::string> column_hints(std::string_view text) {
  const auto parsed = query::parse_query(text);
  const auto* tree = std::get_if<spl2::Query>(&parsed);
  if (tree == nullptr) return {};
  const query::CteShapes ctes(*tree);
  const spl2::Pipeline& main = *tree->main;
  const std::vector<query::Shape> shapes = query::shapes_along(main, main.sources, ctes.lookup());
  std::vector<std::string> hints;
  for (std::size_t i = 0; i < main.commands.size(); ++i)
    for (std::string& hint : query::missing_column_hints(main.commands[i], shapes[i]))
      hints.push_back(std::move(hint));
  return hints;
}

}  // namespace lynxdb::alerts
