// Which bytes of its segment the scan of a row group (unit_scan.h) will read, for who fetches them
// ahead. A wrong guess costs time, and changes no answer.
//
// Which pages are read depends on the data, so it is found out by trying: under a FetchScope that
// defers misses, the try_ functions fail with the cause kNotFetched until their bytes are cached.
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
// Whether it reads `_time` only as far as ScanRequest::time_grids need it.
bool rounds_times(const Unit& unit, const query::ScanRequest& request);
// Whether the scan reads only some rows of the unit, or only some values of a text.
bool picks_rows(const Unit& unit, const query::ScanRequest& request);

// The whole chunks of all columns that the scan may read.
std::vector<io::ByteRange> column_ranges(const Unit& unit, const UnitScan& scan);
// The heads with which a scan that picks rows begins.
std::vector<io::ByteRange> first_ranges(const Unit& unit, const UnitScan& scan);

// The rows that pass the filters and may be within the limit. `are_rare`: the first rows are
// unlikely to fill it, so all are tried at once. Only a success counts in the query's statistics.
// Errors: those of passing_rows().
Result<query::RowMask> try_filters(const Unit& unit, const UnitScan& scan, bool are_rare);

enum class RowFields : std::uint8_t {
  kRanking,  // What decides which rows are within the limit.
  kOutput,
};
// Reads these fields of few rows, and discards them. For many rows it only adds the whole chunks to
// `wanted`. Errors: those of fetch_rows().
Result<> try_fields(const Unit& unit, const UnitScan& scan, const query::RowMask& rows,
                    RowFields which, std::vector<io::ByteRange>& wanted);

std::uint64_t bytes_in(const auto& ranges) {
  std::uint64_t bytes = 0;
  for (const auto& range : ranges) bytes += range.size;
  return bytes;
}

}  // namespace lynxdb::scan
