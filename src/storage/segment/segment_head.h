// What the end of a segment's file tells: enough to choose row groups and to ask the sections,
// without the descriptions of the chunks.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "platform/base/result.h"
#include "storage/segment/byte_source.h"
#include "storage/segment/footer.h"

namespace lynxdb::segment {

// Immutable and thread-safe. Errors: kCorruption, and those of the source.
class SegmentHead {
 public:
  // Reads first_read(), and once more if the head is longer.
  static Result<std::shared_ptr<const SegmentHead>> open(std::shared_ptr<ByteSource> source);
  static ByteRange first_read(std::uint64_t file_bytes);

  // Unless is_complete(), the row groups have only their rows, times and stripe flags.
  const Footer& footer() const { return footer_; }
  // True before version 4. Readers then share this footer, and opening one reads nothing.
  bool is_complete() const { return footer_.pages.empty(); }
  const std::shared_ptr<ByteSource>& source() const { return source_; }
  std::size_t memory_bytes() const { return memory_bytes_; }

  // A copy of footer() in which `row_groups` (ascending) are loaded.
  Result<Footer> describe(std::span<const std::size_t> row_groups) const;
  // What describe() reads for them: nothing, if the first read included their pages.
  std::vector<ByteRange> description_ranges(std::span<const std::size_t> row_groups) const;

 private:
  SegmentHead(std::shared_ptr<ByteSource> source, Footer footer, std::string pages);

  std::shared_ptr<ByteSource> source_;
  Footer footer_;
  std::string pages_;  // All description pages, if the first read included them.
  std::size_t memory_bytes_;
};

}  // namespace lynxdb::segment
