#include "query/scan/segment_candidates.h"

#include <algorithm>
#include <utility>

#include "platform/base/shortcuts.h"
#include "query/execution/scan_memory.h"
#include "query/scan/attached_scan.h"
#include "query/scan/store_parts.h"
#include "storage/segment/attached_index.h"
#include "storage/segment/stripes.h"

namespace lynxdb::scan {
namespace {

// Segments whose fields are known when a query asks for one that no event has.
constexpr std::size_t kSampleSegments = 32;

std::vector<CandidateSegment::RowGroup> row_groups_within(const segment::Footer& footer,
                                                          const TimeRange& range) {
  constexpr std::size_t kBytesPerChunk = 300;
  std::vector<CandidateSegment::RowGroup> found;
  std::optional<std::uint32_t> stripe;
  if (segment::has_grouped_stripes(footer)) stripe = 0;
  auto page = footer.pages.begin();
  for (std::size_t i = 0; i < footer.row_groups.size(); ++i) {
    const segment::RowGroup& group = footer.row_groups[i];
    if (stripe && !group.continues_stripe) ++*stripe;
    const TimeRange time = overlap(range, {group.time_min_ns, group.time_max_ns});
    if (time.is_empty()) continue;
    while (page != footer.pages.end() && page->end <= i) ++page;
    const std::size_t chunks =
        page == footer.pages.end() ? 0 : page->chunks / (page->end - page->begin);
    found.push_back({i, time, stripe, chunks * kBytesPerChunk});
  }
  return found;
}

}  // namespace

TimeRange visible_range(const UnitScan& scan, std::string_view index) {
  const std::int64_t to = scan.request.to_ns;
  return {.low_ns = std::max(scan.request.from_ns, scan.view.visible_from_ns(index)),
          .high_ns = to == kAllTime.high_ns ? to : to - 1};
}

SegmentCandidates::SegmentCandidates(const UnitScan& scan, SegmentOpener& opener,
                                     const PendingDeletes& deletes, FetchAccount& account,
                                     std::function<bool()> must_stop, bool by_time)
    : scan_(scan),
      opener_(opener),
      deletes_(deletes),
      pruner_(scan.request.filters),
      filtered_fields_(scan.request.only_filtered_by) {
  const query::ScanRequest& request = scan.request;
  for (const query::ScanFilter& filter : request.filters)
    for (const std::string& field : filter.fields)
      if (std::ranges::count(filtered_fields_, field) == 0) filtered_fields_.push_back(field);

  const auto visited = candidate_segments(scan.view, scan.indexes, request);
  if (!request.segments && !request.window)
    count_unvisited_segments(scan.view, scan.indexes, visited.size(), scan.counters);
  for (const metadata::SegmentPtr& entry : visited) list(*entry, nullptr);
  if (request.wants_unflushed())
    for (const storage::StagedSegmentPtr& staged : scan.view.staged())
      list(staged->entry(), staged->reader());
  if (by_time) {
    std::ranges::sort(all_, [](const CandidateSegment& a, const CandidateSegment& b) {
      return std::pair(b.newest_ns, a.rank) < std::pair(a.newest_ns, b.rank);
    });
  }

  std::vector<metadata::SegmentPtr> committed;
  std::vector<std::size_t> positions;
  for (std::size_t i = 0; i < all_.size(); ++i) {
    if (all_[i].staged != nullptr) continue;
    committed.push_back(scan.view.state().segments.at(all_[i].entry->id));
    positions.push_back(i);
  }
  heads_.emplace(
      opener, account, std::move(must_stop), std::move(committed),
      [this, positions = std::move(positions)](std::size_t i, const HeadPtr& head) {
        return examine(positions[i], head);
      },
      std::min(2 * query::batch_bytes_max(scan.execution),
               scan.execution.memory.limit_bytes() / 4));
}

void SegmentCandidates::list(const metadata::SegmentEntry& entry, ReaderPtr staged) {
  if (!is_in_window(scan_.view, entry, scan_.request)) return;
  ++scan_.counters.segments_total;
  const TimeRange time =
      overlap(visible_range(scan_, entry.index), {entry.time_min_ns, entry.time_max_ns});
  if (!scan_.wants_index(entry.index))
    count_skipped(scan_.counters.segments_skipped, event::Skip::kIndex);
  else if (time.is_empty())
    count_skipped(scan_.counters.segments_skipped, event::Skip::kTime);
  else
    all_.push_back({&entry, all_.size(), time.high_ns, std::move(staged)});
}

Result<SegmentCandidates::Examined> SegmentCandidates::examine(std::size_t position,
                                                               const HeadPtr& head) const {
  const segment::Footer& footer = head->footer();
  Examined examined{.segment = all_[position],
                    .row_groups = footer.row_groups.size(),
                    .records_attached = segment::records_attached_fields(footer)};
  if (position < kSampleSegments) {
    examined.names = footer.columns;
  } else {
    for (const std::string& field : filtered_fields_)
      if (footer.column_named(field)) examined.names.push_back(field);
  }
  CandidateSegment& segment = examined.segment;
  segment.row_groups = row_groups_within(footer, visible_range(scan_, segment.entry->index));
  if (!segment.row_groups.empty() && pruner_.can_prune() && footer.key_index.exists()) {
    const std::vector<bool> may_match = TRY(pruner_.candidates(*head, *head->source()));
    examined.skipped_by_keys = std::erase_if(
        segment.row_groups, [&](const auto& group) { return !may_match[group.number]; });
    segment.row_groups.shrink_to_fit();
  }
  if (segment.row_groups.empty()) return examined;
  segment.head = head;
  const std::vector<std::uint64_t> bits = TRY(deletes_.candidates(*segment.entry, *head));
  for (auto& group : segment.row_groups) group.delete_bits = bits[group.number];
  return examined;
}

void SegmentCandidates::count(const Examined& examined) const {
  event::ScanCounters& counters = scan_.counters;
  const std::size_t left = examined.segment.row_groups.size();
  counters.row_groups_total += examined.row_groups;
  count_skipped(counters.row_groups_skipped, event::Skip::kTime,
                examined.row_groups - examined.skipped_by_keys - left);
  if (examined.skipped_by_keys == 0) return;
  base::note_taken(base::Shortcut::kKeyIndex);
  counters.row_groups_skipped_by_keys += examined.skipped_by_keys;
  count_skipped(counters.row_groups_skipped, event::Skip::kText, examined.skipped_by_keys);
  if (left == 0) count_skipped(counters.segments_skipped, event::Skip::kText);
}

Result<CandidateSegment> SegmentCandidates::next(std::size_t ahead) {
  const std::size_t position = taken_++;
  const ReaderPtr& staged = all_[position].staged;
  Result<Examined> result = staged ? examine(position, staged->head()) : heads_->next(ahead);
  if (!result && staged)
    return opener_.failed(std::move(result).error(), all_[position].entry->object_key, true);
  Examined examined = TRY(std::move(result));
  count(examined);
  if (!examined.records_attached) hint_at_older_events(scan_);
  const base::MutexLock lock(mutex_);
  for (std::string& name : examined.names)
    if (position < kSampleSegments || std::ranges::find(names_, name) == names_.end())
      names_.push_back(std::move(name));
  return std::move(examined.segment);
}

std::vector<std::string> SegmentCandidates::known_fields() const {
  const base::MutexLock lock(mutex_);
  return names_;
}

}  // namespace lynxdb::scan
