// Which rows of a unit pass the query's filters. Each part of a filter looks only at the rows that
// are still in question, and at no more than it has to: indexes, encoded text, decoded columns.
#pragma once

#include "platform/base/result.h"
#include "query/engine/transforms/row_mask.h"
#include "query/scan/unit_reader.h"

namespace lynxdb::scan {

// Takes rows out of `mask` that the indexes say cannot pass. Costs next to nothing.
void rule_out_rows(UnitReader& reader, const UnitScan& scan, query::RowMask& mask);

// Takes all rows out of `mask` that do not pass, once the above is done.
// Errors: the reader's, kCancelled, kTimeout, kOutOfBudget.
Result<> filter_rows(UnitReader& reader, const UnitScan& scan, query::RowMask& mask);

// Takes those out of the rows that pass which ScanRequest::thinning does not keep. Errors: as
// above.
Result<> thin_rows(UnitReader& reader, const UnitScan& scan, query::RowMask& mask);

}  // namespace lynxdb::scan
