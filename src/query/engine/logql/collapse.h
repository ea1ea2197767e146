// logql_collapse: corrects the groups of a scan (scan_rows.h), so that an entry which a shipper has
// pushed several times counts once.
#pragma once

#include "query/engine/run/rereading.h"

namespace lynxdb::query {

bool is_logql_collapse(const spl2::Command& command);

// Reads all of `groups` first, and then some of the events behind them again.
OperatorPtr make_logql_collapse(OperatorPtr groups, Rereading scan);

}  // namespace lynxdb::query
