// Rules out row groups with a segment's key index (storage/segment/keys/), before their
// descriptions or data are read. It never rules out a row group that has a matching row.
#pragma once

#include <memory>
#include <span>
#include <vector>

#include "platform/base/result.h"

namespace lynxdb::query {
struct ScanFilter;
}  // namespace lynxdb::query

namespace lynxdb::segment {
class ByteSource;
class SegmentHead;
struct ByteRange;
}  // namespace lynxdb::segment

namespace lynxdb::scan {

// A scan's filters, compiled once. Immutable, thread-safe and cheap to copy.
class KeyPruner {
 public:
  KeyPruner() = default;  // Rules out nothing.
  // A row must pass all `filters`, which are not kept. Honours base::Shortcut::kKeyIndex.
  explicit KeyPruner(std::span<const query::ScanFilter> filters);

  // False if candidates() would leave every row group of every segment.
  bool can_prune() const { return plan_ != nullptr; }

  // All that candidates() reads, as ascending ranges of the file: fetching them together makes a
  // lookup one round trip. Usually up to eight, of 4 to 64 KB. Does no I/O.
  std::vector<segment::ByteRange> ranges(const segment::SegmentHead& head) const;

  // For each row group, whether it may have a matching row; all do in a segment without the index.
  // `source` is the whole segment. Errors: kCorruption, those of the source.
  Result<std::vector<bool>> candidates(const segment::SegmentHead& head,
                                       segment::ByteSource& source) const;

 private:
  struct Plan;
  std::shared_ptr<const Plan> plan_;
};

// Whether the key index can rule out row groups for this filter alone.
bool key_index_serves(const query::ScanFilter& filter);

}  // namespace lynxdb::scan
