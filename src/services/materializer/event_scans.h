// Aggregates events for a view, on the nodes that hold them.
#pragma once

#include <memory>

#include "query/views/view_groups.h"
#include "services/queries/event_reader.h"

namespace lynxdb::materializer {

// Each scan takes a read view of its own, with no caller's restrictions. `reader`, and what
// `options` points to, must outlive the result.
views::ScanEvents event_scans(queries::EventReader& reader, const query::QueryOptions& options);

// Scans only `events`, whose options decide what is hidden, whatever a scan asks for.
Result<> scan_pinned_events(const std::shared_ptr<queries::QueryView>& events,
                            query::QueryOptions options, const views::Layout& root,
                            const views::EventScan& scan, const views::TakeGroups& take);

}  // namespace lynxdb::materializer
