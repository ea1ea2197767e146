#include "query/engine/plan/dedup_ahead.h"

#include "query/engine/plan/scan_filters.h"
#include "query/engine/transforms/first_of_keys.h"

namespace lynxdb::query {

std::optional<ScanFilter> dedup_ahead(const Plan& plan, std::size_t place, bool newest_first,
                                      base::Shortcut shortcut) {
  if (!base::is_enabled(shortcut)) return std::nullopt;
  const PlannedCommands& commands = plan.commands;
  std::optional<std::size_t> sort;
  std::size_t end = place;
  for (; end < commands.size(); ++end) {
    if (!sort && std::holds_alternative<spl2::SortCommand>(commands[end].command.node))
      sort = end;
    else if (!keeps_row_count(commands[end].command))
      break;
  }
  if (end == commands.size()) return std::nullopt;
  const auto* dedup = std::get_if<spl2::DedupCommand>(&commands[end].command.node);
  if (dedup == nullptr) return std::nullopt;

  FieldSet keys = FieldSet::of(dedup->fields);
  std::vector<spl2::SortKey> order;
  for (std::size_t i = end; i-- > place;) {
    if (i == sort) {
      order = std::get<spl2::SortCommand>(commands[i].command.node).keys;
      for (const spl2::SortKey& key : order) keys.add(key.field);
      continue;
    }
    // Behind `fields` a name means a column, even where events would have it by another name.
    if (stored_fields(keys) != keys.names() || !commutes(keys, commands[i].command))
      return std::nullopt;
  }
  return ScanFilter{
      .fields = stored_list(keys),
      .keep = make_first_of_keys(*dedup, std::move(order),
                                 sort && reverses_ties(plan, *sort, newest_first), shortcut)};
}

}  // namespace lynxdb::query
