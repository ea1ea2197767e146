// When the rate of some events left its usual level, and how sure that is.
#pragma once

#include <optional>

#include "query/engine/leads/timeline.h"

namespace lynxdb::query::leads {

// Events per second, or per event that could have been one of them.
struct Rate {
  double events = 0;
  double exposure = 0;

  double value() const { return exposure > 0 ? events / exposure : 0; }
};

// The G statistic of two Poisson rates: about the square of their distance in standard errors.
double evidence_of(Rate a, Rate b);

enum class Direction : std::uint8_t { kUp, kDown };

struct RateChange {
  Period period;
  double evidence = 0;  // As above, divided by how much more than chance the rate usually varies.
  double factor = 0;    // The higher of the rates before and in the period, over the lower.
  bool is_abrupt = false;  // Unlike the course of a day.
  bool has_twin = false;   // One more such burst came before or after it.
};

// The period from `since` on that differs most from the rest, if any does noticeably. The rate is
// the share that `rows` have of `among`, or per second if that is empty. Needs a timeline with a
// length. `known` periods are left out. Takes time linear in the rows and quadratic in kSlots.
std::optional<RateChange> find_rate_change(const Timeline& timeline, RowSpan rows, RowSpan among,
                                           Direction direction, double since = 0,
                                           std::span<const Period> known = {});

}  // namespace lynxdb::query::leads
