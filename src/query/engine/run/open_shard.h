// The part of a running pipeline that workers execute.
#pragma once

#include <vector>

#include "query/engine/run/profile.h"
#include "query/engine/stages/stage.h"
#include "query/execution/operator.h"
#include "query/groups/remote_groups.h"

namespace lynxdb::query {

// What runs beside a source. Without a stage its rows go on as they are.
struct OpenShard {
  SourcePtr source;
  RemoteGroups* remote = nullptr;  // Of the source.
  std::vector<TransformPtr> transforms;
  StagePtr stage;
  std::vector<StepCountersPtr> steps;  // With `remote`: of the scan and the commands behind it.
};

}  // namespace lynxdb::query
