// `regexp`. A named group that takes no part in the match gives an empty label.

#include <memory>
#include <utility>
#include <vector>

#include "query/expression/patterns/regex.h"
#include "query/logql/stages/compiled_stage.h"

namespace lynxdb::logql::stages {

// The parser has checked the names of the groups.
Result<StagePtr> compile_stage(const RegexpStage& stage, Needs& needs) {
  const query::RegexPtr regex = TRY(query::Regex::compile(stage.regex, true));
  std::vector<query::Regex::NamedGroup> wanted;
  for (const query::Regex::NamedGroup& group : regex->named_groups())
    if (needs.claim_field(group.name)) wanted.push_back(group);
  if (wanted.empty()) return StagePtr();
  needs.line = true;
  return make_stage([regex, wanted](LineState& state) {
    std::vector<std::string_view>& groups = state.scratch().views;
    groups.resize(wanted.back().index + 1);
    if (!regex->find(state.entry.line, groups)) return true;
    for (const query::Regex::NamedGroup& group : wanted)
      state.set_field(group.name, groups[group.index]);
    return true;
  });
}

}  // namespace lynxdb::logql::stages
