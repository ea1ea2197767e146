// The part of the state machine that deals with the past: ticks that were missed or changed by late
// events, and the firing periods that replaying them reveals.
#pragma once

#include <cstdint>
#include <vector>

#include "services/alerts/evaluate.h"

namespace lynxdb::alerts {

// Sorts the ranges and joins those at most `gap_ns` apart.
void merge_ranges(std::int64_t gap_ns, std::vector<TimeRange>& ranges);

// The ticks whose windows contain events with these timestamps, limited to `within`.
std::vector<TimeRange> ticks_of_events(const Rule& rule, const std::vector<TimeRange>& times,
                                       TimeRange within);

// Call both before `tick_ns` is applied.
void note_missed_ticks(const Step& step, std::int64_t tick_ns);
void note_late_events(const Step& step, std::int64_t tick_ns, const std::vector<TimeRange>& times);

// Keeps a period that ended, so that no replay reports it again.
void remember_period(const Alert& alert, State& state);

// Moves the stale ticks to `state.replaying`, including those of a replay that never ended, and
// returns the ticks to evaluate: those, with enough neighbours for `for` and `keep_firing_for`.
std::vector<TimeRange> begin_replay(const Step& step);

// Reports the periods that touch a stale tick and overlap none reported before, in one message.
// Leaves the current alerts alone.
void finish_replay(const Step& step, std::vector<Alert> periods);

void note_gap(const Step& step, TimeRange ticks);

}  // namespace lynxdb::alerts
