// Lets a query with partial_results continue without the segments that are known to be damaged.
#pragma once

#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "platform/base/mutex.h"
#include "query/scan/store_source.h"

namespace lynxdb::node {

// Tracks which of the skipped segments a query would have read. Thread-safe.
class SkippedSegments {
 public:
  explicit SkippedSegments(storage::ReadView skipped) : skipped_(std::move(skipped)) {}

  // `known`, and the indexes of which nothing else is left: a role's globs must match those too.
  std::vector<std::string> indexes_with(std::set<std::string> known) const;
  void note_scan(const std::vector<spl2::SourceName>& names, query::ScanRequest request)
      EXCLUDES(mutex_);
  // One entry per index. It has no counts, which a restricted role must not learn.
  std::vector<event::MissingEvents> missing() const EXCLUDES(mutex_);

 private:
  const storage::ReadView skipped_;
  mutable base::Mutex mutex_;
  std::set<std::string> indexes_ GUARDED_BY(mutex_);
};

// Takes out of `view` what `verify` or this node's queries have found. Null if that is nothing.
std::unique_ptr<SkippedSegments> skip_damaged_segments(storage::ReadView& view,
                                                       const scan::SegmentOpener& opener);

}  // namespace lynxdb::node
