#include "query/scan/segment_groups.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <thread>
#include <utility>

#include "query/engine/shard.h"
#include "query/scan/store_source.h"
#include "query/scan/unit_scan.h"

namespace lynxdb::scan {
namespace {

// Segments that are read one by one cannot share read-ahead. With an object store, several are
// therefore read at once and only for a while; later runs of the query fill in the rest.
constexpr std::size_t kRemoteFillers = 8;
constexpr std::chrono::seconds kRemoteFillTime{2};
constexpr std::size_t kFieldSampleSegments = 8;

std::size_t cached_bytes_ceiling(SegmentOpener& opener) {
  return std::max<std::size_t>(query::SegmentResult::kBytesMax,
                               opener.results().stats().capacity_bytes / 8);
}

// The stored fields that the request names and `segment` has.
std::vector<std::string> fields_in_segment(SegmentOpener& opener,
                                           const metadata::SegmentEntry& segment,
                                           std::vector<std::string> names) {
  const auto reader = opener.open(segment);
  if (!reader) return {};
  std::erase_if(names, [&](const auto& name) { return !(*reader)->footer().column_named(name); });
  return names;
}

}  // namespace

// What the threads that fill the cache share.
struct SegmentGroups::Filling {
  query::PartialAggregation& merged;  // Guarded by `mutex`.
  std::chrono::steady_clock::time_point deadline;
  base::Mutex mutex{};
  std::atomic<std::size_t> next{0};
  std::atomic<bool> found_too_large{false};
  std::atomic<bool> failed{false};
};

SegmentGroups::SegmentGroups(Parts parts)
    : parts_(std::move(parts)),
      query_key_(fmt::format("{} {}", number_of(parts_.level), parts_.shard_text)) {}

std::vector<metadata::SegmentPtr> SegmentGroups::take(const std::vector<SegmentCut>& cuts,
                                                      query::CacheUse use) {
  std::vector<std::string> keys;
  keys.reserve(cuts.size());
  for (const SegmentCut& cut : cuts) keys.push_back(cut.inner.cache_key());
  const query::ResultCache::Lookup found = parts_.opener.results().find(query_key_, keys);
  const bool fills = found.is_repeated || use == query::CacheUse::kAtOnce;
  std::vector<metadata::SegmentPtr> others;
  for (std::size_t i = 0; i < cuts.size(); ++i) {
    const query::SegmentResultPtr& result = found.results[i];
    if (result != nullptr ? result->is_too_large : !fills) {
      others.push_back(cuts[i].inner.segment);
      continue;
    }
    if (result != nullptr)
      hits_.push_back(result);
    else
      misses_.push_back(cuts[i].inner);
    std::ranges::copy(cuts[i].edges, std::back_inserter(edges_));
    if (sample_.size() < kFieldSampleSegments) sample_.push_back(cuts[i].inner.segment);
  }
  std::ranges::sort(misses_, {}, [](const SegmentPiece& piece) { return piece.segment->rows; });
  return others;
}

Result<query::AggregationParts> SegmentGroups::collect(
    std::shared_ptr<const query::AggregationSpec> spec, const Aggregate& /*aggregate*/) {
  auto merged = std::make_unique<query::PartialAggregation>(std::move(spec), parts_.execution);
  for (const query::SegmentResultPtr& result : std::exchange(hits_, {})) {
    TRY(parts_.execution.cancellation.check());
    for (const std::string& block : result->groups) TRY(merged->merge_encoded(block));
    note(*result);
    ++parts_.counters.segments_total;
    ++parts_.counters.segments_cached;
  }
  TRY(fill(*merged));
  query::AggregationParts parts;
  parts.push_back(std::move(merged));
  return parts;
}

Result<> SegmentGroups::fill(query::PartialAggregation& merged) {
  using Clock = std::chrono::steady_clock;
  const bool is_remote = parts_.opener.remote() != nullptr;
  const std::size_t threads = parts_.execution.threads;
  Filling filling{merged, is_remote ? Clock::now() + kRemoteFillTime : Clock::time_point::max()};
  std::vector<Result<>> results(
      std::min(misses_.size(), is_remote ? std::max(threads, kRemoteFillers) : threads));
  if (!results.empty()) {
    const std::size_t threads_each = std::max<std::size_t>(1, threads / results.size());
    std::vector<std::jthread> workers;
    for (std::size_t i = 1; i < results.size(); ++i)
      workers.emplace_back([&, i] { results[i] = fill_next(filling, threads_each); });
    results.front() = fill_next(filling, threads_each);
  }
  for (Result<>& result : results) TRY(std::move(result));
  TRY(scan_unfilled(filling));
  for (const SegmentPiece& edge : edges_) {
    TRY(compute({&edge, 1}, threads, filling));
    --parts_.counters.segments_total;  // Its inner piece has counted.
  }
  return {};
}

Result<> SegmentGroups::scan_unfilled(Filling& filling) {
  const auto too_large =
      std::make_shared<const query::SegmentResult>(query::SegmentResult{.is_too_large = true});
  std::vector<SegmentPiece> whole;
  for (std::size_t i = filling.next; i < misses_.size(); ++i) {
    const SegmentPiece& piece = misses_[i];
    // Its segment has more events than one whose groups exceeded the ceiling.
    if (filling.found_too_large)
      parts_.opener.results().store(query_key_, piece.cache_key(), too_large);
    if (piece.is_whole())
      whole.push_back(piece);
    else
      TRY(compute({&piece, 1}, parts_.execution.threads, filling));
  }
  if (!whole.empty()) TRY(compute(whole, parts_.execution.threads, filling));
  return {};
}

Result<> SegmentGroups::fill_next(Filling& filling, std::size_t threads) {
  while (!filling.failed && !filling.found_too_large &&
         std::chrono::steady_clock::now() < filling.deadline) {
    const std::size_t i = filling.next++;
    if (i >= misses_.size()) break;
    Result<query::SegmentResult> result = compute({&misses_[i], 1}, threads, filling);
    if (!result) {
      filling.failed = true;
      return std::move(result).error();
    }
    parts_.opener.results().store(query_key_, misses_[i].cache_key(),
                                  std::make_shared<const query::SegmentResult>(*std::move(result)));
  }
  return {};
}

// Uses only what is in the cache key: not the query's time range, the retention or the clock.
Result<query::SegmentResult> SegmentGroups::compute(Pieces pieces, std::size_t threads,
                                                    Filling& filling) {
  const auto state = std::make_shared<metadata::State>();
  std::set<std::string> indexes;
  for (const SegmentPiece& piece : pieces) {
    state->segments.put(piece.segment);
    indexes.insert(piece.segment->index);
  }
  query::SegmentResult result;
  const auto open = [&](const auto& /*names*/, query::ScanRequest request,
                        query::Execution& execution) {
    result.fields = request.fields;
    request.from_ns = std::max(request.from_ns, pieces.front().from_ns);
    request.to_ns = std::min(request.to_ns, pieces.front().to_ns);
    return open_store_source({state, {}, {}, {INT64_MIN, {}}, nullptr}, parts_.opener,
                             {indexes.begin(), indexes.end()}, request, execution, parts_.counters,
                             KeepOrder::kNo);
  };
  // Merging more than a byte per event saves little over a scan.
  const std::size_t ceiling = cached_bytes_ceiling(parts_.opener);
  const std::size_t bytes_max = std::clamp<std::size_t>(pieces.front().segment->rows,
                                                        query::SegmentResult::kBytesMax, ceiling);
  std::size_t bytes = 0;
  Result<> merging;
  const auto keep = [&](std::string block) {
    {
      const base::MutexLock lock(filling.mutex);
      merging = filling.merged.merge_encoded(block);
    }
    bytes += block.size();
    block.shrink_to_fit();
    if (bytes <= bytes_max) result.groups.push_back(std::move(block));
    return merging.has_value();
  };
  result.hints = TRY(
      query::run_subshard(parts_.shard_text, parts_.level, parts_.execution, threads, open, keep));
  TRY(std::move(merging));
  if (pieces.size() == 1)
    result.fields =
        fields_in_segment(parts_.opener, *pieces.front().segment, std::move(result.fields));
  note(result);
  if (bytes > ceiling) filling.found_too_large = true;
  if (bytes > bytes_max) return query::SegmentResult{.is_too_large = true};
  return result;
}

void SegmentGroups::note(const query::SegmentResult& result) {
  for (const std::string& hint : result.hints) parts_.execution.hints.add(hint);
  const base::MutexLock lock(mutex_);
  fields_.insert(result.fields.begin(), result.fields.end());
}

std::vector<std::string> SegmentGroups::known_fields() const {
  std::vector<std::string> names;
  for (const metadata::SegmentPtr& segment : sample_)
    if (const auto reader = parts_.opener.open(*segment))
      names.insert(names.end(), (*reader)->footer().columns.begin(),
                   (*reader)->footer().columns.end());
  const base::MutexLock lock(mutex_);
  names.insert(names.end(), fields_.begin(), fields_.end());
  std::erase_if(names, is_hidden);
  return names;
}

}  // namespace lynxdb::scan
