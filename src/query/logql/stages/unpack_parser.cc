// `unpack`: the reverse of Promtail's `pack`. An object without `_entry` is left alone.
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "data/event/parse/json_reader.h"
#include "query/logql/stages/compiled_stage.h"
#include "query/logql/stages/json_cursor.h"

namespace lynxdb::logql::stages {
namespace {

// Leaves names and values in turn in the scratch views. Returns what is wrong, or nothing.
std::string_view read_packed(LineState& state, const WantedFields& wanted,
                             std::optional<std::string_view>& packed_line) {
  if (!state.entry.line.starts_with('{')) return kNoJsonObject;
  Scratch& scratch = state.scratch();
  scratch.views.clear();
  JsonCursor cursor(state.entry.line);
  std::size_t count = 0;
  const bool is_valid = cursor.read_members(state.arena, [&](std::string_view key) {
    JsonValue value;
    if (++count > kFieldsMax || !cursor.read_value(value)) return false;
    if (value.kind != JsonValue::Kind::kString) return true;
    if (key == "_entry") {
      if (!has_valid_escapes(value.raw.text)) return false;
      packed_line = event::unescaped({value.raw.text, value.raw.has_escapes}, state.arena);
      return true;
    }
    const std::string_view name = wanted.keep(label_name_in(key, scratch.text), state);
    if (!name.empty())
      scratch.views.insert(scratch.views.end(), {name, field_value(value.raw, state.arena)});
    return true;
  });
  if (is_valid) return {};
  return count > kFieldsMax ? kTooManyFields : kBrokenJson;
}

}  // namespace

Result<StagePtr> compile_stage(const UnpackStage& /*stage*/, Needs& needs) {
  const WantedFields wanted(needs);
  if (wanted.is_none() && !needs.has_errors() && !needs.line) return StagePtr();
  needs.line = true;
  const auto unpack = [wanted](LineState& state) {
    if (state.entry.line.empty()) return true;
    std::optional<std::string_view> packed_line;
    if (const auto problem = read_packed(state, wanted, packed_line); !problem.empty()) {
      state.set_error(kJsonError, problem);
    } else if (packed_line) {
      const std::vector<std::string_view>& fields = state.scratch().views;
      for (std::size_t i = 0; i < fields.size(); i += 2) state.set_field(fields[i], fields[i + 1]);
      state.entry.line = *packed_line;
    }
    return true;
  };
  return make_stage(unpack, /*changes_line=*/true);
}

}  // namespace lynxdb::logql::stages
