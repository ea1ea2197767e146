#include "query/engine/leads/edges.h"

#include <algorithm>
#include <cmath>
#include <ranges>

namespace lynxdb::query::leads {
namespace {

// That none of the rows lies between the last one and `end`, on a scale that ascends from 0. Long
// pauses between them mean fewer independent occasions.
template <typename Range, typename PlaceOf>
double surprise_of_pause(const Range& rows, double end, PlaceOf place_of) {
  double last = 0;
  double squares = 0;
  double longest = 0;
  for (const Id row : rows) {
    const double place = place_of(row);
    squares += (place - last) * (place - last);
    longest = std::max(longest, place - last);
    last = place;
  }
  if (last <= 0 || end - last < 1.2 * longest) return 0;  // It has paused as long before.
  const double occasions = std::min(static_cast<double>(rows.size()), 2 * last * last / squares);
  return occasions * std::log(end / last);
}

}  // namespace

std::optional<Edge> beginning_of(const Timeline& timeline, const Timeline::Stream& stream,
                                 double since) {
  if (stream.severity != Severity::kError || stream.rows.empty()) return std::nullopt;
  const double time = timeline.seconds[stream.rows.front()];
  if (is_too_early(timeline, time, since)) return std::nullopt;
  const auto age_of = [&](Id row) {
    return std::max(timeline.length - timeline.seconds[row], timeline.slot_length());
  };
  return Edge{time, surprise_of_pause(std::views::reverse(stream.rows), timeline.length, age_of)};
}

std::optional<Edge> end_of(const Timeline& timeline, const Timeline::Stream& stream, double since) {
  constexpr double kSurpriseMin = 6;  // Hundreds of messages are tried.
  const Rows& rows = stream.rows;
  if (stream.severity != Severity::kNormal || rows.size() < kFrequentRowsMin) return std::nullopt;
  const double time = timeline.seconds[rows.back()];
  const double by_time =
      surprise_of_pause(rows, timeline.length, [&](Id row) { return timeline.seconds[row]; });
  if (is_too_early(timeline, time, since) || by_time < kSurpriseMin) return std::nullopt;
  // In a lull fewer are expected, so the events of its service and of all serve as clocks too.
  const Rows& own = timeline.sources[stream.source].rows;
  const double by_source = surprise_of_pause(rows, size_of(own), [&](Id row) {
    return static_cast<double>(std::ranges::upper_bound(own, row) - own.begin());
  });
  const double by_all = surprise_of_pause(rows, static_cast<double>(timeline.events.size()),
                                          [](Id row) { return row + 1.0; });
  const double surprise = std::min(by_time, std::max(by_source, by_all));
  if (surprise < kSurpriseMin) return std::nullopt;
  return Edge{time + 1e-3, surprise, 3 * by_source >= surprise};
}

}  // namespace lynxdb::query::leads
