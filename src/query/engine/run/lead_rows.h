// `spotlight` without a condition: a row for each onset and each lead.
#pragma once

#include "query/engine/run/rereading.h"

namespace lynxdb::query::leads {

// Does all the work before it returns. Without an onset, a hint says so.
// Errors: those of read_timeline(), and kInvalidArgument if `since` is not a time.
Result<OperatorPtr> open_leads(const spl2::FacetsCommand& command, const Rereading& parts);

}  // namespace lynxdb::query::leads
