// A section describes all row groups of a segment and lies apart from their data: the key index or
// the summary. The segment's format does not look into it (docs/formats/segment.md).
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>

#include "data/event/event_batch.h"
#include "platform/base/result.h"

namespace lynxdb::segment {

class ByteSink;
class SegmentReader;
struct Footer;

// Builds one section of one segment. SegmentWriter reports each row group once, in ascending
// order. Calls never overlap, but may come from different threads. An error fails the segment.
class SectionWriter {
 public:
  virtual ~SectionWriter() = default;

  // The row groups from the next one on have no later time than the earliest so far (stripes.h).
  virtual void begin_stripe() {}

  // `batch` has all rows and columns of `row_group`, hidden ones too. It is valid during the call.
  virtual Result<> add(std::size_t row_group, const event::EventBatch& batch) = 0;

  // `row_group` is a copy of `input_row_group` of `input`, which may be kept until finish().
  // Returns false if the input's own section is absent or of no use: the row group is then decoded
  // and passed to add(). Nothing may be carried over from row groups that were not copied.
  virtual Result<bool> copy(std::size_t row_group,
                            const std::shared_ptr<const SegmentReader>& input,
                            std::size_t input_row_group) = 0;

  // Writes the section, with its own checksums, and returns its directory, which is stored in the
  // head. No bytes and an empty directory leave the section out. `footer` has the final times,
  // columns and row groups, whose chunks and indexes take `data_bytes`.
  virtual Result<std::string> finish(ByteSink& sink, const Footer& footer,
                                     std::uint64_t data_bytes) = 0;
};

}  // namespace lynxdb::segment
