// Schedules a step of merging or encoding groups like a scan's batch. With many groups, these steps
// take more CPU time than the scan, and would otherwise crowd out writes.
#pragma once

#include "platform/base/stop_scope.h"
#include "query/execution/cpu_turns.h"
#include "query/execution/execution.h"

namespace lynxdb::query {

// Waits for a slot, or until the query is cancelled, and holds it until it is destroyed. Hold no
// lock while creating one, and do not wait for the network while it lives.
class MergeTurn {
 public:
  explicit MergeTurn(const Execution& execution) : scope_(execution.cpu) {
    const auto is_cancelled = [&] { return !execution.cancellation.check(); };
    const base::StopScope stop(is_cancelled);
    TurnScope::take();
  }

 private:
  const TurnScope scope_;
};

}  // namespace lynxdb::query
