#include "consensus/metadata/summaries.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "consensus/metadata/segment_codec.h"

namespace lynxdb::metadata {

void summarize_old_segments(State& state) {
  if (state.feature_level < base::FeatureLevel::kShipperEvents ||
      state.segments.count_with_parts() <= kSegmentsWithPartsMax)
    return;
  const Segments before = state.segments;
  std::vector<OffsetSummary> summaries(before.summaries().begin(), before.summaries().end());
  OffsetSummary summary = summaries.empty() ? OffsetSummary{} : summaries.back();
  summary.ends.resize(state.partitions.size());
  std::vector<std::uint64_t> rows(summary.ends.size());
  for (auto at = before.lower_bound(summary.last);
       at != before.end() && state.segments.count_with_parts() > kSegmentsWithPartsMax / 2; ++at) {
    if (at->second->parts.empty()) continue;
    auto entry = std::make_shared<SegmentEntry>(*at->second);
    for (const SegmentPart& part : std::exchange(entry->parts, {})) {
      const std::size_t partition = part.partition.value();
      if (partition >= rows.size()) continue;
      rows[partition] += part.rows;
      summary.ends[partition] = std::max(summary.ends[partition], part.offsets.end);
    }
    summary.last = entry->id;
    state.segments.put(std::move(entry));
  }
  for (std::uint32_t i = 0; i < rows.size(); ++i)
    if (rows[i] > 0) state.partitions[PartitionId(i)].retired_rows += rows[i];
  if (summaries.size() >= kSummariesMax) summaries.erase(summaries.begin());
  summaries.push_back(std::move(summary));
  state.segments.set_summaries(std::move(summaries));
}

std::vector<OffsetSummary> read_summaries(base::ByteReader& in) {
  auto summaries = base::FieldReader{in}.read<std::vector<OffsetSummary>>();
  if (summaries.size() > kSummariesMax) in.fail();
  return summaries;
}

}  // namespace lynxdb::metadata
