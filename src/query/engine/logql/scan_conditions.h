// LogQL's filters as conditions that a scan answers from columns, indexes and templates.
#pragma once

#include <vector>

#include "query/engine/logql/entry_reader.h"
#include "query/execution/scan_request.h"

namespace lynxdb::query {

// Filters on columns. They pass at least the events that pass the reader's label filters.
std::vector<ScanFilter> filters_implied_by_labels(const EntryReader& reader);

// If the reader has only line filters that SPL2 can express, gives its own filter, the last one, a
// condition. That takes over their prefilter, which only the few rows whose line is built need.
void take_line_filters_apart(const EntryReader& reader, std::vector<ScanFilter>& filters);

}  // namespace lynxdb::query
