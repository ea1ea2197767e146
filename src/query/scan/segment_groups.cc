#include "query/scan/segment_groups.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "platform/base/parallel.h"
#include "platform/base/stop_scope.h"
#include "query/engine/shard.h"
#include "query/scan/heads_ahead.h"
#include "query/scan/store_source.h"
#include "query/scan/unit_scan.h"

namespace lynxdb::scan {
namespace {

// Segments that are read one by one cannot share read-ahead. With an object store, several are
// therefore read at once, and small ones only for a while; later runs fill in the rest.
constexpr std::size_t kRemoteFillers = 8;
constexpr std::chrono::seconds kRemoteFillTime{2};
constexpr std::uint64_t kAlwaysFilledBytes = std::uint64_t{64} << 20U;
constexpr std::size_t kFieldSampleSegments = 8;

std::size_t cached_bytes_ceiling(SegmentOpener& opener) {
  return std::max<std::size_t>(query::SegmentResult::kBytesMax,
                               opener.results().stats().capacity_bytes / 8);
}

// The stored fields that the request names and `segment` has.
std::vector<std::string> fields_in_segment(SegmentOpener& opener,
                                           const metadata::SegmentEntry& segment,
                                           std::vector<std::string> names) {
  const auto head = opener.head(segment);
  if (!head) return {};
  std::erase_if(names, [&](const auto& name) { return !(*head)->footer().column_named(name); });
  return names;
}

}  // namespace

void add_edge_work(const event::ScanCounters& edge, event::ScanCounters& all) {
  using Counters = event::ScanCounters;
  for (const auto count :
       {&Counters::row_groups_total, &Counters::row_groups_skipped_by_keys, &Counters::rows_read,
        &Counters::bytes_read, &Counters::fetch_requests, &Counters::fetch_bytes,
        &Counters::fetch_cache_hits, &Counters::fetch_wait_us})
    all.*count += edge.*count;
  for (std::size_t i = 0; i < event::kSkips; ++i)
    all.row_groups_skipped[i] += edge.row_groups_skipped[i];
}

Result<query::SourcePtr> open_segments(const std::vector<metadata::SegmentPtr>& segments,
                                       std::int64_t from_ns, std::int64_t to_ns,
                                       SegmentOpener& opener, query::ScanRequest request,
                                       query::Execution& execution, event::ScanCounters& counters) {
  const auto state = std::make_shared<metadata::State>();
  std::set<std::string> indexes;
  for (const metadata::SegmentPtr& entry : segments) {
    state->segments.put(entry);
    indexes.insert(entry->index);
  }
  request.from_ns = std::max(request.from_ns, from_ns);
  request.to_ns = std::min(request.to_ns, to_ns);
  return open_store_source({state, {}, {}, {INT64_MIN, {}}, nullptr}, opener,
                           {indexes.begin(), indexes.end()}, request, execution, counters,
                           KeepOrder::kNo);
}

// What the threads that fill the cache share.
struct SegmentGroups::Filling {
  query::PartialAggregation& merged;     // Guarded by `mutex`.
  std::vector<SegmentPiece> unfilled{};  // Likewise.
  base::Mutex mutex{};
  std::atomic<bool> found_too_large{false};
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

Result<> SegmentGroups::collect(query::PartialAggregation& merged) {
  for (const query::SegmentResultPtr& result : std::exchange(hits_, {})) {
    TRY(parts_.execution.cancellation.check());
    for (const std::string& block : result->groups) TRY(merged.merge_encoded(block));
    note(*result);
    ++parts_.counters.segments_total;
    ++parts_.counters.segments_cached;
  }
  return fill(merged);
}

Result<std::vector<std::uint64_t>> SegmentGroups::prune_misses() {
  std::vector<std::uint64_t> bytes;
  if (!parts_.keys.can_prune() || parts_.opener.remote() == nullptr) {
    for (const SegmentPiece& piece : misses_) bytes.push_back(piece.segment->size_bytes);
    return bytes;
  }
  const auto must_stop = [this] { return !parts_.execution.cancellation.check(); };
  const base::StopScope stop(must_stop);
  std::vector<metadata::SegmentPtr> segments;
  for (const SegmentPiece& piece : misses_) segments.push_back(piece.segment);
  FetchAccount account(parts_.counters);
  HeadsAhead<std::vector<bool>> lookups(parts_.opener, account, must_stop, std::move(segments),
                                        [this](std::size_t, const HeadPtr& head) {
                                          return parts_.keys.candidates(*head, *head->source());
                                        });
  for (const SegmentPiece& piece : std::exchange(misses_, {})) {
    TRY(parts_.execution.cancellation.check());
    const std::vector<bool> found = TRY(lookups.next());
    if (const auto left = static_cast<std::size_t>(std::ranges::count(found, true)); left > 0) {
      misses_.push_back(piece);
      bytes.push_back(piece.segment->size_bytes / found.size() * left);
      continue;
    }
    constexpr auto kByKeys = static_cast<std::size_t>(event::Skip::kText);
    ++parts_.counters.segments_total;
    ++parts_.counters.segments_skipped[kByKeys];
    parts_.counters.row_groups_total += found.size();
    parts_.counters.row_groups_skipped[kByKeys] += found.size();
    parts_.counters.row_groups_skipped_by_keys += found.size();
  }
  return bytes;
}

Result<> SegmentGroups::in_parallel(
    std::size_t count, const std::function<Result<>(std::size_t, std::size_t)>& work) const {
  if (count == 0) return {};
  const std::size_t threads = parts_.execution.threads;
  const bool is_remote = parts_.opener.remote() != nullptr;
  const std::size_t workers = std::min(count, std::max(threads, is_remote ? kRemoteFillers : 1));
  const std::size_t threads_each = std::max<std::size_t>(1, threads / workers);
  return base::run_in_parallel(count, workers,
                               [&](std::size_t i) { return work(i, threads_each); });
}

Result<> SegmentGroups::fill(query::PartialAggregation& merged) {
  using Clock = std::chrono::steady_clock;
  const std::vector<std::uint64_t> bytes = TRY(prune_misses());
  const Clock::time_point deadline =
      parts_.opener.remote() != nullptr ? Clock::now() + kRemoteFillTime : Clock::time_point::max();
  Filling filling{merged};
  const auto fill_one = [&](std::size_t i, std::size_t threads) -> Result<> {
    const SegmentPiece& piece = misses_[i];
    // Its segment has more events than one whose groups exceeded the ceiling.
    const bool is_too_large = filling.found_too_large;
    query::SegmentResult result{.is_too_large = true};
    if (is_too_large || (Clock::now() >= deadline && bytes[i] < kAlwaysFilledBytes)) {
      const base::MutexLock lock(filling.mutex);
      filling.unfilled.push_back(piece);
      if (!is_too_large) return {};
    } else {
      result = TRY(compute({&piece, 1}, threads, filling, parts_.counters));
    }
    parts_.opener.results().store(query_key_, piece.cache_key(),
                                  std::make_shared<const query::SegmentResult>(std::move(result)),
                                  piece.segment->id.value());
    return {};
  };
  TRY(in_parallel(misses_.size(), fill_one));
  return scan_unfilled(filling);
}

Result<> SegmentGroups::scan_unfilled(Filling& filling) {
  std::vector<SegmentPiece> whole;
  std::vector<SegmentPiece> cut;
  for (const SegmentPiece& piece : filling.unfilled)
    (piece.is_whole() ? whole : cut).push_back(piece);
  if (!whole.empty()) TRY(compute(whole, parts_.execution.threads, filling, parts_.counters));
  const std::size_t inner_pieces = cut.size();
  std::ranges::copy(edges_, std::back_inserter(cut));
  return in_parallel(cut.size(), [&](std::size_t i, std::size_t threads) -> Result<> {
    event::ScanCounters of_edge;
    TRY(compute({&cut[i], 1}, threads, filling, i < inner_pieces ? parts_.counters : of_edge));
    add_edge_work(of_edge, parts_.counters);
    return {};
  });
}

// Uses only what is in the cache key: not the query's time range, the retention or the clock.
Result<query::SegmentResult> SegmentGroups::compute(Pieces pieces, std::size_t threads,
                                                    Filling& filling,
                                                    event::ScanCounters& counters) {
  std::vector<metadata::SegmentPtr> segments;
  for (const SegmentPiece& piece : pieces) segments.push_back(piece.segment);
  query::SegmentResult result;
  const auto open = [&](const auto& /*names*/, query::ScanRequest request,
                        query::Execution& execution) {
    result.fields = request.fields;
    return open_segments(segments, pieces.front().from_ns, pieces.front().to_ns, parts_.opener,
                         std::move(request), execution, counters);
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
    if (const auto head = parts_.opener.head(*segment))
      names.insert(names.end(), (*head)->footer().columns.begin(), (*head)->footer().columns.end());
  const base::MutexLock lock(mutex_);
  names.insert(names.end(), fields_.begin(), fields_.end());
  std::erase_if(names, is_hidden);
  return names;
}

}  // namespace lynxdb::scan
