// The key index: a section of a segment that maps labels, words and ids to the row groups that may
// have them. See key_query.h for lookups, and docs/decisions/052-key-index.md for the design.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>

#include "platform/base/result.h"
#include "storage/segment/section_writer.h"

namespace lynxdb::segment {

class SegmentHead;

struct KeyIndexOptions {
  // A segment with less data gets no index: one read fetches all of it.
  std::uint64_t data_bytes_min = 64U << 10U;
  // New keys take 8 bytes each until there are this many, and about 2 from then on.
  std::size_t loose_keys_max = std::size_t{1} << 21U;
  // Once they take this much, further row groups are marked as having unknown ids. The keys of
  // copied row groups do not count, because they are streamed.
  std::size_t memory_bytes_max = std::size_t{256} << 20U;
};

std::unique_ptr<SectionWriter> make_key_index_writer(const KeyIndexOptions& options = {});

// Decodes all pages, if the segment has an index. Errors: kCorruption, those of the source.
Result<> check_key_index(const SegmentHead& head);

}  // namespace lynxdb::segment
