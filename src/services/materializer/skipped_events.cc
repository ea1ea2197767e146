#include "services/materializer/skipped_events.h"

#include <algorithm>
#include <string>
#include <utility>

#include "consensus/metadata/index_drops.h"

namespace lynxdb::materializer {
namespace {

using metadata::SkippedEvents;

metadata::DeleteFilter filter_of_skipped(const SkippedEvents& events, const std::string& index) {
  return {.index = index,
          .text = "| search *",
          .from_ns = events.from_ns,
          .to_ns = events.to_ns,
          .ends = events.ends};
}

std::vector<metadata::SegmentPtr> segments_during(const metadata::IndexSegments& index,
                                                  views::TimeRange range) {
  std::vector<metadata::SegmentPtr> found;
  if (range.from_ns < range.to_ns) index.find(range.from_ns, range.to_ns - 1, found);
  return found;
}

// Of a segment with its summarized offsets.
SkippedEvents bounds_of_segment(const metadata::SegmentEntry& segment,
                                const std::vector<metadata::Offset>& ends) {
  SkippedEvents events{.index = segment.index,
                       .from_ns = segment.time_min_ns,
                       .to_ns = std::min(segment.time_max_ns, INT64_MAX - 1) + 1,
                       .ends = std::vector<metadata::Offset>(ends.size())};
  for (const metadata::SegmentPart& part : segment.parts)
    if (const std::size_t i = part.partition.value();
        i < ends.size() && part.offsets.begin < ends[i])
      events.ends[i] = std::max(events.ends[i], std::min(part.offsets.end, ends[i]));
  return events;
}

bool may_be_stored(const metadata::Segments& segments, const SkippedEvents& events) {
  for (const auto& [name, index] : segments.indexes()) {
    if ((!events.index.empty() && events.index != name) || index.time_min_ns() >= events.to_ns)
      continue;
    const metadata::DeleteFilter filter = filter_of_skipped(events, name);
    for (const auto& [key, segment] : index.by_end)
      if (filter.may_cover(*segment)) return true;
  }
  return false;
}

}  // namespace

Result<Skipped> ScanVisibility::hidden_events(views::TimeRange range,
                                              const std::vector<metadata::Offset>& ends) const {
  const metadata::DropFilter drops(TRY(metadata::index_drops(state)));
  Skipped hidden;
  for (const auto& [name, index] : state.segments.indexes()) {
    if (!layout.reads(name)) continue;
    for (const metadata::SegmentPtr& segment : segments_during(index, range)) {
      SkippedEvents events =
          bounds_of_segment(with_summarized_offsets(*segment, state.segments), ends);
      events.is_dropped = drops.hides(*segment);
      if (!events.is_dropped) events.to_ns = std::min(events.to_ns, border.visible_from_ns(name));
      add_skipped(std::move(events), range, hidden);
    }
  }
  return hidden;
}

Result<std::vector<metadata::DeleteFilter>> ScanVisibility::filters_for(
    const Skipped& skipped, views::TimeRange range) const {
  const metadata::DropFilter drops(TRY(metadata::index_drops(state)));
  std::vector<metadata::DeleteFilter> filters;
  for (const SkippedEvents& events : skipped) {
    for (const auto& [name, index] : state.segments.indexes()) {
      if ((!events.index.empty() && events.index != name) || !layout.reads(name)) continue;
      const metadata::DeleteFilter filter = filter_of_skipped(events, name);
      const views::TimeRange visible{
          std::max({range.from_ns, events.from_ns, border.visible_from_ns(name)}),
          std::min(range.to_ns, events.to_ns)};
      const auto is_back = [&](const metadata::SegmentPtr& segment) {
        return !drops.hides(*segment) && filter.may_cover(*segment);
      };
      if (std::ranges::any_of(segments_during(index, visible), is_back)) filters.push_back(filter);
    }
  }
  return filters;
}

void add_skipped(SkippedEvents events, views::TimeRange range, Skipped& all) {
  events.from_ns = std::max(events.from_ns, range.from_ns);
  events.to_ns = std::min(events.to_ns, range.to_ns);
  if (events.from_ns >= events.to_ns ||
      std::ranges::all_of(events.ends, [](metadata::Offset end) { return end == 0; }))
    return;
  // A drop is bounded by offsets and expiry by time, so one entry for both would cover everything.
  const auto is_alike = [&](const SkippedEvents& other) {
    return other.index == events.index && other.is_dropped == events.is_dropped;
  };
  if (all.size() >= kSkippedMax && std::ranges::none_of(all, is_alike)) events.index.clear();
  auto entry = std::ranges::find_if(all, is_alike);
  if (entry == all.end()) entry = all.insert(entry, events);
  entry->from_ns = std::min(entry->from_ns, events.from_ns);
  entry->to_ns = std::max(entry->to_ns, events.to_ns);
  entry->ends.resize(std::max(entry->ends.size(), events.ends.size()));
  for (std::size_t i = 0; i < events.ends.size(); ++i)
    entry->ends[i] = std::max(entry->ends[i], events.ends[i]);
}

bool may_overlap(const SkippedEvents& a, const SkippedEvents& b) {
  return (a.index == b.index || a.index.empty() || b.index.empty()) && a.from_ns < b.to_ns &&
         b.from_ns < a.to_ns;
}

void forget_deleted_events(const metadata::Segments& segments, Skipped& all) {
  std::erase_if(all, [&](const SkippedEvents& events) { return !may_be_stored(segments, events); });
}

}  // namespace lynxdb::materializer
