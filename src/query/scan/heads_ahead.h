// Opens the heads of many segments in parallel and runs a job on each, as JobsAhead does, within a
// limit in bytes. The limit matters before segment version 4, where a head is the whole footer.
#pragma once

#include <algorithm>
#include <cstddef>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "platform/base/memory_budget.h"
#include "query/scan/jobs_ahead.h"
#include "query/scan/segment_opener.h"
#include "storage/segment/segment_head.h"

namespace lynxdb::scan {

inline constexpr std::size_t kHeadsAheadBytes = std::size_t{128} << 20U;

// An estimate of the memory that opening the head takes; 0 if it is open or local. It fetches the
// end of the segment, which opening then finds in the cache. Errors: the source's.
Result<std::size_t> bytes_to_open_head(SegmentOpener& opener, const metadata::SegmentEntry& entry);

// For one consumer at a time. Declare it after whatever the job uses.
template <typename T>
class HeadsAhead {
 public:
  // Gets a position in `segments`. Its result may keep the head.
  using Job = std::function<Result<T>(std::size_t, const HeadPtr&)>;

  HeadsAhead(SegmentOpener& opener, FetchAccount& account, std::function<bool()> must_stop,
             std::vector<metadata::SegmentPtr> segments, Job job,
             std::size_t bytes_max = kHeadsAheadBytes)
      : opener_(opener),
        account_(account),
        segments_(std::move(segments)),
        job_(std::move(job)),
        budget_(bytes_max),
        jobs_(opener.remote(), account, std::move(must_stop), segments_.size(),
              [this](std::size_t i) { return run_if_it_fits(i); }) {}

  // The result for the next segment. At most `ahead` further ones are opened meanwhile.
  // Errors: the opener's and the job's, after SegmentOpener::failed().
  Result<T> next(std::size_t ahead = 2 * RemoteSegments::kRequestsMax) {
    const std::size_t i = taken_++;
    jobs_.set_window(std::min(ahead, budget_.limit_bytes() / (last_bytes_ + 1)));
    Result<T> result = take(i);
    if (!result) return opener_.failed(std::move(result).error(), segments_[i]->object_key);
    return result;
  }

 private:
  struct Attempt {
    std::size_t head_bytes = 0;
    base::MemoryReservation memory;
    std::optional<T> result{};  // None: the head did not fit, so the consumer opens it.
  };

  Result<T> run(std::size_t i) {
    const HeadPtr head = TRY(opener_.head(*segments_[i]));
    return job_(i, head);
  }

  Result<Attempt> run_if_it_fits(std::size_t i) {
    const std::size_t bytes = TRY(bytes_to_open_head(opener_, *segments_[i]));
    Attempt attempt{bytes, base::MemoryReservation(budget_)};
    if (attempt.memory.resize(bytes)) attempt.result.emplace(TRY(run(i)));
    return attempt;
  }

  Result<T> take(std::size_t i) {
    Attempt attempt = TRY(jobs_.next());
    last_bytes_ = std::max(attempt.head_bytes, last_bytes_ - last_bytes_ / 8);
    if (attempt.result) return *std::move(attempt.result);
    const FetchScope scope(account_);
    return run(i);
  }

  SegmentOpener& opener_;
  FetchAccount& account_;
  const std::vector<metadata::SegmentPtr> segments_;
  const Job job_;
  base::MemoryBudget budget_;
  std::size_t taken_ = 0;
  std::size_t last_bytes_ = 0;  // The size of recent heads, as a decaying maximum.
  JobsAhead<Attempt> jobs_;
};

}  // namespace lynxdb::scan
