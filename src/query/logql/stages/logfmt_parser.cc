// `logfmt`, with or without a list of names. Of duplicate keys the first counts, but the last if
// they are listed.
#include <algorithm>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "platform/base/text_search.h"
#include "query/logql/stages/compiled_stage.h"
#include "query/logql/stages/logfmt_reader.h"

namespace lynxdb::logql::stages {
namespace {

// With more wanted keys, reading the whole line is faster than searching for each.
constexpr std::size_t kSearchedKeysMax = 6;

// A text that every pair with this label name contains. An underscore can stand for any character.
std::string needle_for_key(std::string_view name, bool has_value) {
  std::string best;
  for (std::size_t begin = 0; begin < name.size();) {
    const std::size_t end = std::min(name.find('_', begin), name.size());
    std::string part(name.substr(begin, end - begin));
    if (end == name.size() && has_value) part += '=';
    if (part.size() > best.size()) best = std::move(part);
    begin = end + 1;
  }
  return best;
}

// Finds and reads the pairs that can have one of some label names.
class LogfmtScan {
 public:
  // `names`: nullopt for all. `needs_values`: a key without a value is of no interest.
  LogfmtScan(const std::optional<std::vector<std::string>>& names, bool needs_values,
             bool is_strict, bool reports_errors)
      : needs_values_(needs_values), is_strict_(is_strict), reports_errors_(reports_errors) {
    if (!names || names->size() > kSearchedKeysMax) return;
    finders_.emplace();
    for (const std::string& name : *names) {
      const std::string needle = needle_for_key(name, needs_values);
      if (needle.empty()) {
        finders_.reset();
        return;
      }
      finders_->emplace_back(needle);
    }
  }

  // Calls `visit(key, raw value)`.
  template <typename Visit>
  void run(LineState& state, Visit visit) const {
    const Part part = part_to_read(state.entry.line);
    const char* const last = state.entry.line.data() + part.end;
    LogfmtReader reader(state.entry.line.substr(part.begin));
    LogfmtPair pair;
    for (std::size_t count = 0; reader.has_next() && reader.position() < last; ++count) {
      if (count == kFieldsMax) return report(kTooManyFields, state);
      const std::string_view problem = reader.read(pair);
      if (!problem.empty() && is_strict_) return report(problem, state);
      if (problem.empty() && !(needs_values_ && pair.value.text.empty()))
        visit(pair.key, pair.value);
    }
  }

 private:
  // Where the pairs of interest begin.
  struct Part {
    std::size_t begin = 0;
    std::size_t end = 0;
  };

  Part part_to_read(std::string_view line) const {
    const bool may_reach_limit = line.size() >= 2 * kFieldsMax;
    if (may_reach_limit || (is_strict_ && reports_errors_)) return {0, line.size()};
    if (!finders_) {
      const bool has_none = needs_values_ && line.find('=') == std::string_view::npos;
      return {0, has_none ? 0 : line.size()};
    }
    Part part{line.size(), 0};
    for (const base::SubstringFinder& finder : *finders_) {
      for (std::size_t at = finder.find(line); at != std::string_view::npos;
           at = finder.find(line, at + 1)) {
        part.begin = std::min(part.begin, at);
        part.end = std::max(part.end, at + 1);
      }
    }
    if (part.end == 0) return {};
    // Up to the first quote, every separator ends a pair.
    part.begin = is_strict_ ? 0 : std::min(part.begin, line.substr(0, part.begin).find('"'));
    while (part.begin > 0 && !LogfmtReader::is_separator(line[part.begin - 1])) --part.begin;
    return part;
  }

  void report(std::string_view problem, LineState& state) const {
    if (reports_errors_) state.set_error(kLogfmtError, problem);
  }

  std::optional<std::vector<base::SubstringFinder>> finders_;
  bool needs_values_;
  bool is_strict_;
  bool reports_errors_;
};

// A key that the line lacks gives an empty label.
// The paths of `extractions` are label names.
StagePtr logfmt_list_parser(const std::vector<Extraction>& extractions, const LogfmtScan& scan,
                            std::size_t first_stored) {
  return make_stage([=](LineState& state) {
    const auto stored = state.entry.line_fields;
    for (std::size_t i = 0; i < extractions.size(); ++i)
      if (!state.is_reserved(extractions[i].label))
        state.set_listed_field(extractions[i].label,
                               stored.empty() ? "" : stored[first_stored + i].value_or(""));
    if (!stored.empty()) return true;
    scan.run(state, [&](std::string_view key, const RawText& raw) {
      const std::string_view name = label_name_in(key, state.scratch().text);
      for (const Extraction& extraction : extractions)
        if (extraction.path == name && state.has_room(kLogfmtError))
          state.set_listed_field(extraction.label, field_value(raw, state.arena));
    });
    return true;
  });
}

Result<StagePtr> compile_logfmt_list(const LogfmtStage& stage, Needs& needs) {
  std::vector<Extraction> extractions;
  std::vector<std::string> names;
  for (const Extraction& extraction : stage.extractions) {
    std::string name;
    append_label_name(extraction.path, name);
    if (name.empty())
      return stage_error("the logfmt key for '" + extraction.label + "' is empty",
                         "name a key, as in | logfmt took=\"duration\"");
    if (!needs.claim_field(extraction.label)) continue;
    needs.line = needs.line || !needs.is_plain_target(extraction.label, extractions);
    extractions.push_back({extraction.label, name});
    names.push_back(std::move(name));
  }
  if (extractions.empty() && !needs.has_errors()) return StagePtr();
  needs.line = needs.line || stage.is_strict;
  const std::size_t first = needs.read_line_fields(event::LineSyntax::kLogfmt, names);
  return logfmt_list_parser(
      extractions, LogfmtScan(std::move(names), false, stage.is_strict, needs.has_errors()), first);
}

}  // namespace

Result<StagePtr> compile_stage(const LogfmtStage& stage, Needs& needs) {
  if (!stage.extractions.empty()) return compile_logfmt_list(stage, needs);
  WantedFields wanted(needs);
  if (wanted.is_none() && !needs.has_errors()) return StagePtr();
  needs.line = needs.line || stage.is_strict || stage.keeps_empty;
  wanted.read_as(event::LineSyntax::kLogfmt, needs);
  const LogfmtScan scan(wanted.is_all() ? std::nullopt : std::optional(wanted.names()),
                        !stage.keeps_empty, stage.is_strict, needs.has_errors());
  return make_stage([wanted, scan](LineState& state) {
    if (!state.entry.line_fields.empty()) {
      wanted.set_stored(state);
      return true;
    }
    scan.run(state, [&](std::string_view key, const RawText& raw) {
      if (!wanted.may_end_in(key)) return;
      const std::string_view name = label_name_in(key, state.scratch().text);
      if (const std::string_view kept = wanted.keep(name, state); !kept.empty())
        state.set_field(kept, field_value(raw, state.arena));
    });
    return true;
  });
}

}  // namespace lynxdb::logql::stages
