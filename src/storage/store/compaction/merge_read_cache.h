// Reads the inputs of a merge or an erasure in large windows, and keeps the compressed bytes that
// were read last. Otherwise each row group would cost a round trip to the object store for each
// piece that is decoded, and in a band of columns even for each chunk.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "storage/segment/segment_reader.h"

namespace lynxdb::storage {

// The ranges that each step of some work reads, such as those of each row group, in order.
using ReadPlan = std::vector<std::vector<segment::ByteRange>>;

// Of a merge: all row groups, and each section from front to back.
std::vector<ReadPlan> merge_read_plans(const segment::Footer& footer);

class PlannedSource : public segment::ByteSource {
 public:
  // Divides each plan into windows of consecutive steps, in place of the earlier plans. The first
  // read that misses within a window fetches all of it. Later misses fetch only their own bytes, so
  // a wrong plan or a small cache wastes at most one pass.
  virtual void expect(const std::vector<ReadPlan>& plans) = 0;
};

// Thread-safe. Its sources share the limit, and may outlive it. Errors are not cached.
class MergeReadCache {
 public:
  static constexpr std::uint64_t kLimitBytes = std::uint64_t{64} << 20U;

  // `inputs`: how many sources or plans may be read side by side.
  explicit MergeReadCache(std::uint64_t limit_bytes = kLimitBytes, std::size_t inputs = 1);

  // A read that lies within a recent one does not reach `source`. A source of up to
  // `whole_bytes_max` is fetched whole.
  std::shared_ptr<PlannedSource> wrap(std::shared_ptr<segment::ByteSource> source,
                                      std::uint64_t whole_bytes_max = 0) const;
  // Opens a segment of which everything will be read. Errors: those of SegmentReader::open().
  Result<std::shared_ptr<const segment::SegmentReader>> open(
      std::shared_ptr<segment::ByteSource> source) const;

  std::uint64_t window_bytes() const { return window_bytes_; }

 private:
  class Ranges;
  class Source;

  std::shared_ptr<Ranges> ranges_;
  std::uint64_t window_bytes_;
};

}  // namespace lynxdb::storage
