#include "query/engine/leads/timeline.h"

#include <algorithm>
#include <cmath>
#include <iterator>

namespace lynxdb::query::leads {

double Period::overlap(Period other) const {
  return std::max(0.0, std::min(to, other.to) - std::max(from, other.from));
}

double Timeline::seconds_at(std::int64_t time_ns) const {
  const std::int64_t first_ns = events.front().time_ns;
  return static_cast<double>(std::max(time_ns, first_ns) - first_ns) / 1e9;
}

std::int64_t Timeline::time_at(double second) const {
  // An event's own time stays exact, so that a search for it finds the event.
  const auto next = std::ranges::lower_bound(seconds, second);
  if (next != seconds.end() && *next == second) return events[next - seconds.begin()].time_ns;
  const std::int64_t first_ns = events.front().time_ns;
  const std::int64_t length_ms = (events.back().time_ns - first_ns) / 1'000'000;
  return first_ns + std::min<std::int64_t>(std::llround(second * 1e3), length_ms) * 1'000'000;
}

std::size_t Timeline::slot_of(Id row) const {
  return std::min(kSlots - 1, static_cast<std::size_t>(seconds[row] / slot_length()));
}

std::span<const Id> Timeline::terms_of(Id row) const {
  return std::span(cells).subspan(events[row].first_cell, events[row].cell_count);
}

RowSpan Timeline::within(RowSpan rows, Period period) const {
  const auto is_before = [&](Id row, double time) { return seconds[row] < time; };
  const auto first = std::lower_bound(rows.begin(), rows.end(), period.from, is_before);
  return {first, std::lower_bound(first, rows.end(), period.to, is_before)};
}

Rows Timeline::errors_in(Rows rows) const {
  std::erase_if(rows, [&](Id row) { return stream_of(row).severity != Severity::kError; });
  return rows;
}

double Timeline::total(RowSpan rows) const {
  double sum = 0;
  for (const Id row : rows) sum += events[row].weight;
  return sum;
}

double Timeline::per_minute(RowSpan rows, Period period) const {
  return period.length() > 0 ? 60 * total(within(rows, period)) / period.length() : 0;
}

MainSource main_source_of(const Timeline& timeline, RowSpan rows, RowSpan usual,
                          double usual_weight) {
  std::vector<double> counts(timeline.sources.size());
  for (const Id row : rows) ++counts[timeline.stream_of(row).source];
  std::vector<double> expected(counts.size());
  for (const Id row : usual) expected[timeline.stream_of(row).source] += usual_weight;
  MainSource main;
  double most = 0;
  for (std::size_t i = 0; i < counts.size(); ++i) {
    counts[i] -= expected[i];
    if (counts[i] <= 0) continue;
    if (counts[i] > 3 * std::sqrt(expected[i])) ++main.of;
    if (counts[i] < most || (counts[i] == most && timeline.sources[i].name > main.name)) continue;
    most = counts[i];
    main.name = timeline.sources[i].name;
  }
  return main;
}

Rows united(RowSpan a, RowSpan b) {
  Rows rows;
  std::set_union(a.begin(), a.end(), b.begin(), b.end(), std::back_inserter(rows));
  return rows;
}

Rows shared(RowSpan a, RowSpan b) {
  Rows rows;
  std::set_intersection(a.begin(), a.end(), b.begin(), b.end(), std::back_inserter(rows));
  return rows;
}

}  // namespace lynxdb::query::leads
