// `json` without arguments.
#include <algorithm>
#include <memory>
#include <set>
#include <utility>

#include "query/logql/stages/compiled_stage.h"
#include "query/logql/stages/json_cursor.h"

namespace lynxdb::logql::stages {
namespace {

class JsonParser final : public CompiledStage {
 public:
  JsonParser(WantedFields wanted, const Needs& needs)
      : wanted_(std::move(wanted)),
        reports_errors_(needs.has_errors()),
        accepts_cut_json_(needs.accepts_cut_json && !wanted_.is_all()) {}

  bool run(LineState& state) const override {
    if (!state.entry.line_fields.empty()) {
      if (!wanted_.set_stored(state) && reports_errors_) state.set_error(kJsonError, kNoJsonObject);
      return true;
    }
    if (!reports_errors_ && !wanted_.any_matters(state)) return true;
    const auto add = [&](std::string_view name, const RawText& raw, const auto& /*keys*/) {
      if (const std::string_view kept = wanted_.keep(name, state); !kept.empty())
        state.set_field(kept, field_value(raw, state.arena));
    };
    std::string_view problem = JsonFlattener(state, wanted_, add).run();
    if (!state.entry.envelope.empty()) {
      const std::string_view line = std::exchange(state.entry.line, state.entry.envelope);
      problem = JsonFlattener(state, wanted_, add).run();
      state.entry.line = line;
    }
    if (reports_errors_ && !problem.empty() && !(accepts_cut_json_ && has_wanted_fields(state)))
      state.set_error(kJsonError, problem);
    return true;
  }

 private:
  // Reads a broken line again, so that intact ones pay nothing for this.
  bool has_wanted_fields(LineState& state) const {
    std::set<std::string_view> found;
    const auto note = [&](std::string_view name, const RawText& raw, const auto& /*keys*/) {
      // A number at the very end may have lost digits.
      if (std::to_address(raw.text.end()) == std::to_address(state.entry.line.end())) return;
      if (const std::string_view kept = wanted_.keep(name, state); !kept.empty())
        found.insert(kept);
    };
    JsonFlattener(state, wanted_, note).run();
    return !found.empty() && std::ranges::all_of(wanted_.fields(), [&](const auto& field) {
      return found.contains(field.name) || !field.matters(state);
    });
  }

  WantedFields wanted_;
  bool reports_errors_;
  bool accepts_cut_json_;
};

}  // namespace

Result<StagePtr> compile_stage(const JsonStage& stage, Needs& needs) {
  if (!stage.extractions.empty()) return compile_json_paths(stage, needs);
  WantedFields wanted(needs);
  if (wanted.is_none() && !needs.has_errors()) return StagePtr();
  wanted.read_as(event::LineSyntax::kJson, needs);
  return std::make_unique<JsonParser>(std::move(wanted), needs);
}

}  // namespace lynxdb::logql::stages
