// Which bytes of its segment the scan of a row group (unit_scan.h) will read, for who fetches them
// ahead. A wrong guess costs time, and changes no answer.
#pragma once

#include <vector>

#include "platform/base/result.h"
#include "platform/io/range_cache.h"
#include "query/execution/scan_request.h"
#include "query/scan/unit_scan.h"

namespace lynxdb::scan {

inline io::RangeCache::Object object_of(const Unit& unit) {
  return {unit.object_key, unit.reader->size_bytes()};
}

// Whether the query ends after its first few rows.
bool wants_few(const query::ScanRequest& request);
// Whether some columns are read only where rows pass the filters, or are among the first few.
bool picks_rows(const query::ScanRequest& request);

// The indexes that the filters ask.
std::vector<io::ByteRange> index_ranges(const Unit& unit, const query::ScanRequest& request);
// Asks them. False is no guess: no row passes the filters. Errors: the reader's.
Result<bool> indexes_leave_rows(const Unit& unit, const query::ScanRequest& request);

// The columns that decide which rows are wanted; `with_rest`: and those read of such rows.
std::vector<io::ByteRange> column_ranges(const Unit& unit, const UnitScan& scan, bool with_rest);

}  // namespace lynxdb::scan
