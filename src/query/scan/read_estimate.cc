#include "query/scan/read_estimate.h"

#include <algorithm>
#include <map>
#include <optional>
#include <span>
#include <utility>

#include "platform/base/stop_scope.h"
#include "query/scan/heads_ahead.h"
#include "query/scan/key_pruning.h"
#include "query/scan/segment_opener.h"
#include "query/scan/summary_plan.h"
#include "query/scan/unit_ranges.h"
#include "storage/segment/summary/table.h"

namespace lynxdb::scan {
namespace {

struct SegmentProbe {
  ReadMethod method = ReadMethod::kFull;
  double share = 1;  // Of the segment's bytes, if all of it were in the time range.
  bool is_older = false;
  bool has_common_keys = false;
  std::int32_t summary_minutes = 0;
  std::uint64_t row_group_bytes = 0;  // On average.
};

double fraction_of(std::uint64_t part, std::uint64_t whole) {
  return whole == 0 ? 0 : std::min(1.0, static_cast<double>(part) / static_cast<double>(whole));
}

// As if its events came at a steady pace.
double bytes_in_time_range(const metadata::SegmentEntry& entry, const query::ScanRequest& request) {
  const __int128 end = __int128{entry.time_max_ns} + 1;
  const __int128 inside =
      std::min<__int128>(end, request.to_ns) - std::max(entry.time_min_ns, request.from_ns);
  // The share comes first, so that a whole segment gives exactly its size.
  return std::max(0.0, static_cast<double>(inside)) / static_cast<double>(end - entry.time_min_ns) *
         static_cast<double>(entry.size_bytes);
}

// The share of the request's columns in the first of `row_groups`, whose descriptions lie together.
Result<double> share_of_columns(const HeadPtr& head, std::vector<std::size_t> row_groups,
                                const query::ScanRequest& request) {
  constexpr std::size_t kNeighbours = 32;
  if (request.all_fields || row_groups.empty()) return 1.0;
  row_groups.erase(std::ranges::lower_bound(row_groups, row_groups.front() + kNeighbours),
                   row_groups.end());
  const auto reader = TRY(segment::SegmentReader::open(head, row_groups));
  std::uint64_t wanted = 0;
  std::uint64_t all = 0;
  for (const std::size_t i : row_groups) {
    wanted += bytes_in(reader->ranges(i, request.fields));
    all += bytes_in(reader->ranges(i, head->footer().columns));
  }
  return fraction_of(wanted, all);
}

// The shortest time buckets with which the segment's summary would answer, or 0.
Result<std::int32_t> minutes_for_summary(query::SummaryShard shard, const segment::Footer& footer,
                                         std::int64_t from_ns) {
  if (shard.grids.empty()) return 0;
  for (const std::int32_t minutes : {1, 5, 15}) {
    shard.grids.assign(1, [minutes](std::int64_t ns) {
      return segment::summary::slot_start_ns(segment::summary::slot_of(ns, minutes) + 1, minutes) -
             1;
    });
    const auto read = TRY(plan_summary_read(shard, footer, from_ns));
    if (read) return minutes;
  }
  return 0;
}

class SegmentProber {
 public:
  SegmentProber(const query::ScanRequest& request, std::int64_t now_ns,
                std::set<std::int64_t> event_times)
      : request_(request),
        keys_(request.filters),
        summary_(query::summary_shard(request, now_ns, std::move(event_times))) {}

