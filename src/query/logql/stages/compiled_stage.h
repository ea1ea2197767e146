// What all stages have in common. They are compiled from the last to the first, so that each knows
// what is read after it and does only the work for that.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <functional>
#include "platform/base/result.h"
#include "query/logql/stages/line_state.h"
#include "query/logql/syntax/ast.h"

namespace lynxdb::logql::stages {

// `json`, `logfmt` and `unpack` stop with an error label after so many fields of one line.
inline constexpr std::size_t kFieldsMax = 10'000;
inline constexpr std::string_view kTooManyFields = "the line has more than 10000 fields";

// Immutable and thread-safe.
struct CompiledStage {
  std::move_only_function<bool(LineState&) const> run;  // False drops the entry.
  bool changes_line = false;
};

// Null if nothing depends on the stage.
using StagePtr = std::unique_ptr<const CompiledStage>;

inline StagePtr make_stage(decltype(CompiledStage::run) run, bool changes_line = false) {
  return std::make_unique<CompiledStage>(std::move(run), changes_line);
}

// What is read from some point of a pipeline on. Other labels may have any value there.
struct Needs {
  bool has(std::string_view name) const { return !labels || labels->contains(name); }
  bool has_errors() const { return has(kErrorLabel) || has(kErrorDetailsLabel); }
  void add(std::string_view name) {
    if (labels) labels->emplace(name);
    if (is_error_label(name)) accepts_cut_json = false;
  }
  void add_all(const WantedLabels& more);

  // Whether a parsed field of this name can become a label that is read. If so, a parser must know
  // whether the stream has such a label.
  bool claim_field(std::string_view name);
  // Notes that a parser reads the syntax of the line and then these fields of it. Returns where
  // their values begin in Entry::line_fields.
  std::size_t read_line_fields(event::LineSyntax syntax, std::span<const std::string> names,
                               bool are_paths = false);
  // Whether a missing field and an empty one come to the same for the label of an extraction that
  // follows `earlier` ones.
  bool is_plain_target(const std::string& label, const auto& earlier) const {
    return !is_error_label(label) &&
           !has(std::string(label).append(event::kOverriddenMetadataSuffix)) &&
           !label.ends_with(event::kOverriddenMetadataSuffix) &&
           std::ranges::none_of(earlier, [&](const auto& each) { return each.label == label; });
  }
  // No columns can stand in for what the parsers so far read.
  void read_whole_line() {
    line = line || !line_fields.empty();
    line_fields.clear();
  }

  WantedLabels labels{};
  // The stream labels that decide the names of parsed ones. `drop` and `keep` do not hide them.
  WantedLabels clashes = WantedLabels::value_type();
  bool line = false;  // Once it is set, it stays so.
  std::vector<event::LineField> line_fields{};
  bool clock = false;
  bool accepts_cut_json = false;  // See Pipeline::Output.
};

inline Error stage_error(std::string message, std::string suggestion = {}) {
  return {ErrorCode::kParse, std::move(message), std::move(suggestion)};
}

// Each turns `needs` from what is read after the stage into what is read before it. A stage that
// is left out is still checked.
Result<StagePtr> compile_stage(const LineFilter& filter, Needs& needs);
Result<StagePtr> compile_stage(const LabelFilter& filter, Needs& needs);
Result<StagePtr> compile_stage(const JsonStage& stage, Needs& needs);
Result<StagePtr> compile_stage(const LogfmtStage& stage, Needs& needs);
Result<StagePtr> compile_stage(const PatternStage& stage, Needs& needs);
Result<StagePtr> compile_stage(const RegexpStage& stage, Needs& needs);
Result<StagePtr> compile_stage(const UnpackStage& stage, Needs& needs);
Result<StagePtr> compile_stage(const DecolorizeStage& stage, Needs& needs);
Result<StagePtr> compile_stage(const LineFormatStage& stage, Needs& needs, std::int64_t now_ns);
Result<StagePtr> compile_stage(const LabelFormatStage& stage, Needs& needs, std::int64_t now_ns);
Result<StagePtr> compile_stage(const LabelListStage& stage, Needs& needs);
Result<StagePtr> compile_stage(const Unwrap& unwrap, Needs& needs);
// `json` with extractions.
Result<StagePtr> compile_json_paths(const JsonStage& stage, Needs& needs);

}  // namespace lynxdb::logql::stages
