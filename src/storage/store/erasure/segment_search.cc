#include "storage/store/erasure/segment_search.h"

#include <utility>

#include "storage/segment/segment_head.h"
#include "storage/store/compaction/merge_read_cache.h"

namespace lynxdb::storage {

Result<bool> find_matching_rows(std::shared_ptr<segment::ByteSource> source, const MatchRows& match,
                                const OnMatches& on_matches) {
  constexpr std::uint64_t kCacheBytes = 16U << 20U;
  constexpr std::uint64_t kWholeBytesMax = 256U << 10U;
  const auto bytes = MergeReadCache(kCacheBytes, 2).wrap(std::move(source), kWholeBytesMax);
  const auto head = TRY(segment::SegmentHead::open(bytes));
  const std::vector<std::size_t> groups = TRY(match.candidates(*head));
  if (groups.empty()) return false;
  const SegmentReaderPtr reader = TRY(segment::SegmentReader::open(head, groups));
  ReadPlan columns;
  for (const std::size_t group : groups) {
    // Whoever wants the matches reads other columns of them.
    columns.push_back(on_matches ? stored_ranges(reader->footer().row_groups[group])
                                 : match.column_ranges(reader, group));
  }
  bytes->expect({std::move(columns)});
  bool has_matches = false;
  for (const std::size_t group : groups) {
    const segment::RowIds rows = TRY(match.rows(reader, group));
    if (rows.empty()) continue;
    if (!on_matches) return true;
    has_matches = true;
    TRY(on_matches(reader, group, rows));
  }
  return has_matches;
}

}  // namespace lynxdb::storage
