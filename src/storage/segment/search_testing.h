// For tests and benchmarks: a text search with the steps of a scan, but without the query engine.
#pragma once

#include <algorithm>
#include <string>

#include "platform/base/text_search.h"
#include "storage/segment/encoding/text_hits.h"
#include "storage/segment/segment_reader.h"

namespace lynxdb::segment {

// The rows whose `_raw`, a string, holds `literal`. Errors: those of the reader.
inline Result<RowIds> rows_containing(const SegmentReader& reader, std::size_t row_group,
                                      const std::string& literal) {
  const std::size_t end = reader.footer().row_groups[row_group].rows;
  const std::string raw(event::kRaw);
  const auto hits = TRY(reader.literal_hits(row_group, raw, {&literal, 1}, 0, end));
  RowIds rows;
  RowIds in_doubt;
  for (std::uint32_t i = 0; i < hits.size(); ++i)
    if (hits[i] != 0) (hits[i] == kHolds ? rows : in_doubt).push_back(i);
  if (in_doubt.empty()) return rows;
  const event::EventBatch texts = TRY(reader.read_rows(row_group, {&raw, 1}, in_doubt));
  const base::SubstringFinder finder(literal, base::LetterCase::kIgnoreAscii);
  for (std::size_t i = 0; i < in_doubt.size(); ++i)
    if (finder.contains((*texts.find(raw))->view(i).as_string())) rows.push_back(in_doubt[i]);
  std::ranges::sort(rows);
  return rows;
}

}  // namespace lynxdb::segment
