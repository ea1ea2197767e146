// Whether something went wrong, and when: a rise in errors, warnings, latency or volume, or a
// service, message or machine that fell silent.
#pragma once

#include <string_view>
#include <vector>

#include "query/engine/leads/timeline.h"
#include "query/execution/execution.h"

namespace lynxdb::query::leads {

enum class Signal : std::uint8_t { kErrors, kLatency, kWarnings, kVolume, kSilence };

struct Symptom {
  Signal signal = Signal::kErrors;
  std::string_view source{};  // Empty: all together.
  std::string_view field{};   // The duration, or the field of `value`.
  event::ValueView value{};   // What fell silent or surged, if not a whole source or message.
  Rows rows{};                // The failed, slow or counted events of the whole timeline.
  Period period{};
  double score = 0;
};

// Borrows from its timeline.
struct Incident {
  Period period;
  std::vector<Symptom> symptoms;  // The main one first. Empty if the caller chose the period.
  double lookback = 0;            // How many seconds a cause may lie before the onset.

  Period before() const { return {0, period.from}; }
  bool affects(std::string_view source) const;
};

// Incident::lookback for that period.
double lookback_of(const Timeline& timeline, Period period);

// The distinct incidents that begin at `since` or later: current ones first, then the gravest.
// Without any, it is the time from `since` on if that divides the timeline. Errors: those of the
// cancellation.
Result<std::vector<Incident>> find_incidents(const Timeline& timeline, double since,
                                             const Cancellation& cancellation);

}  // namespace lynxdb::query::leads
