// A `dedup`, perhaps behind a `sort`, that lets most rows be dropped before they get there.
#pragma once

#include <cstddef>
#include <optional>

#include "platform/base/shortcuts.h"
#include "query/engine/plan/plan.h"

namespace lynxdb::query {

// For the rows that come to the command at `place`: a filter that drops only rows which a `dedup`
// behind would drop. Nullopt if there is none, or a command on the way could tell the difference.
// `shortcut`: the switch of the place where the filter runs.
std::optional<ScanFilter> dedup_ahead(const Plan& plan, std::size_t place, bool newest_first,
                                      base::Shortcut shortcut);

}  // namespace lynxdb::query
