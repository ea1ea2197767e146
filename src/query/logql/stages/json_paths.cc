// `json label="path", ...`. Of duplicate keys the first counts, and the rest of the line is not
// read.
#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "platform/base/text.h"
#include "query/logql/stages/compiled_stage.h"
#include "query/logql/stages/json_cursor.h"

namespace lynxdb::logql::stages {
namespace {

struct PathStep {
  std::string key{};
  std::optional<std::size_t> index{};  // Instead of the key.
};

struct PathExtraction {
  std::string label;
  std::vector<PathStep> path;
};

bool take_path_symbol(std::string_view& rest, char symbol) {
  rest = base::trim_start(rest);
  return base::take_prefix(rest, {&symbol, 1});
}

std::optional<PathStep> take_path_name(std::string_view& rest) {
  rest = base::trim_start(rest);
  const std::string_view name = rest.substr(0, rest.find_first_of(".[ \t\r\n"));
  if (!is_label_name(name)) return std::nullopt;
  rest.remove_prefix(name.size());
  return PathStep{.key = std::string(name)};
}

// `"key"]` or `12]`.
std::optional<PathStep> take_path_subscript(std::string_view& rest) {
  PathStep step;
  if (take_path_symbol(rest, '"')) {
    const std::size_t end = rest.find('"');
    if (end == std::string_view::npos) return std::nullopt;
    step.key = rest.substr(0, end);
    rest.remove_prefix(end + 1);
  } else {
    const auto [end, error] =
        std::from_chars(rest.data(), rest.data() + rest.size(), step.index.emplace());
    if (error != std::errc()) return std::nullopt;
    rest.remove_prefix(static_cast<std::size_t>(end - rest.data()));
  }
  if (!take_path_symbol(rest, ']')) return std::nullopt;
  return step;
}

Result<std::vector<PathStep>> parse_json_path(std::string_view text) {
  std::vector<PathStep> path;
  for (std::string_view rest = text; path.empty() || !base::trim_start(rest).empty();) {
    std::optional<PathStep> step;
    if (take_path_symbol(rest, '['))
      step = take_path_subscript(rest);
    else if (path.empty() || take_path_symbol(rest, '.'))
      step = take_path_name(rest);
    if (!step)
      return stage_error(fmt::format("invalid JSON path '{}'", text),
                         R"(write paths like a.b[0], and other keys in brackets: ["dash-key"])");
    path.push_back(*std::move(step));
  }
  return path;
}

// Moves to the value that `step` selects in the container at the cursor.
bool enter_json(JsonCursor& cursor, const PathStep& step, event::Arena& arena) {
  JsonValue skipped;
  if (step.index) {
    if (!cursor.take('[')) return false;
    for (std::size_t i = 0; i < *step.index; ++i)
      if (!cursor.read_value(skipped) || !cursor.take(',')) return false;
    return cursor.peek() != ']';
  }
  bool is_found = false;
  cursor.read_members(arena, [&](std::string_view key) {
    is_found = key == step.key;
    return !is_found && cursor.read_value(skipped);
  });
  return is_found;
}

std::string_view text_at_path(JsonValue value, event::Arena& arena) {
  if (value.kind == JsonValue::Kind::kNull) return {};
  // Loki unescapes the strings in an array, but not those in an object.
  if (value.kind == JsonValue::Kind::kArray)
    value.raw.has_escapes = value.raw.text.find('\\') != std::string_view::npos;
  return field_value(value.raw, arena);
}

struct JsonPathParser {
  bool operator()(LineState& state) const {
    if (!state.entry.line_fields.empty()) return set_stored(state);
    const std::string_view line =
        state.entry.envelope.empty() ? state.entry.line : state.entry.envelope;
    if (line.empty()) return true;
    if (line[0] == '{' || line[0] == '[' || line[0] == '"') {
      for (const PathExtraction& extraction : extractions)
        if (state.has_room(kJsonError)) extract(extraction, state);
    } else if (reports_errors) {
      state.set_error(kJsonError, {});  // As in Loki, without details.
    }
    return true;
  }

  void extract(const PathExtraction& extraction, LineState& state) const {
    for (const std::string_view json : {state.entry.envelope, state.entry.line}) {
      JsonCursor cursor(json);
      const auto enter = [&](const PathStep& step) {
        return enter_json(cursor, step, state.arena);
      };
      if (json.empty() || !std::ranges::all_of(extraction.path, enter)) continue;
      if (JsonValue value; cursor.read_value(value))
        return state.set_listed_field(extraction.label, text_at_path(value, state.arena));
      if (reports_errors) state.set_error(kJsonError, kBrokenJson);
    }
    set_missing(extraction, state);
  }

  static void set_missing(const PathExtraction& extraction, LineState& state) {
    if (state.find(extraction.label) == nullptr && !is_error_label(extraction.label))
      state.set(extraction.label, {});
  }

  bool set_stored(LineState& state) const {
    const bool is_object = state.entry.line_fields[first_stored - 1].has_value();
    if (!is_object && reports_errors) state.set_error(kJsonError, {});
    for (std::size_t i = 0; is_object && i < extractions.size(); ++i) {
      if (const auto& value = state.entry.line_fields[first_stored + i])
        state.set_listed_field(extractions[i].label, *value);
      else
        set_missing(extractions[i], state);
    }
    return true;
  }

  std::vector<PathExtraction> extractions;
  bool reports_errors;
  std::size_t first_stored;
};

// Empty if no column has the path's name.
std::string stored_name_of(std::span<const PathStep> path) {
  std::string name;
  for (const PathStep& step : path) {
    if (step.key.empty() || step.key.find('.') != std::string::npos) return {};
    name += (name.empty() ? "" : ".") + step.key;
  }
  return name;
}

}  // namespace

Result<StagePtr> compile_json_paths(const JsonStage& stage, Needs& needs) {
  std::vector<PathExtraction> extractions;
  std::vector<std::string> names;
  for (const Extraction& extraction : stage.extractions) {
    std::vector<PathStep> path = TRY(parse_json_path(extraction.path));
    if (!needs.claim_field(extraction.label) && !needs.has_errors()) continue;
    names.push_back(stored_name_of(path));
    needs.line = needs.line || !needs.is_plain_target(extraction.label, extractions);
    extractions.push_back({extraction.label, std::move(path)});
  }
  if (extractions.empty()) return StagePtr();
  const std::size_t first = needs.read_line_fields(event::LineSyntax::kJson, names, true);
  return make_stage(JsonPathParser{std::move(extractions), needs.has_errors(), first});
}

}  // namespace lynxdb::logql::stages
