#include "scan/store_parts.h"

#include <algorithm>

namespace lynxdb::scan {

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

bool is_in_window(const storage::SegmentEntry& segment, const query::ScanRequest& request) {
  return !request.window ||
         std::ranges::any_of(segment.parts, [&](const metadata::SegmentPart& part) {
           return request.window->overlaps(part.partition.value(), part.offsets.begin,
                                           part.offsets.end);
         });
}

std::vector<metadata::SegmentPtr> wanted_segments(const storage::ReadView& view,
                                                  const std::vector<std::string>& indexes,
                                                  const query::ScanRequest& request) {
  std::vector<metadata::SegmentPtr> wanted;
  for (const auto& [id, segment] : view.state().segments) {
    if (!request.wants_segment(id.value()) || !std::ranges::binary_search(indexes, segment->index))
      continue;
    const std::int64_t from = std::max(request.from_ns, view.visible_from_ns(segment->index));
    if (segment->time_max_ns >= from && segment->time_min_ns < request.to_ns &&
        is_in_window(*segment, request))
      wanted.push_back(segment);
  }
  return wanted;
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
