#include "query/engine/operators/field_contrast.h"

#include <algorithm>
#include <cmath>

namespace lynxdb::query {
namespace {

constexpr double kBaselineEventsMin = 5;
constexpr std::size_t kLeadsPerField = 4;
constexpr std::size_t kFallsPerField = 2;

// Direct standardisation: the weight of one of the other events in each stratum.
struct Baseline {
  std::map<std::int64_t, double> weights;
  SideCounts size;  // `others` is the effective sample size.
};

Baseline baseline_of(const FieldCounts& counts, const StratumCounts& all) {
  StratumCounts sizes = counts.with_field;
  // If only one side has the field, having it is the difference.
  const SideCounts with_field = total_of(sizes);
  if (with_field.others < kBaselineEventsMin || with_field.selected == 0) {
    for (auto& [stratum, size] : sizes)
      if (const auto found = all.find(stratum); found != all.end()) size = found->second;
    if (const SideCounts total = total_of(sizes); total.others < kBaselineEventsMin) sizes = all;
  }
  Baseline baseline{.weights = {}, .size = total_of(sizes)};
  if (baseline.size.selected == 0 || baseline.size.others == 0) return {};
  // Strata that the others lack are compared with all of them.
  double unmatched = 0;
  for (const auto& [stratum, size] : sizes)
    if (size.others < kBaselineEventsMin) unmatched += size.selected;
  double squares = 0;
  for (const auto& [stratum, size] : sizes) {
    const double own = size.others < kBaselineEventsMin ? 0 : size.selected / size.others;
    const double weight = (own + unmatched / baseline.size.others) / baseline.size.selected;
    baseline.weights[stratum] = weight;
    squares += weight * weight * size.others;
  }
  baseline.size.others = 1 / squares;
  return baseline;
}

// The G statistic of two proportions, which also holds for small counts.
double evidence_of(const Contrast& contrast, const SideCounts& size) {
  const double pooled = (contrast.selected * size.selected + contrast.others * size.others) /
                        (size.selected + size.others);
  const auto term = [](double seen, double expected) {
    return seen > 0 && expected > 0 ? seen * std::log(seen / expected) : 0;
  };
  const auto side = [&](double share, double events) {
    return 2 * events * (term(share, pooled) + term(1 - share, 1 - pooled));
  };
  return side(contrast.selected, size.selected) + side(contrast.others, size.others);
}

bool is_large(const Contrast& contrast) {
  const double high = std::max(contrast.selected, contrast.others);
  const double low = std::min(contrast.selected, contrast.others);
  // A small share matters if it multiplied, but single numbers of a measure come and go.
  const bool is_multiple = contrast.value.type() == event::Type::kString && high >= 5 * low;
  // Shares add up, so whatever grows makes all other values a little rarer.
  const double factor_min = contrast.selected > contrast.others ? 1.1 : 1.3;
  return high - low >= (is_multiple ? 0.002 : 0.01) && high >= factor_min * low;
}

}  // namespace

bool ranks_before(const Contrast& a, const Contrast& b) {
  if (a.score != b.score) return a.score > b.score;
  return a.field != b.field ? a.field < b.field : event::sort_compare(a.value, b.value) < 0;
}

SideCounts total_of(const StratumCounts& strata) {
  SideCounts total;
  for (const auto& [stratum, counts] : strata) total += counts;
  return total;
}

std::vector<Contrast> contrasts_of(const FieldCounts& counts, const StratumCounts& all,
                                   bool is_of_time) {
  const Baseline baseline = baseline_of(counts, all);
  if (baseline.weights.empty()) return {};
  // Three standard errors, and more for a field with many values to choose from.
  const double evidence_min = 9 + 2 * std::log(static_cast<double>(counts.values.size()));
  // A field that few of the selected events have explains little.
  const double coverage = baseline.size.selected / total_of(all).selected;
  std::vector<Contrast> found;
  for (const auto& [value, strata] : counts.values) {
    Contrast contrast{.field = counts.field, .value = value, .events = total_of(strata).selected};
    contrast.selected = contrast.events / baseline.size.selected;
    for (const auto& [stratum, sides] : strata)
      if (const auto weight = baseline.weights.find(stratum); weight != baseline.weights.end())
        contrast.others += weight->second * sides.others;
    if (!is_large(contrast) || evidence_of(contrast, baseline.size) < evidence_min) continue;
    // The evidence shows that enough events were expected, however small their share.
    const bool is_gone = is_of_time && contrast.events == 0;
    contrast.is_lead = contrast.selected > contrast.others || is_gone;
    // Jeffreys divergence: from 0 to 5% says more than from 30 to 35%.
    contrast.score = (contrast.selected - contrast.others) * coverage *
                     std::log((contrast.selected + 0.001) / (contrast.others + 0.001)) *
                     (contrast.is_lead ? 1 : 0.02);
    found.push_back(std::move(contrast));
  }
  std::ranges::sort(found, ranks_before);
  std::vector<Contrast> best;
  std::size_t leads = 0;
  std::size_t falls = 0;
  for (Contrast& contrast : found)
    if (contrast.is_lead ? ++leads <= kLeadsPerField : ++falls <= kFallsPerField)
      best.push_back(std::move(contrast));
  return best;
}

}  // namespace lynxdb::query
