// `json` without arguments.
#include <memory>
#include <utility>

#include "query/logql/stages/compiled_stage.h"
#include "query/logql/stages/json_cursor.h"

namespace lynxdb::logql::stages {
namespace {

class JsonParser final : public CompiledStage {
 public:
  JsonParser(WantedFields wanted, bool reports_errors)
      : wanted_(std::move(wanted)), reports_errors_(reports_errors) {}

  bool run(LineState& state) const override {
    if (!reports_errors_ && !wanted_.any_matters(state)) return true;
    const auto add = [&](std::string_view name, const RawText& raw, const auto& /*keys*/) {
      if (const std::string_view kept = wanted_.keep(name, state); !kept.empty())
        state.set_field(kept, field_value(raw, state.arena));
    };
    const std::string_view problem = JsonFlattener(state, wanted_, add).run();
    if (reports_errors_ && !problem.empty()) state.set_error(kJsonError, problem);
    return true;
  }

 private:
  WantedFields wanted_;
  bool reports_errors_;
};

}  // namespace

Result<StagePtr> compile_stage(const JsonStage& stage, Needs& needs) {
  if (!stage.extractions.empty()) return compile_json_paths(stage, needs);
  WantedFields wanted(needs);
  if (wanted.is_none() && !needs.has_errors()) return StagePtr();
  needs.line = true;
  return std::make_unique<JsonParser>(std::move(wanted), needs.has_errors());
}

}  // namespace lynxdb::logql::stages
