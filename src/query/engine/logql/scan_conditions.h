// LogQL's filters as conditions that a scan answers from columns, indexes and templates.
#pragma once

#include <memory>
#include <vector>

#include "query/engine/logql/entry_reader.h"
#include "query/execution/scan_request.h"

namespace lynxdb::query {

// Filters on columns. They pass at least the events that pass the reader's label filters.
std::vector<ScanFilter> filters_implied_by_labels(const EntryReader& reader);

// Exactly the reader's filter, if it has only line filters that SPL2 can express. Otherwise null.
std::shared_ptr<const RowCondition> line_filter_condition(const EntryReader& reader);

}  // namespace lynxdb::query
