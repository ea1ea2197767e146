// `json` without arguments.
#include <algorithm>
#include <set>
#include <utility>

#include "query/logql/stages/compiled_stage.h"
#include "query/logql/stages/json_cursor.h"

namespace lynxdb::logql::stages {
namespace {

// Reads a broken line again, so that intact ones pay nothing for this.
bool has_wanted_fields(const WantedFields& wanted, LineState& state) {
  std::set<std::string_view> found;
  const auto note = [&](std::string_view name, const RawText& raw, const auto& /*keys*/) {
    // A number at the very end may have lost digits.
    if (std::to_address(raw.text.end()) == std::to_address(state.entry.line.end())) return;
    if (const std::string_view kept = wanted.keep(name, state); !kept.empty()) found.insert(kept);
  };
  JsonFlattener(state, wanted, note).run();
  return !found.empty() && std::ranges::all_of(wanted.fields(), [&](const auto& field) {
    return found.contains(field.name) || !field.matters(state);
  });
}

bool parse_json_line(const WantedFields& wanted, bool reports_errors, bool accepts_cut_json,
                     LineState& state) {
  if (!state.entry.line_fields.empty()) {
    if (!wanted.set_stored(state) && reports_errors) state.set_error(kJsonError, kNoJsonObject);
    return true;
  }
  if (!reports_errors && !wanted.any_matters(state)) return true;
  const auto add = [&](std::string_view name, const RawText& raw, const auto& /*keys*/) {
    if (const std::string_view kept = wanted.keep(name, state); !kept.empty())
      state.set_field(kept, field_value(raw, state.arena));
  };
  // An envelope is read first, so that its members win over those of its line.
  const bool has_envelope = !state.entry.envelope.empty();
  if (has_envelope) std::swap(state.entry.line, state.entry.envelope);
  const std::string_view problem = JsonFlattener(state, wanted, add).run();
  if (has_envelope) {
    std::swap(state.entry.line, state.entry.envelope);
    JsonFlattener(state, wanted, add).run();
  }
  if (reports_errors && !problem.empty() && !(accepts_cut_json && has_wanted_fields(wanted, state)))
    state.set_error(kJsonError, problem);
  return true;
}

}  // namespace

Result<StagePtr> compile_stage(const JsonStage& stage, Needs& needs) {
  if (!stage.extractions.empty()) return compile_json_paths(stage, needs);
  WantedFields wanted(needs);
  if (wanted.is_none() && !needs.has_errors()) return StagePtr();
  wanted.read_as(event::LineSyntax::kJson, needs);
  const bool accepts_cut_json = needs.accepts_cut_json && !wanted.is_all();
  return make_stage(
      std::bind_front(parse_json_line, std::move(wanted), needs.has_errors(), accepts_cut_json));
}

}  // namespace lynxdb::logql::stages
