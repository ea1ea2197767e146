#include "data/patterns/onset.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <numeric>
#include <vector>

namespace lynxdb::patterns {
namespace {

struct RatePiece {
  std::size_t begin = 0;
  double buckets = 0;
  double rate = 0;
};

// Optimal partitioning into pieces of constant Poisson rate, with a penalty for each piece.
std::vector<RatePiece> pieces_of(std::span<const double> counts) {
  const double penalty = 2 * std::log(static_cast<double>(counts.size()) + 1);
  std::vector<double> sums(counts.size() + 1);
  std::partial_sum(counts.begin(), counts.end(), sums.begin() + 1);
  std::vector<double> best(sums.size(), -std::numeric_limits<double>::infinity());
  std::vector<std::size_t> starts(sums.size());
  best[0] = 0;
  for (std::size_t end = 1; end < sums.size(); ++end) {
    for (std::size_t begin = 0; begin < end; ++begin) {
      const double events = sums[end] - sums[begin];
      const double fit =
          events > 0 ? events * std::log(events / static_cast<double>(end - begin)) : 0;
      if (best[begin] + fit - penalty <= best[end]) continue;
      best[end] = best[begin] + fit - penalty;
      starts[end] = begin;
    }
  }
  std::vector<RatePiece> pieces;
  for (std::size_t end = counts.size(); end > 0; end = starts[end]) {
    const auto buckets = static_cast<double>(end - starts[end]);
    pieces.push_back({.begin = starts[end],
                      .buckets = buckets,
                      .rate = (sums[end] - sums[starts[end]]) / buckets});
  }
  std::ranges::reverse(pieces);
  return pieces;
}

// Over time, so that an earlier burst does not count as usual.
double median_rate(std::span<const RatePiece> before) {
  std::vector<RatePiece> pieces(before.begin(), before.end());
  double left = (static_cast<double>(pieces.back().begin) + pieces.back().buckets) / 2;
  std::ranges::sort(pieces, {}, &RatePiece::rate);
  for (const RatePiece& piece : pieces) {
    left -= piece.buckets;
    if (left <= 0) return piece.rate;
  }
  return 0;
}

}  // namespace

std::optional<std::size_t> find_onset(std::span<const double> counts, std::size_t first) {
  const std::vector<RatePiece> pieces = pieces_of(counts);
  std::optional<std::size_t> onset;
  double most = 0;
  for (std::size_t i = 1; i < pieces.size(); ++i) {
    if (pieces[i].begin < first || pieces[i].rate <= pieces[i - 1].rate) continue;
    const double usual = median_rate(std::span(pieces).first(i));
    if (pieces[i].rate < 2 * usual) continue;
    double extra = 0;
    std::size_t end = i;
    // It ends where the rate falls most of the way back.
    for (; end < pieces.size() && pieces[end].rate - usual > (pieces[i].rate - usual) / 10; ++end)
      extra += (pieces[end].rate - usual) * pieces[end].buckets;
    // A faint rise does not get the credit for a steep one that follows it.
    extra = std::min(
        extra, 10 * (pieces[i].rate - usual) *
                   static_cast<double>((end < pieces.size() ? pieces[end].begin : counts.size()) -
                                       pieces[i].begin));
    if (end == pieces.size()) extra *= 2;
    if (extra <= most) continue;
    most = extra;
    onset = pieces[i].begin;
  }
  return onset;
}

}  // namespace lynxdb::patterns
