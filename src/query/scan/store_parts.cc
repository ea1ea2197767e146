#include "query/scan/store_parts.h"

#include <algorithm>

#include "query/scan/unit_scan.h"

namespace lynxdb::scan {
namespace {

bool reaches_into(const query::LogWindow& window, const metadata::OffsetSummary& summary) {
  for (std::size_t partition = 0; partition < summary.ends.size(); ++partition)
    if (window.overlaps(partition, 0, summary.ends[partition])) return true;
  return false;
}

// The newest summary whose segments all precede the window, or null.
const metadata::OffsetSummary* summary_before(const query::LogWindow& window,
                                              const metadata::Segments& segments) {
  const auto summaries = segments.summaries();
  for (std::size_t i = summaries.size(); i > 0; --i)
    if (!reaches_into(window, summaries[i - 1])) return &summaries[i - 1];
  return nullptr;
}

}  // namespace

query::LogPosition log_end(const storage::ReadView& view) {
  query::LogPosition end(view.state().partitions.size());
  const auto reach = [&end](storage::PartitionId partition, storage::Offset offset) {
    if (partition.value() >= end.size()) end.resize(partition.value() + 1);
    end[partition.value()] = std::max(end[partition.value()], offset);
  };
  for (const auto& [id, partition] : view.state().partitions) reach(id, partition.flushed_offset);
  for (const storage::StagedSegmentPtr& staged : view.staged())
    for (const metadata::SegmentPart& part : staged->entry().parts)
      reach(part.partition, part.offsets.end);
  for (const storage::TailBatchPtr& batch : view.tail())
    reach(batch->partition, batch->end_offset());
  return end;
}

bool is_in_window(const storage::ReadView& view, const storage::SegmentEntry& segment,
                  const query::ScanRequest& request) {
  if (!request.window) return true;
  for (const metadata::SegmentPart& part : segment.parts)
    if (request.window->overlaps(part.partition.value(), part.offsets.begin, part.offsets.end))
      return true;
  // The view of a query fragment has no summaries; its coordinator has already applied them.
  const auto summaries = view.state().segments.summaries();
  return metadata::is_summarized(segment) &&
         (summaries.empty() || reaches_into(*request.window, summaries.back()));
}

std::vector<metadata::SegmentPtr> candidate_segments(const storage::ReadView& view,
                                                     const std::vector<std::string>& indexes,
                                                     const query::ScanRequest& request) {
  const metadata::Segments& all = view.state().segments;
  std::vector<metadata::SegmentPtr> found;
  if (request.segments) {
    for (const std::uint64_t id : *request.segments)
      if (const auto at = all.find(metadata::SegmentId(id)); at != all.end())
        found.push_back(at->second);
  } else if (const auto* before = request.window ? summary_before(*request.window, all) : nullptr) {
    for (auto at = all.lower_bound(before->last.next()); at != all.end(); ++at)
      found.push_back(at->second);
  } else {
    for (const auto& [name, index] : all.indexes())
      if (indexes.empty() || std::ranges::binary_search(indexes, name))
        index.find(std::max(request.from_ns, view.visible_from_ns(name)), request.to_ns, found);
    metadata::sort_by_id(found);
  }
  return found;
}

std::vector<metadata::SegmentPtr> wanted_segments(const storage::ReadView& view,
                                                  const std::vector<std::string>& indexes,
                                                  const query::ScanRequest& request) {
  std::vector<metadata::SegmentPtr> wanted;
  for (const metadata::SegmentPtr& segment : candidate_segments(view, indexes, request)) {
    if (!std::ranges::binary_search(indexes, segment->index)) continue;
    const std::int64_t from = std::max(request.from_ns, view.visible_from_ns(segment->index));
    if (segment->time_max_ns >= from && segment->time_min_ns < request.to_ns &&
        is_in_window(view, *segment, request))
      wanted.push_back(segment);
  }
  return wanted;
}

void count_unvisited_segments(const storage::ReadView& view,
                              const std::vector<std::string>& indexes, std::size_t visited,
                              event::ScanCounters& counters) {
  const metadata::Segments& all = view.state().segments;
  std::size_t in_other_indexes = 0;
  for (const auto& [name, index] : all.indexes())
    if (!indexes.empty() && !std::ranges::binary_search(indexes, name))
      in_other_indexes += index.by_end.size();
  counters.segments_total += all.size() - visited;
  count_skipped(counters.segments_skipped, event::Skip::kIndex, in_other_indexes);
  count_skipped(counters.segments_skipped, event::Skip::kTime,
                all.size() - visited - in_other_indexes);
}

std::vector<query::SegmentSize> sizes_of(const std::vector<metadata::SegmentPtr>& segments) {
  std::vector<query::SegmentSize> sizes;
  sizes.reserve(segments.size());
  for (const metadata::SegmentPtr& segment : segments)
    sizes.push_back(
        {segment->id.value(), segment->rows, segment->time_min_ns, segment->time_max_ns});
  return sizes;
}

}  // namespace lynxdb::scan
