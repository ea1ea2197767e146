// `drop` and `keep`. `keep` never removes the error labels.
#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "query/logql/stages/compiled_stage.h"
#include "query/logql/stages/text_matchers.h"

namespace lynxdb::logql::stages {
namespace {

struct ListedValues {
  std::string label;
  ValueMatcher matcher;
};

bool is_listed(const Label& label, const LabelListStage& stage,
               const std::vector<ListedValues>& values) {
  return std::ranges::contains(stage.names, label.name) ||
         std::ranges::any_of(values, [&](const ListedValues& listed) {
           return listed.label == label.name && listed.matcher.matches(label.value);
         });
}

// A matcher reads only the label that it removes or keeps, so it adds no need.
void narrow_to_survivors(const LabelListStage& stage, Needs& needs) {
  if (!stage.keeps) {
    if (needs.labels)
      for (const std::string& name : stage.names) needs.labels->erase(name);
    return;
  }
  WantedLabels::value_type kept(stage.names.begin(), stage.names.end());
  for (const Matcher& matcher : stage.matchers) kept.insert(matcher.name);
  kept.emplace(kErrorLabel);
  kept.emplace(kErrorDetailsLabel);
  std::erase_if(kept, [&](const std::string& name) { return !needs.has(name); });
  needs.labels = std::move(kept);
}

}  // namespace

Result<StagePtr> compile_stage(const LabelListStage& stage, Needs& needs) {
  std::vector<ListedValues> values;
  for (const Matcher& matcher : stage.matchers)
    values.push_back({matcher.name, TRY(ValueMatcher::compile(matcher))});
  const bool removes_needed =
      stage.keeps || !values.empty() ||
      std::ranges::any_of(stage.names, [&](const std::string& name) { return needs.has(name); });
  if (!removes_needed) return StagePtr();
  narrow_to_survivors(stage, needs);
  return make_stage([stage, values](LineState& state) {
    state.remove_if([&](const Label& label) {
      const bool is_named = is_listed(label, stage, values);
      return stage.keeps ? !is_named && !is_error_label(label.name) : is_named;
    });
    return true;
  });
}

}  // namespace lynxdb::logql::stages
