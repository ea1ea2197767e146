// Tells which of the rows that a request has read were read before. A query may pass over its
// events several times: for previews, to find the fields of a wildcard, or to sample them.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "platform/base/mutex.h"
#include "query/execution/scan_request.h"
#include "query/spl2/ast.h"

namespace lynxdb::queries {

// Thread-safe. `rows_read` is the count of the whole request at the time of the call.
class ScanTally {
 public:
  // Ends the previous pass. The searches of a query that has several do not repeat each other.
  void begin_pass(const std::shared_ptr<const spl2::Query>& query,
                  const query::ScanRequest& request, std::uint64_t rows_read) EXCLUDES(mutex_);
  // Of passes whose time ranges overlap, all but the largest are repeats.
  std::uint64_t repeated_rows(std::uint64_t rows_read) const EXCLUDES(mutex_);

 private:
  struct Range {
    std::int64_t from_ns = 0;
    std::int64_t to_ns = 0;
    std::uint64_t rows_max = 0;  // Of its passes that have ended.
  };

  mutable base::Mutex mutex_;
  std::shared_ptr<const spl2::Query> query_ GUARDED_BY(mutex_);
  std::vector<Range> ranges_ GUARDED_BY(mutex_);  // Of that query. The last is being read.
  std::uint64_t rows_before_ GUARDED_BY(mutex_) = 0;
  std::uint64_t repeated_ GUARDED_BY(mutex_) = 0;
};

}  // namespace lynxdb::queries
