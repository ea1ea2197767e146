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

class LabelList final : public CompiledStage {
 public:
  LabelList(const LabelListStage& stage, std::vector<ListedValues> values)
      : names_(stage.names), values_(std::move(values)), keeps_(stage.keeps) {}

  bool run(LineState& state) const override {
    state.remove_if([this](const Label& label) {
      return keeps_ ? !is_listed(label) && !is_error_label(label.name) : is_listed(label);
    });
    return true;
  }

 private:
  bool is_listed(const Label& label) const {
    return std::ranges::find(names_, label.name) != names_.end() ||
           std::ranges::any_of(values_, [&](const ListedValues& listed) {
             return listed.label == label.name && listed.matcher.matches(label.value);
           });
  }

  std::vector<std::string> names_;
  std::vector<ListedValues> values_;
  bool keeps_;
};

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
  return std::make_unique<LabelList>(stage, std::move(values));
}

}  // namespace lynxdb::logql::stages
