#include "query/engine/leads/rate_change.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>
#include <vector>

namespace lynxdb::query::leads {
namespace {

constexpr std::size_t kBaselineSlotsMin = 8;

struct SlotRange {
  std::size_t begin = 0;
  std::size_t end = 0;
};

class SlotCounts {
 public:
  SlotCounts(const Timeline& timeline, RowSpan rows, RowSpan among, std::span<const Period> known) {
    const double width = timeline.slot_length();
    for (std::size_t slot = 0; slot < kSlots; ++slot) {
      const Period own{static_cast<double>(slot) * width, static_cast<double>(slot + 1) * width};
      Rate& sum = sums_[slot + 1] = sums_[slot];
      if (std::ranges::any_of(known, [&](Period each) { return each.overlap(own) > 0; })) continue;
      sum.events += size_of(timeline.within(rows, own));
      sum.exposure += among.empty() ? width : size_of(timeline.within(among, own));
    }
  }

  Rate in(SlotRange range) const { return less(sums_[range.end], sums_[range.begin]); }
  Rate outside(SlotRange range) const { return less(sums_.back(), in(range)); }

 private:
  static Rate less(Rate a, Rate b) { return {a.events - b.events, a.exposure - b.exposure}; }

  std::array<Rate, kSlots + 1> sums_{};
};

// Half an event is added to the lower rate, so that a few events after none are no large factor.
double factor_of(Rate usual, Rate changed, Direction direction) {
  const Rate high = direction == Direction::kUp ? changed : usual;
  const Rate low = direction == Direction::kUp ? usual : changed;
  return high.value() * low.exposure / (low.events + 0.5);
}

std::optional<SlotRange> most_different(const SlotCounts& counts, Direction direction,
                                        std::size_t first) {
  constexpr double kCostOfEnd = 8;  // A lull in the last minutes is not yet a recovery.
  std::optional<SlotRange> best;
  double most = 10;
  // A rise neither begins nor ends with an empty slot.
  std::vector<std::size_t> edges;
  for (std::size_t slot = first; slot < kSlots; ++slot)
    if (direction == Direction::kDown || slot + 1 == kSlots ||
        counts.in({slot, slot + 1}).events > 0)
      edges.push_back(slot);
  for (std::size_t i = 0; i < edges.size(); ++i) {
    for (const std::size_t last : std::span(edges).subspan(i)) {
      const std::size_t begin = edges[i];
      const std::size_t end = last + 1;
      const Rate inside = counts.in({begin, end});
      const Rate outside = counts.outside({begin, end});
      if (factor_of(outside, inside, direction) < 1.3) continue;
      // An upper bound without logarithms rules out most periods.
      const double excess = inside.events - outside.value() * inside.exposure;
      if (2 * excess * excess < most * outside.value() * inside.exposure) continue;
      const double evidence = evidence_of(inside, outside) - (end < kSlots ? kCostOfEnd : 0);
      if (evidence <= most) continue;
      most = evidence;
      best = {begin, end};
    }
  }
  return best;
}

// The best single step lies in the middle of a ramp. This goes back to its foot.
std::size_t foot_of(const SlotCounts& counts, std::size_t begin, Direction direction,
                    std::size_t first, double dispersion) {
  std::size_t foot = begin;
  double most = 16 * dispersion;
  for (std::size_t slot = std::max(first, begin / 2); slot < begin; ++slot) {
    const Rate usual = counts.in({0, slot});
    const Rate early = counts.in({slot, begin});
    const Rate later_half = counts.in({(slot + begin) / 2, begin});
    if (factor_of(usual, early, direction) < 2 || factor_of(usual, later_half, direction) < 2 ||
        evidence_of(usual, early) <= most)
      continue;
    most = evidence_of(usual, early);
    foot = slot;
  }
  return foot == begin ? begin : foot_of(counts, foot, direction, first, dispersion);
}

// Pearson's estimate from the time outside the range. It is high for jobs that log in bursts.
double dispersion_of(const SlotCounts& counts, SlotRange range) {
  constexpr std::size_t kWidth = 3;
  const double usual = counts.outside(range).value();
  double sum = 0;
  double largest = 0;
  double pieces = 0;
  for (std::size_t slot = 0; slot + kWidth <= kSlots; slot += kWidth) {
    const Rate piece = counts.in({slot, slot + kWidth});
    const double expected = usual * piece.exposure;
    if (expected <= 0 || (slot + kWidth >= range.begin && slot <= range.end)) continue;
    const double residual = (piece.events - expected) * (piece.events - expected) / expected;
    sum += residual;
    largest = std::max(largest, residual);
    ++pieces;
  }
  // One earlier burst is not a habit.
  return std::max(1.0, (sum - largest) / std::max(1.0, pieces - 1));
}

// How many events tend to come at once, judged from neighbouring slots. A pause between clumps is
// no surprise, and a short baseline does not show them.
double clump_size_of(const SlotCounts& counts) {
  std::vector<double> sizes;
  for (std::size_t slot = 1; slot < kSlots; ++slot) {
    const double a = counts.in({slot - 1, slot}).events;
    const double b = counts.in({slot, slot + 1}).events;
    if (a + b > 0) sizes.push_back((a - b) * (a - b) / (a + b));
  }
  std::sort(sizes.begin(), sizes.end());
  return sizes.empty() ? 1 : sizes[sizes.size() / 2];
}

// Whether nearly the same has happened twice before.
bool is_habit(const SlotCounts& counts, SlotRange range) {
  const std::size_t width = range.end - range.begin;
  const double usual = counts.outside(range).value();
  const double step = counts.in(range).value() - usual;
  int times = 0;
  for (std::size_t slot = 0; slot + width < range.begin; ++slot) {
    const Rate earlier = counts.in({slot, slot + width});
    if (earlier.exposure <= 0 || (earlier.value() - usual) / step < 0.7) continue;
    ++times;
    slot += width;
  }
  return times >= 2;
}

// The number of similar bursts, before, within and after the range. It is 0 if they began only
// after a calm much longer than their pauses, as in a crash loop.
std::size_t count_runs(const SlotCounts& counts, SlotRange range) {
  constexpr double kRunEvidenceMin = 30;
  const Rate usual = counts.outside(range);
  const double step = counts.in(range).value() - usual.value();
  const auto is_changed = [&](std::size_t slot) {
    const Rate rate = counts.in({slot, slot + 1});
    return rate.exposure > 0 && (rate.value() - usual.value()) / step > 0.5;
  };
  std::vector<std::pair<SlotRange, double>> runs;
  double largest = 0;
  for (SlotRange run; run.begin < kSlots; run.begin = ++run.end) {
    while (run.end < kSlots && is_changed(run.end)) ++run.end;
    const Rate rate = counts.in(run);
    if (evidence_of(rate, usual) < kRunEvidenceMin) continue;
    runs.emplace_back(run, std::abs(rate.events - usual.value() * rate.exposure));
    largest = std::max(largest, runs.back().second);
  }
  std::erase_if(runs, [&](const auto& run) { return run.second < 0.4 * largest; });
  std::size_t pause = 0;
  for (std::size_t i = 1; i < runs.size(); ++i)
    pause = std::max(pause, runs[i].first.begin - runs[i - 1].first.end);
  return !runs.empty() && runs.front().first.begin <= 2 * pause ? runs.size() : 0;
}

// The likeliest event to be the first of a rise, or the last before a fall, near the slot's start.
double moment_of_step(const Timeline& timeline, RowSpan rows, std::size_t slot, Period around,
                      Direction direction) {
  const double width = timeline.slot_length();
  const double rough = static_cast<double>(slot) * width;
  double moment = rough;
  double most = 0;
  const RowSpan all = timeline.within(rows, around);
  for (const Id& row : timeline.within(all, {rough - width, rough + width})) {
    const bool is_rise = direction == Direction::kUp;
    const double time = timeline.seconds[row] + (is_rise ? 0 : 1e-3);
    const double earlier = static_cast<double>(&row - all.data()) + (is_rise ? 0 : 1);
    const Rate before{earlier, time - around.from};
    const Rate after{size_of(all) - earlier, around.to - time};
    if (factor_of(before, after, direction) <= 1 || evidence_of(before, after) <= most) continue;
    most = evidence_of(before, after);
    moment = time;
  }
  return moment;
}

}  // namespace

double evidence_of(Rate a, Rate b) {
  if (a.exposure <= 0 || b.exposure <= 0) return 0;
  const double pooled = (a.events + b.events) / (a.exposure + b.exposure);
  const auto term = [&](Rate rate) {
    return rate.events > 0 ? rate.events * std::log(rate.value() / pooled) : 0;
  };
  return 2 * (term(a) + term(b));
}

std::optional<RateChange> find_rate_change(const Timeline& timeline, RowSpan rows, RowSpan among,
                                           Direction direction, double since,
                                           std::span<const Period> known) {
  if (rows.size() < kFrequentRowsMin || since >= timeline.length) return std::nullopt;
  const double width = timeline.slot_length();
  const SlotCounts counts(timeline, rows, among, known);
  const std::size_t first = std::max(kBaselineSlotsMin, static_cast<std::size_t>(since / width));
  const std::optional<SlotRange> peak = most_different(counts, direction, first);
  if (!peak || is_habit(counts, *peak)) return std::nullopt;
  const std::size_t runs = count_runs(counts, *peak);
  if (runs > 2) return std::nullopt;
  const double early_dispersion = dispersion_of(counts, {peak->begin / 2, kSlots});
  const std::size_t begin = foot_of(counts, peak->begin, direction, first, early_dispersion);
  const SlotRange range{begin, peak->end};
  const SlotRange start{begin, std::min(range.end, begin + 4)};
  const Period so_far{0, static_cast<double>(start.end) * width};
  RateChange change;
  change.period = {moment_of_step(timeline, rows, begin, so_far, direction), timeline.length};
  if (range.end < kSlots) {
    const Direction back = direction == Direction::kUp ? Direction::kDown : Direction::kUp;
    change.period.to = moment_of_step(timeline, rows, range.end, change.period, back);
  }
  const bool may_be_clumps = direction == Direction::kDown || 6 * begin < range.end - begin;
  const double clump_size = may_be_clumps ? clump_size_of(counts) : 1;
  change.has_twin = runs == 2;
  change.evidence = evidence_of(counts.in(*peak), counts.outside(range)) /
                    std::max(clump_size, dispersion_of(counts, range));
  change.factor = factor_of(counts.in({0, begin}), counts.in(*peak), direction);
  change.is_abrupt = factor_of(counts.in({begin - 4, begin}), counts.in(start), direction) >=
                     std::clamp(std::pow(change.factor, 0.6), 1.4, 3.0);
  return change;
}

}  // namespace lynxdb::query::leads