  Result<SegmentProbe> probe(const metadata::SegmentEntry& entry, const HeadPtr& head) const {
    const segment::Footer& footer = head->footer();
    if (summary_) {
      const auto read = TRY(plan_summary_read(*summary_, footer, request_.from_ns));
      if (read)
        return SegmentProbe{ReadMethod::kSummary,
                            fraction_of(read->table.size_bytes(), entry.size_bytes)};
    }
    const std::vector<bool> candidates = TRY(keys_.candidates(*head, *head->source()));
    std::vector<std::size_t> left;
    std::uint64_t rows_in_range = 0;
    std::uint64_t rows_left = 0;
    for (std::size_t i = 0; i < footer.row_groups.size(); ++i) {
      const segment::RowGroup& group = footer.row_groups[i];
      if (group.time_max_ns < request_.from_ns || group.time_min_ns >= request_.to_ns) continue;
      rows_in_range += group.rows;
      if (!candidates[i]) continue;
      rows_left += group.rows;
      left.push_back(i);
    }
    const double rows = rows_in_range == 0 ? 1 : fraction_of(rows_left, rows_in_range);
    const double columns = TRY(share_of_columns(head, std::move(left), request_));
    const double index = fraction_of(bytes_in(keys_.ranges(*head)), entry.size_bytes);
    SegmentProbe found{.share = std::min(1.0, index + rows * columns),
                       .is_older = head->is_complete()};
    if (rows <= kIndexRowsMax)
      found.method = ReadMethod::kIndex;
    else if (columns <= kColumnsMax)
      found.method = ReadMethod::kColumns;
    found.has_common_keys = index > 0 && found.method != ReadMethod::kIndex;
    found.row_group_bytes = entry.size_bytes / std::max<std::size_t>(footer.row_groups.size(), 1);
    if (summary_)
      found.summary_minutes = TRY(minutes_for_summary(*summary_, footer, request_.from_ns));
    return found;
  }

 private:
  static constexpr double kIndexRowsMax = 0.5;
  static constexpr double kColumnsMax = 0.8;

  const query::ScanRequest& request_;
  const KeyPruner keys_;
  const std::optional<query::SummaryShard> summary_;
};

}  // namespace

Result<ReadEstimate> estimate_reads(SegmentOpener& opener,
                                    std::vector<metadata::SegmentPtr> segments,
                                    const query::ScanRequest& request, std::int64_t now_ns,
                                    const std::function<bool()>& must_stop) {
  // In each period, the largest segment stands for the others.
  std::ranges::sort(segments, {}, &metadata::SegmentEntry::time_max_ns);
  const std::size_t periods = std::min(segments.size(), ReadEstimate::kSampleSegments);
  const auto period = [&](std::size_t i) {
    const std::size_t begin = i * segments.size() / periods;
    return std::span(segments).subspan(begin, (i + 1) * segments.size() / periods - begin);
  };
  std::set<std::int64_t> event_times;
  for (const metadata::SegmentPtr& entry : segments)
    event_times.insert({entry->time_min_ns, entry->time_max_ns});
  const SegmentProber prober(request, now_ns, std::move(event_times));
  const base::StopScope stop(must_stop);
  event::ScanCounters uncounted;
  FetchAccount account(uncounted);
  std::vector<metadata::SegmentPtr> sample(periods);
  for (std::size_t i = 0; i < periods; ++i)
    sample[i] = std::ranges::max(period(i), {}, &metadata::SegmentEntry::size_bytes);
  HeadsAhead<SegmentProbe> probes(
      opener, account, must_stop, sample,
      [&](std::size_t i, const HeadPtr& head) { return prober.probe(*sample[i], head); });
  ReadEstimate estimate{.segments = segments.size(), .sampled_segments = periods};
  std::map<ReadMethod, double> bytes_by_method;
  std::uint64_t row_group_bytes = 0;
  for (std::size_t i = 0; i < periods; ++i) {
    const SegmentProbe probe = TRY(probes.next());
    for (const metadata::SegmentPtr& segment : period(i)) {
      const double bytes = bytes_in_time_range(*segment, request);
      estimate.events += segment->rows;
      estimate.stored_bytes += segment->size_bytes;
      estimate.read_bytes += static_cast<std::uint64_t>(bytes * probe.share);
      bytes_by_method[probe.method] += bytes;
    }
    if (probe.is_older) estimate.older_segments += period(i).size();
    estimate.has_common_keys |= probe.has_common_keys;
    estimate.summary_minutes = std::max(estimate.summary_minutes, probe.summary_minutes);
    row_group_bytes = std::max(row_group_bytes, probe.row_group_bytes);
    if (bytes_by_method[probe.method] >= bytes_by_method[estimate.method])
      estimate.method = probe.method;
  }
  if (request.passing_wanted > 0 && request.filters.empty()) {
    const double wanted = fraction_of(request.passing_wanted, estimate.events) *
                          static_cast<double>(estimate.stored_bytes);
    estimate.read_bytes =
        std::min(estimate.read_bytes, static_cast<std::uint64_t>(wanted) + row_group_bytes);
  }
  return estimate;
}

}  // namespace lynxdb::scan
