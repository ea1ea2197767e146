// Where a query needs event::kAttachedValues. Sources build that column on request, and it travels
// with `_raw` for as long as a later command may search it.
#pragma once

#include "query/engine/plan/plan.h"

namespace lynxdb::query {

// Whether the query searches for words in rows that another scan has read: those of a CTE, of a
// subsearch, or of a command that reads events again.
bool searches_other_scans(const spl2::Query& query);

// Asks the plan's source for the column if a command needs it, or if `is_needed_behind`. Call after
// plan_store_shortcuts.
void request_attached_values(Plan& plan, bool is_needed_behind);

// A step that drops the column after the plan's transforms; null unless they are its last readers.
TransformPtr drop_attached_values(const Plan& plan);

}  // namespace lynxdb::query
