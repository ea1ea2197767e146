#include "query/logql/stages/compiled_stage.h"

#include "data/event/label_fields.h"

namespace lynxdb::logql::stages {

void Needs::add_all(const WantedLabels& more) {
  if (!more)
    labels.reset();
  else
    for (const std::string& name : *more) add(name);
}

bool Needs::claim_field(std::string_view name) {
  if (!has(name) && !has(std::string(name).append(event::kOverriddenMetadataSuffix))) return false;
  if (clashes) clashes->emplace(name);
  return true;
}

std::size_t Needs::read_line_fields(event::LineSyntax syntax, std::span<const std::string> names,
                                    bool are_paths) {
  line_fields.push_back({syntax, "", are_paths});
  for (const std::string& name : names) {
    line = line || name.empty() || !event::can_be_line_field(event::spelling_of(name));
    line_fields.push_back({syntax, name, are_paths});
  }
  return line_fields.size() - names.size();
}

}  // namespace lynxdb::logql::stages
