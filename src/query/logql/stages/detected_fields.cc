#include "query/logql/stages/detected_fields.h"

#include <algorithm>
#include <array>
#include <utility>

#include "platform/base/numbers.h"
#include "platform/base/text_hash.h"
#include "query/logql/stages/json_cursor.h"
#include "query/logql/stages/line_state.h"
#include "query/logql/stages/logfmt_reader.h"
#include "query/logql/syntax/quantities.h"

namespace lynxdb::logql {
namespace {

using stages::LineState;
using stages::RawText;
using KeysOfLabels = std::map<std::string_view, std::vector<std::string_view>>;

bool is_int64_text(std::string_view text) {
  if (text.starts_with('+') && !text.starts_with("+-")) text.remove_prefix(1);
  return base::to_number<std::int64_t>(text).has_value();
}

std::string_view detected_type_of(std::string_view value) {
  constexpr std::array<std::string_view, 10> kBooleans = {"true",  "True",  "TRUE",  "t", "T",
                                                          "false", "False", "FALSE", "f", "F"};
  if (is_int64_text(value)) return "int";
  if (read_number(value)) return "float";
  if (std::ranges::find(kBooleans, value) != kBooleans.end()) return "boolean";
  if (read_duration_ns(value)) return "duration";
  return read_bytes(value) ? "bytes" : "string";
}

bool detect_json_fields(LineState& state, KeysOfLabels& keys_of) {
  const auto add = [&](std::string_view name, const RawText& raw, const auto& keys) {
    name = state.arena.copy(name);
    state.set_field(name, stages::field_value(raw, state.arena));
    if (state.is_reserved(name))
      name = state.arena.copy(std::string(name).append(event::kOverriddenMetadataSuffix));
    keys_of.try_emplace(name, keys);
  };
  const stages::WantedFields all;
  return stages::JsonFlattener(state, all, add).run().empty();
}

void detect_logfmt_fields(LineState& state) {
  stages::LogfmtReader reader(state.entry.line);
  stages::LogfmtPair pair;
  for (std::size_t count = 0; count < stages::kFieldsMax && reader.has_next(); ++count) {
    if (!reader.read(pair).empty() || pair.value.text.empty()) continue;
    state.set_field(state.arena.copy(stages::label_name_in(pair.key, state.scratch().text)),
                    stages::field_value(pair.value, state.arena));
  }
}

// Adds the fields of the entry's line to its labels, and returns the parser's name.
std::string_view detect_line_fields(Entry& entry, event::Arena& arena, KeysOfLabels& keys_of) {
  const Labels before = entry.labels;
  if (LineState state(entry, arena); detect_json_fields(state, keys_of)) return "json";
  entry.labels = before;
  keys_of.clear();
  LineState state(entry, arena);
  detect_logfmt_fields(state);
  return "logfmt";
}

}  // namespace

void DetectedFields::add(std::string_view line, const Labels& labels) {
  event::Arena arena;
  Entry entry{.line = line, .labels = labels};
  KeysOfLabels keys_of;
  const std::string_view parser = detect_line_fields(entry, arena, keys_of);
  for (const Label& label : entry.labels) {
    if (label.kind == LabelClass::kStream || stages::is_error_label(label.name)) continue;
    DetectedField* const field = note(label, label.kind == LabelClass::kParsed ? parser : "");
    const auto keys = keys_of.find(label.name);
    if (field != nullptr && label.kind == LabelClass::kParsed && keys != keys_of.end())
      field->json_path.assign(keys->second.begin(), keys->second.end());
  }
}

DetectedField* DetectedFields::note(const Label& label, std::string_view parser) {
  if (options_.only_label && label.name != *options_.only_label) return nullptr;
  auto found = seen_.find(label.name);
  if (found == seen_.end()) {
    if (seen_.size() >= options_.fields_max) return nullptr;
    found = seen_.emplace(label.name, Seen{{std::string(label.name)}}).first;
  }
  Seen& seen = found->second;
  seen.field.type = detected_type_of(label.value);
  std::vector<std::string>& parsers = seen.field.parsers;
  if (!parser.empty() && std::ranges::find(parsers, parser) == parsers.end())
    parsers.emplace_back(parser);
  if (seen.hashes.size() < kCardinalityMax) seen.hashes.insert(base::text_hash(label.value));
  if (seen.values.size() < options_.values_max) seen.values.emplace(label.value);
  return &seen.field;
}

std::vector<DetectedField> DetectedFields::fields() const {
  std::vector<DetectedField> fields;
  for (const auto& [label, seen] : seen_) {
    DetectedField& field = fields.emplace_back(seen.field);
    field.cardinality = seen.hashes.size();
    field.values.assign(seen.values.begin(), seen.values.end());
    std::ranges::sort(field.parsers);
  }
  return fields;
}

}  // namespace lynxdb::logql
