// `line_format`, `label_format` and `decolorize`. A template that fails changes nothing but the
// error labels.

#include <memory>
#include <utility>
#include <vector>

#include "data/event/parse/terminal_text.h"
#include "query/logql/stages/compiled_stage.h"
#include "query/logql/templates/template.h"

namespace lynxdb::logql::stages {
namespace {

using SharedTemplate = std::shared_ptr<const Template>;

void add_needs_of(const Template& text, Needs& needs) {
  needs.add_all(text.labels_read());
  needs.line |= text.reads_line();
  needs.clock |= text.reads_clock();
}

struct Rendered {
  std::string_view text{};
  std::string_view problem{};  // Empty on success.
};

Rendered render_in_arena(const Template& text, std::int64_t now_ns, LineState& state) {
  std::string& out = state.scratch().text;
  out.clear();
  const Entry& entry = state.entry;
  const Result<> done =
      text.render({entry.labels, entry.line, entry.time_ns, now_ns, &state.template_work}, out);
  if (done) return {.text = state.arena.copy(out)};
  return {.problem = state.arena.copy(done.error().message)};
}

struct LabelAssignment {
  std::string label;
  std::string renamed{};  // Empty for a template.
  SharedTemplate text{};  // Null for a rename, and for a template whose result nobody reads.
};

// Leaves texts and problems in turn in the scratch views.
void render_assignments(std::span<const LabelAssignment> assignments, std::int64_t now_ns,
                        LineState& state) {
  std::vector<std::string_view>& results = state.scratch().views;
  results.clear();
  for (const LabelAssignment& assignment : assignments) {
    if (assignment.text == nullptr) continue;
    const Rendered rendered = render_in_arena(*assignment.text, now_ns, state);
    results.insert(results.end(), {rendered.text, rendered.problem});
  }
}

// All templates see the labels as they are when the first of them is reached.
bool format_labels(std::span<const LabelAssignment> assignments, std::int64_t now_ns,
                   LineState& state) {
  const std::vector<std::string_view>& results = state.scratch().views;
  bool is_rendered = false;
  std::size_t next = 0;
  for (const LabelAssignment& assignment : assignments) {
    if (!assignment.renamed.empty()) {
      if (const Label* const old = state.find(assignment.renamed)) {
        state.set(assignment.label, old->value);
        state.remove(assignment.renamed);
      }
      continue;
    }
    if (!std::exchange(is_rendered, true)) render_assignments(assignments, now_ns, state);
    if (assignment.text == nullptr) continue;
    if (results[next + 1].empty())
      state.set(assignment.label, results[next]);
    else
      state.set_error(kTemplateError, results[next + 1]);
    next += 2;
  }
  return true;
}

Result<std::vector<LabelAssignment>> compile_assignments(const LabelFormatStage& stage) {
  std::vector<LabelAssignment> assignments;
  for (const LabelFormatStage::Assignment& given : stage.assignments) {
    if (given.is_rename)
      assignments.push_back({.label = given.label, .renamed = given.text});
    else
      assignments.push_back({.label = given.label, .text = TRY(Template::compile(given.text))});
  }
  return assignments;
}

}  // namespace

Result<StagePtr> compile_stage(const DecolorizeStage& /*stage*/, Needs& needs) {
  if (!needs.line) return StagePtr();
  const auto decolorize = [](LineState& state) {
    state.entry.line = event::without_terminal_escapes(state.entry.line, state.arena);
    return true;
  };
  return make_stage(decolorize, /*changes_line=*/true);
}

Result<StagePtr> compile_stage(const LineFormatStage& stage, Needs& needs, std::int64_t now_ns) {
  const SharedTemplate text = TRY(Template::compile(stage.text));
  if (!needs.line && !needs.has_errors()) return StagePtr();
  add_needs_of(*text, needs);
  const auto format = [text, now_ns](LineState& state) {
    const Rendered rendered = render_in_arena(*text, now_ns, state);
    if (rendered.problem.empty())
      state.entry.line = rendered.text;
    else
      state.set_error(kTemplateError, rendered.problem);
    return true;
  };
  return make_stage(format, /*changes_line=*/true);
}

// An assignment may fail or find no label to rename, so the old value of its target stays needed.
Result<StagePtr> compile_stage(const LabelFormatStage& stage, Needs& needs, std::int64_t now_ns) {
  std::vector<LabelAssignment> assignments = TRY(compile_assignments(stage));
  for (std::size_t i = assignments.size(); i-- > 0;) {
    LabelAssignment& assignment = assignments[i];
    if (!assignment.renamed.empty()) {
      if (needs.has(assignment.label)) needs.add(assignment.renamed);
    } else if (needs.has(assignment.label) || needs.has_errors()) {
      add_needs_of(*assignment.text, needs);
    } else {
      assignment.text = nullptr;
    }
  }
  return make_stage(std::bind_front(format_labels, std::move(assignments), now_ns));
}

}  // namespace lynxdb::logql::stages
