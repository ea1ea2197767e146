#include "query/engine/leads/outliers.h"

#include <algorithm>
#include <cmath>
#include <map>

#include "query/expression/nodes/values.h"

namespace lynxdb::query::leads {
namespace {

std::optional<double> number_at(const Timeline& timeline, const Timeline::Field& field,
                                std::size_t place) {
  return real_of(timeline.terms[field.terms[place]].value);
}

double quantile_of(std::span<const double> values, double share) {
  if (values.empty()) return 0;
  std::vector<double> copy(values.begin(), values.end());
  const auto at =
      copy.begin() + static_cast<std::ptrdiff_t>(share * static_cast<double>(copy.size()));
  std::nth_element(copy.begin(), at, copy.end());
  return *at;
}

// `usual` is in the order of time.
double upper_bound_of(std::span<const double> usual) {
  const std::size_t third = usual.size() / 3;
  const bool keeps_growing =
      quantile_of(usual.first(third), 0.9) < quantile_of(usual.last(third), 0.1);
  if (usual.size() < kFrequentRowsMin || keeps_growing) return HUGE_VAL;
  const double median = quantile_of(usual, 0.5);
  const double high = quantile_of(usual, 0.98);
  return std::max(high + 0.1 * (high - median), median + 0.4 * std::abs(median));
}

}  // namespace

Outliers outliers_of(const Timeline& timeline, const Timeline::Field& measure, double baseline_end,
                     Direction direction) {
  const double sign = direction == Direction::kUp ? 1 : -1;
  std::map<Id, std::vector<double>> by_stream;
  std::vector<double> all;
  const std::size_t early = timeline.within(measure.rows, {0, baseline_end}).size();
  for (std::size_t i = 0; i < early; ++i) {
    if (const auto number = number_at(timeline, measure, i)) {
      all.push_back(sign * *number);
      by_stream[timeline.events[measure.rows[i]].stream].push_back(all.back());
    }
  }
  constexpr std::size_t kOwnBoundRowsMin = 30;
  const double common_bound = upper_bound_of(all);
  std::map<Id, double> bounds;
  for (const auto& [stream, usual] : by_stream)
    if (usual.size() >= kOwnBoundRowsMin) bounds[stream] = upper_bound_of(usual);
  Outliers outliers;
  for (std::size_t i = 0; i < measure.rows.size(); ++i) {
    const auto number = number_at(timeline, measure, i);
    if (!number) continue;
    const auto own = bounds.find(timeline.events[measure.rows[i]].stream);
    outliers.among.push_back(measure.rows[i]);
    if (sign * *number > (own == bounds.end() ? common_bound : own->second))
      outliers.rows.push_back(measure.rows[i]);
  }
  return outliers;
}

double median_of(const Timeline& timeline, const Timeline::Field& measure, RowSpan rows) {
  std::vector<double> values;
  std::size_t place = 0;
  for (const Id row : rows) {
    while (place < measure.rows.size() && measure.rows[place] < row) ++place;
    if (place == measure.rows.size() || measure.rows[place] != row) continue;
    if (const auto number = number_at(timeline, measure, place)) values.push_back(*number);
  }
  return quantile_of(values, 0.5);
}

}  // namespace lynxdb::query::leads
