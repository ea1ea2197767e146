#include "alerts/rule_hints.h"

#include <utility>

#include "query/parse_query.h"
#include "query/run/missing_fields.h"

namespace lynxdb::alerts {

std::vector<std::string> column_hints(std::string_view text) {
  const auto parsed = query::parse_query(text);
  const auto* tree = std::get_if<spl2::Query>(&parsed);
  if (tree == nullptr) return {};
  const query::CteShapes ctes(*tree);
  spl2::Pipeline source = *tree->main;
  source.commands.clear();
  query::Shape shape = query::shape_of(source, ctes.lookup());
  std::vector<std::string> hints;
  for (const spl2::Command& command : tree->main->commands) {
    for (std::string& hint : query::missing_column_hints(command, shape))
      hints.push_back(std::move(hint));
    shape = query::shape_after(command, std::move(shape), ctes.lookup());
  }
  return hints;
}

}  // namespace lynxdb::alerts
