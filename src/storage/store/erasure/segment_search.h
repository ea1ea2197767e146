// Finds the rows of a segment that a delete selects, reading as little of it as possible.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <vector>

#include "storage/segment/segment_reader.h"

namespace lynxdb::storage {

using SegmentReaderPtr = std::shared_ptr<const segment::SegmentReader>;

// Segments that one delete or preview searches at a time.
inline constexpr std::size_t kSegmentSearchesMax = 8;

// A delete's filter. Its functions are thread-safe.
struct MatchRows {
  template <typename T>
  using OfRowGroup = std::function<T(const SegmentReaderPtr& reader, std::size_t row_group)>;

  // The row groups that times and the key index do not rule out, ascending.
  std::function<Result<std::vector<std::size_t>>(const segment::SegmentHead&)> candidates;
  // The rows to erase, ascending.
  OfRowGroup<Result<segment::RowIds>> rows;
  // What rows() is likely to read.
  OfRowGroup<std::vector<segment::ByteRange>> column_ranges;
};

using OnMatches = std::function<Result<>(const SegmentReaderPtr& reader, std::size_t row_group,
                                         const segment::RowIds& rows)>;

// Whether the segment has matching rows. Reports them all to `on_matches`, or without it ends at
// the first. Memory: 16 MB and the descriptions of the candidates. Errors: the reader's and those
// of the functions.
Result<bool> find_matching_rows(std::shared_ptr<segment::ByteSource> source, const MatchRows& match,
                                const OnMatches& on_matches = {});

}  // namespace lynxdb::storage
