// `regexp`. A named group that takes no part in the match gives an empty label.
#include <fmt/format.h>

#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "query/expression/patterns/regex.h"
#include "query/logql/stages/compiled_stage.h"
#include "query/logql/stages/field_text.h"

namespace lynxdb::logql::stages {
namespace {

using NamedGroups = std::vector<query::Regex::NamedGroup>;

class RegexpParser final : public CompiledStage {
 public:
  RegexpParser(query::RegexPtr regex, NamedGroups wanted)
      : regex_(std::move(regex)), wanted_(std::move(wanted)) {}

  bool run(LineState& state) const override {
    std::vector<std::string_view>& groups = state.scratch().views;
    groups.resize(wanted_.back().index + 1);
    if (!regex_->find(state.entry.line, groups)) return true;
    for (const query::Regex::NamedGroup& group : wanted_)
      state.set_field(group.name, groups[group.index]);
    return true;
  }

 private:
  query::RegexPtr regex_;
  NamedGroups wanted_;
};

}  // namespace

Result<StagePtr> compile_stage(const RegexpStage& stage, Needs& needs) {
  query::RegexPtr regex = TRY(query::Regex::compile(stage.regex, true));
  std::set<std::string_view> names;
  NamedGroups wanted;
  for (const query::Regex::NamedGroup& group : regex->named_groups()) {
    if (!is_label_name(group.name))
      return stage_error(fmt::format("the group name '{}' is not a label name", group.name),
                         "use letters, digits and _, and no digit first");
    if (!names.insert(group.name).second)
      return stage_error(fmt::format("the regexp has two groups named '{}'", group.name),
                         "rename one");
    if (needs.claim_field(group.name)) wanted.push_back(group);
  }
  if (names.empty())
    return stage_error("the regexp has no named group",
                       "add one such as (?P<status>\\d+), or filter lines with |~");
  if (wanted.empty()) return StagePtr();
  needs.line = true;
  return std::make_unique<RegexpParser>(std::move(regex), std::move(wanted));
}

}  // namespace lynxdb::logql::stages
