#include "query/logql/stages/pipeline.h"

#include <algorithm>
#include <utility>
#include <variant>
#include <vector>

#include "query/execution/interrupted.h"

namespace lynxdb::logql {
namespace {

using stages::Needs;
using stages::StagePtr;

constexpr std::size_t kLargeLineBytes = 4096;
constexpr std::size_t kManyLabels = 256;

Result<StagePtr> compile_with_place(const Stage& stage, Needs& needs, std::int64_t now_ns) {
  Result<StagePtr> compiled = std::visit(
      [&](const auto& node) {
        if constexpr (requires { stages::compile_stage(node, needs, now_ns); })
          return stages::compile_stage(node, needs, now_ns);
        else
          return stages::compile_stage(node, needs);
      },
      stage.node);
  if (!compiled) {
    compiled.error().code = ErrorCode::kParse;
    compiled.error().span = stage.span;
  }
  return compiled;
}

}  // namespace

Result<std::shared_ptr<const Pipeline>> Pipeline::compile(std::span<const Stage> stages,
                                                          const Unwrap* unwrap,
                                                          const Output& output,
                                                          std::int64_t now_ns) {
  Needs needs{.labels = output.labels,
              .line = output.reads_line,
              .accepts_cut_json = output.accepts_cut_json};
  auto pipeline = std::make_shared<Pipeline>();
  std::vector<StagePtr>& steps = pipeline->steps_;  // The last comes first.
  if (unwrap != nullptr) steps.push_back(TRY(stages::compile_stage(*unwrap, needs)));

  // Line filters run as early as they can: before the parsers, but on the same line.
  std::vector<StagePtr> line_filters;
  const auto place_line_filters = [&] {
    for (StagePtr& filter : line_filters) steps.push_back(std::move(filter));
    line_filters.clear();
  };
  for (std::size_t i = stages.size(); i-- > 0;) {
    if (may_change_line(stages[i])) needs.read_whole_line();
    StagePtr step = TRY(compile_with_place(stages[i], needs, now_ns));
    if (step == nullptr) continue;
    if (step->changes_line) place_line_filters();
    const bool is_line_filter = std::holds_alternative<LineFilter>(stages[i].node);
    (is_line_filter ? line_filters : steps).push_back(std::move(step));
  }
  place_line_filters();
  std::ranges::reverse(steps);
  needs.add_all(needs.clashes);
  if (needs.line) needs.read_whole_line();
  pipeline->needs_ = std::move(needs);
  return pipeline;
}

bool Pipeline::run(Entry& entry, event::Arena& arena) const {
  if (steps_.empty()) return true;
  stages::LineState state(entry, arena);
  return std::ranges::all_of(steps_, [&](const StagePtr& step) {
    // Callers check between lines, which is often enough for ordinary ones.
    const bool is_large = entry.line.size() > kLargeLineBytes || entry.labels.size() > kManyLabels;
    if ((is_large && query::interrupted_now()) || !step->run(state)) return false;
    if (!entry.envelope.empty() && step->changes_line) entry.envelope = {};
    return true;
  });
}

}  // namespace lynxdb::logql
