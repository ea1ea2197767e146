#include "services/queries/scan_tally.h"

#include <algorithm>
#include <utility>

#include "query/engine/engine.h"
#include "query/engine/plan/plan.h"

namespace lynxdb::queries {
namespace {

bool has_several_searches(const spl2::Query& query) {
  if (query::stored_scans(query) <= 1) return false;
  const auto pipeline = std::make_shared<spl2::Pipeline>(*query.main);
  std::erase_if(pipeline->commands, query::rereads);
  // One scan reads all the indexes that it names.
  if (std::ranges::none_of(pipeline->sources, &spl2::SourceName::cte)) pipeline->sources.clear();
  spl2::Query searches = query;
  searches.main = pipeline;
  return query::stored_scans(searches) > 1;
}

}  // namespace

void ScanTally::begin_pass(const std::shared_ptr<const spl2::Query>& query,
                           const query::ScanRequest& request, std::uint64_t rows_read) {
  const base::MutexLock lock(mutex_);
  rows_read = std::max(rows_read, rows_before_);
  const std::uint64_t rows = rows_read - std::exchange(rows_before_, rows_read);
  if (!ranges_.empty()) {
    repeated_ += std::min(rows, ranges_.back().rows_max);
    ranges_.back().rows_max = std::max(rows, ranges_.back().rows_max);
  }
  if (std::exchange(query_, query) != query || has_several_searches(*query)) ranges_.clear();
  Range next{request.from_ns, request.to_ns};
  std::erase_if(ranges_, [&](const Range& range) {
    const bool overlaps = range.from_ns < request.to_ns && request.from_ns < range.to_ns;
    if (overlaps)
      next = {std::min(next.from_ns, range.from_ns), std::max(next.to_ns, range.to_ns),
              next.rows_max + range.rows_max};
    return overlaps;
  });
  ranges_.push_back(next);
}

std::uint64_t ScanTally::repeated_rows(std::uint64_t rows_read) const {
  const base::MutexLock lock(mutex_);
  const std::uint64_t rows = rows_read - std::min(rows_read, rows_before_);
  return repeated_ + (ranges_.empty() ? 0 : std::min(rows, ranges_.back().rows_max));
}

}  // namespace lynxdb::queries
