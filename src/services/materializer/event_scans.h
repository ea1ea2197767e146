// Aggregates events for a view, on the nodes that hold them.
#pragma once

#include <functional>

#include "query/views/view_groups.h"
#include "services/queries/event_reader.h"

namespace lynxdb::materializer {

// One event must not stop a view, so a scan that meets a regular expression that is too costly runs
// again without such searches. It then reports the error of the first. May be empty.
using SkippedSearches = std::function<void(const views::Layout& root, const Error& first)>;

// Each scan takes a read view of its own, with no caller's restrictions. `reader`, and what
// `options` points to, must outlive the result.
views::ScanEvents event_scans(queries::EventReader& reader, query::QueryOptions options,
                              SkippedSearches skipped = {});

// Scans only `events`, whose options decide what is hidden, whatever a scan asks for.
views::ScanEvents scans_of(std::shared_ptr<queries::QueryView> events, query::QueryOptions options,
                           SkippedSearches skipped);

}  // namespace lynxdb::materializer
