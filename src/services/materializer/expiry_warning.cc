#include "services/materializer/expiry_warning.h"

#include <fmt/format.h>

#include <algorithm>

#include "consensus/metadata/expiry_plan.h"
#include "consensus/metadata/index_drops.h"
#include "query/views/view_source.h"

namespace lynxdb::materializer {
namespace {

// Those of dropped indexes, and those that expire within a day.
std::vector<metadata::ExpiredSegments> segments_going_soon(const metadata::State& state,
                                                           const retention::Rules& rules,
                                                           std::int64_t now_ns) {
  constexpr std::int64_t kNoticeNs = 86'400'000'000'000;
  auto groups =
      metadata::plan_expiry(state.segments, rules, now_ns + kNoticeNs, state.records).expired;
  if (const auto drops = metadata::index_drops(state))
    for (std::size_t i = 0; i < drops->size(); ++i)
      groups.push_back({metadata::kByDrop, metadata::dropped_segments(state, *drops, i)});
  return groups;
}

}  // namespace

void warn_of_expiry(const metadata::State& state, const retention::Rules& rules,
                    std::int64_t now_ns, std::vector<base::Problem>& out) {
  const auto all = metadata::stored_views(state.records);
  if (!all || std::ranges::none_of(*all, &metadata::View::is_stalled)) return;
  const auto going = segments_going_soon(state, rules, now_ns);
  const auto count = std::ranges::count_if(*all, [&](const metadata::View& view) {
    if (!view.is_stalled() || view.retired) return false;
    const auto layout = views::make_layout(view.serving().queries);
    if (!layout) return false;
    for (const metadata::ExpiredSegments& group : going)
      for (const metadata::SegmentPtr& segment : group.segments) {
        if (!(*layout)->reads(segment->index)) break;
        if (is_uncounted(view, with_summarized_offsets(*segment, state.segments))) return true;
      }
    return views::missed_range(view, **layout, now_ns).has_value();
  });
  if (count == 0) return;
  out.push_back({.cause = "view_missing_events",
                 .message = fmt::format(
                     "events have expired, or soon will, that {} paused or failing {} not counted",
                     count, count == 1 ? "view has" : "views have"),
                 .advice = "see `lynxdb mv list`, then resume or repair the view",
                 .is_cluster_wide = true,
                 .is_from_metadata = true});
}

}  // namespace lynxdb::materializer
