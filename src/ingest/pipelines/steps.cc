// The steps `drop` and `route`, and the choice among all steps.
#include <utility>

#include "ingest/pipelines/columns.h"
#include "ingest/pipelines/step.h"
#include "platform/base/index_name.h"

namespace lynxdb::pipelines {
namespace {

class DropStep final : public Step {
 public:
  StepOutcome apply(Work& work, const RowMask& rows) const override {
    work.live.subtract(rows);
    return {.changed = rows.count()};
  }
};

class RouteStep final : public Step {
 public:
  explicit RouteStep(std::string index) : index_(event::Value::string(std::move(index))) {}

  StepOutcome apply(Work& work, const RowMask& rows) const override {
    const std::vector<std::uint32_t> routed = rows.selected();
    set_rows(work.batch, event::kIndex, routed, event::Column::constant(index_, routed.size()));
    return {.changed = routed.size()};
  }

 private:
  const event::Value index_;
};

Result<StepPtr> make_route_step(const std::string& index) {
  if (!base::is_index_name(index) || index.starts_with('_'))
    return Error{ErrorCode::kInvalidArgument, "cannot route to '" + index + "'",
                 "name one index with letters, digits, '_', '.' and '-'; names that begin with '_' "
                 "are internal"};
  return StepPtr(std::make_unique<RouteStep>(index));
}

}  // namespace

std::string_view to_string(StepSpec::Kind kind) {
  constexpr std::string_view kNames[] = {"parse", "run", "mask", "drop", "route"};
  return kNames[static_cast<std::size_t>(kind)];
}

Result<StepPtr> make_step(const StepSpec& spec, const Environment& environment) {
  switch (spec.kind) {
    case StepSpec::Kind::kParse:
      return make_parse_step(spec.text, environment);
    case StepSpec::Kind::kRun:
      return make_run_step(spec.text, environment);
    case StepSpec::Kind::kMask:
      return make_mask_step(spec.mask);
    case StepSpec::Kind::kRoute:
      return make_route_step(spec.text);
    case StepSpec::Kind::kDrop:
      break;
  }
  return StepPtr(std::make_unique<DropStep>());
}

}  // namespace lynxdb::pipelines
