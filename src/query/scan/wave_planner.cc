#include "query/scan/wave_planner.h"

#include <algorithm>
#include <utility>

#include "query/execution/cpu_turns.h"
#include "query/scan/unit_ranges.h"

namespace lynxdb::scan {

// What a wave may hold, and holds so far.
struct WavePlanner::Size {
  static constexpr std::size_t kBytesMin = std::size_t{256} << 10U;
  static constexpr std::size_t kBytesMax = std::size_t{16} << 20U;
  static constexpr std::size_t kSegmentsMax = 1024;
  static constexpr std::size_t kFirstBytes = std::size_t{1} << 20U;
  static constexpr std::size_t kFirstSegments = 4;
  static constexpr std::size_t kGrowth = 8;
  static constexpr std::size_t kUnitBytes = 512;  // With its findings and its slice.

  std::size_t bytes_max = 0;
  std::size_t segments_max = kSegmentsMax;
  std::size_t segments = 0;
  std::size_t head_bytes = 0;
  std::size_t row_group_bytes = 0;

  // Heads only keep further segments out: ending the wave within a segment would not free its head.
  // `is_clean`: no row group would have to be read again in the next wave.
  bool is_full(bool before_segment, bool is_clean) const {
    if (before_segment && segments >= segments_max) return true;
    return row_group_bytes + (before_segment ? head_bytes : 0) >= (is_clean ? 1 : 2) * bytes_max;
  }
};

WavePlanner::WavePlanner(const UnitScan& scan, SegmentOpener& opener, FetchAccount& account,
                         std::function<bool()> must_stop)
    : scan_(scan),
      opener_(opener),
      account_(account),
      must_stop_(std::move(must_stop)),
      by_time_(!scan.request.any_order || scan.request.limit),
      deletes_(scan.view.border().deletes),
      segments_(scan, opener, deletes_, account, must_stop_, by_time_) {
  const query::ScanRequest& request = scan.request;
  const auto is_cold = [&](const CandidateSegment& segment) {
    return segment.staged == nullptr && !opener.is_open(*segment.entry);
  };
  const bool may_end_early = !request.any_order && (!request.limit || request.limit->order.empty());
  starts_small_ = opener.remote() != nullptr && may_end_early &&
                  (wants_few(request) || std::ranges::any_of(segments_.remaining(), is_cold));
}

bool WavePlanner::is_older(const Candidate& a, const Candidate& b) {
  return std::pair(a.group.time.high_ns, b.group.number) <
         std::pair(b.group.time.high_ns, a.group.number);
}

Result<> WavePlanner::take_segment(Size& size) {
  // Planning fewer segments takes less time than waiting for a turn.
  constexpr std::size_t kSegmentsPerTurn = 64;
  if (++size.segments % kSegmentsPerTurn == 0) query::TurnScope::take();
  TRY(scan_.execution.cancellation.check());
  if (scan_.stopped) return Error{ErrorCode::kCancelled, "the scan was stopped"};
  std::size_t ahead = 2 * RemoteSegments::kRequestsMax;
  // A key that the first wave lacks is rare, so its search will probably visit every segment.
  const bool is_needle = segments_.uses_keys() && waves_ > 1;
  if (!is_long() && !is_needle && size.segments <= size.segments_max)
    ahead = size.segments_max - size.segments;
  const auto segment = std::make_shared<CandidateSegment>(TRY(segments_.next(ahead)));
  if (segment->head == nullptr) return {};
  // A reader of version 4 has its own copy of the head.
  size.head_bytes += segment->head->memory_bytes() * (segment->head->is_complete() ? 1 : 2);
  for (const CandidateSegment::RowGroup& group : std::exchange(segment->row_groups, {})) {
    waiting_.push_back({segment, group});
    std::ranges::push_heap(waiting_, is_older);
  }
  return {};
}

// Takes segments and row groups in the order of their newest events. Whatever is left is then older
// than the time returned.
Result<std::int64_t> WavePlanner::choose() {
  Size size{.bytes_max = std::clamp(scan_.execution.memory.limit_bytes() / 32, Size::kBytesMin,
                                    Size::kBytesMax)};
  if (!is_long()) {
    const std::size_t factor = waves_ == 1 ? 1 : Size::kGrowth;
    size.bytes_max = std::min(size.bytes_max, factor * Size::kFirstBytes);
    size.segments_max = factor * Size::kFirstSegments;
  }
  std::int64_t last_ns = high_ns_;
  std::int64_t oldest_ns = high_ns_;
  while (!is_done()) {
    const std::span<const CandidateSegment> rest = segments_.remaining();
    const bool is_segment =
        waiting_.empty() || (by_time_ && !rest.empty() &&
                             rest.front().newest_ns >= waiting_.front().group.time.high_ns);
    const std::int64_t next_ns =
        is_segment ? rest.front().newest_ns : waiting_.front().group.time.high_ns;
    if (size.is_full(is_segment, !by_time_ || next_ns < oldest_ns)) {
      if (!by_time_) break;
      if (next_ns < last_ns) return next_ns + 1;
    }
    last_ns = next_ns;
    if (is_segment) {
      TRY(take_segment(size));
      continue;
    }
    std::ranges::pop_heap(waiting_, is_older);
    const Candidate& taken = chosen_.emplace_back(std::move(waiting_.back()));
    waiting_.pop_back();
    size.row_group_bytes += Size::kUnitBytes + taken.group.description_bytes;
    oldest_ns = std::min(oldest_ns, taken.group.time.low_ns);
  }
  return kAllTime.low_ns;
}

Result<ReaderPtr> WavePlanner::open_reader(std::span<const Candidate> of_segment) const {
  const CandidateSegment& segment = *of_segment.front().segment;
  if (segment.staged != nullptr) return segment.staged;
  std::vector<std::size_t> numbers;
  for (const Candidate& candidate : of_segment) numbers.push_back(candidate.group.number);
  return opener_.open(*segment.entry, segment.head, numbers);
}

Result<std::vector<Unit>> WavePlanner::load(const TimeRange& wave) {
  std::vector<Candidate> chosen = std::exchange(chosen_, {});
  std::ranges::sort(chosen, {}, [](const Candidate& candidate) {
    return std::pair(candidate.segment->rank, candidate.group.number);
  });
  std::vector<std::span<const Candidate>> by_segment;
  for (auto begin = chosen.begin(), end = begin; begin != chosen.end(); begin = end) {
    while (end != chosen.end() && end->segment == begin->segment) ++end;
    by_segment.emplace_back(begin, end);
  }
  JobsAhead<ReaderPtr> readers(opener_.remote(), account_, must_stop_, by_segment.size(),
                               [&](std::size_t i) { return open_reader(by_segment[i]); });
  std::vector<Unit> units;
  units.reserve(chosen.size());
  for (const std::span<const Candidate> of_segment : by_segment) {
    TRY(scan_.execution.cancellation.check());
    const CandidateSegment& segment = *of_segment.front().segment;
    Result<ReaderPtr> reader = readers.next();
    if (!reader) return opener_.failed(std::move(reader).error(), segment.entry->object_key);
    const segment::Footer& footer = (*reader)->footer();
    for (const Candidate& candidate : of_segment) {
      const segment::RowGroup& group = footer.row_groups[candidate.group.number];
      if (const auto why = skip_row_group(footer, group, scan_.request)) {
        count_skipped(scan_.counters.row_groups_skipped, *why);
        continue;
      }
      if (candidate.group.time.low_ns < wave.low_ns) chosen_.push_back(candidate);
      units.push_back({.time = overlap(wave, candidate.group.time),
                       .uncut_high_ns = candidate.group.time.high_ns,
                       .rows = group.rows,
                       .reader = *reader,
                       .row_group = candidate.group.number,
                       .stripe = candidate.group.stripe,
                       .entry = segment.entry,
                       .object_key = segment.entry->object_key,
                       .is_staged = segment.staged != nullptr,
                       .deletes = candidate.group.delete_bits != 0 ? &deletes_ : nullptr,
                       .delete_bits = candidate.group.delete_bits});
    }
  }
  return units;
}

void WavePlanner::add_tail(const TimeRange& wave, std::vector<Unit>& units) const {
  // A batch may mix indexes with different retention, so this is the widest of their ranges.
  TimeRange range = visible_range(scan_, {});
  for (const std::string& index : scan_.indexes)
    range.low_ns = std::min(range.low_ns, visible_range(scan_, index).low_ns);
  const auto& window = scan_.request.window;
  for (const storage::TailBatchPtr& tail : scan_.view.tail()) {
    if (window && !window->overlaps(tail->partition.value(), tail->base_offset, tail->end_offset()))
      continue;
    const TimeRange time = overlap(range, {tail->time_min_ns, tail->time_max_ns});
    if (wave.high_ns == kAllTime.high_ns) {
      ++scan_.counters.tail_batches_total;
      if (time.is_empty()) count_skipped(scan_.counters.tail_batches_skipped, event::Skip::kTime);
    }
    if (const TimeRange in_wave = overlap(wave, time); !in_wave.is_empty())
      units.push_back(
          {.time = in_wave, .uncut_high_ns = time.high_ns, .rows = tail->rows, .tail = tail});
  }
}

Result<std::vector<Unit>> WavePlanner::next() {
  // All deletes are prepared now, because workers use them while later waves are planned.
  if (++waves_ == 1)
    for (const CandidateSegment& segment : segments_.remaining())
      TRY(deletes_.prepare(*segment.entry));
  const std::int64_t low_ns = TRY(choose());
  const TimeRange wave{low_ns, high_ns_};
  if (low_ns != kAllTime.low_ns) high_ns_ = low_ns - 1;
  std::vector<Unit> units = TRY(load(wave));
  if (scan_.request.wants_unflushed() && (by_time_ || is_done())) add_tail(wave, units);
  return units;
}

std::uint64_t WavePlanner::rows_left() const {
  std::uint64_t rows = 0;
  for (const CandidateSegment& segment : segments_.remaining()) rows += segment.entry->rows;
  for (const Candidate& candidate : waiting_)
    rows += candidate.segment->head->footer().row_groups[candidate.group.number].rows;
  return rows;
}

}  // namespace lynxdb::scan
