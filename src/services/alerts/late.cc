#include "services/alerts/late.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "data/event/value.h"
#include "services/alerts/outbox.h"

namespace lynxdb::alerts {
namespace {

constexpr std::size_t kReportedPeriodsMax = 4 * kAlertsPerRuleMax;

std::int64_t neighbourhood_ns(const Rule& rule) {
  return rule.tick_after(rule.for_ns + rule.keep_firing_ns);
}

TimeRange ticks_of(const Alert& alert) {
  return {alert.active_ns, alert.ended_ns == 0 ? alert.seen_ns : alert.ended_ns - 1};
}

bool was_reported(const State& state, const Alert& period) {
  const TimeRange ticks = ticks_of(period);
  const std::uint64_t hash = hash_of(period.keys);
  return std::ranges::any_of(state.reported,
                             [&](const ReportedPeriod& reported) {
                               return reported.keys_hash == hash && reported.ticks.overlaps(ticks);
                             }) ||
         std::ranges::any_of(state.alerts, [&](const Alert& alert) {
           return alert.fired_ns != 0 && alert.keys == period.keys &&
                  alert.active_ns <= ticks.last_ns;
         });
}

// The part of a period that the live evaluation has not seen. A replay also looks at the time
// before a rule was saved, which must not cut short the `for` of an alert that has been pending
// since.
TimeRange unseen_ticks(const State& state, const Alert& period) {
  TimeRange ticks = ticks_of(period);
  for (const Alert& alert : state.alerts)
    if (alert.fired_ns == 0 && alert.keys == period.keys)
      ticks.last_ns = std::min(ticks.last_ns, alert.active_ns - 1);
  return ticks;
}

std::string time_text(std::int64_t ns) { return event::text(event::ValueView::timestamp(ns)); }

// Drops the stale ticks before `oldest_ns` and records them as a gap.
void forget_before(const Step& step, std::int64_t oldest_ns, std::vector<TimeRange>& ranges) {
  merge_ranges(step.rule.interval_ns, ranges);
  if (ranges.empty() || ranges.front().first_ns >= oldest_ns) return;
  note_gap(step, {ranges.front().first_ns,
                  std::min(ranges.back().last_ns, oldest_ns - step.rule.interval_ns)});
  std::erase_if(ranges, [&](const TimeRange& range) { return range.last_ns < oldest_ns; });
  if (!ranges.empty()) ranges.front().first_ns = std::max(ranges.front().first_ns, oldest_ns);
}

}  // namespace

void merge_ranges(std::int64_t gap_ns, std::vector<TimeRange>& ranges) {
  std::ranges::sort(ranges);
  std::vector<TimeRange> merged;
  for (const TimeRange& range : ranges) {
    if (merged.empty() || range.first_ns - merged.back().last_ns > gap_ns)
      merged.push_back(range);
    else
      merged.back().last_ns = std::max(merged.back().last_ns, range.last_ns);
  }
  ranges = std::move(merged);
}

std::vector<TimeRange> ticks_of_events(const Rule& rule, const std::vector<TimeRange>& times,
                                       TimeRange within) {
  std::vector<TimeRange> ticks;
  for (const TimeRange& range : times) {
    const TimeRange affected{
        rule.tick_after(std::max(range.first_ns - rule.window_shift_ns, within.first_ns - 1)),
        rule.tick_at_or_before(
            std::min(range.last_ns - rule.window_shift_ns + rule.window_ns, within.last_ns))};
    if (affected.first_ns <= affected.last_ns) ticks.push_back(affected);
  }
  merge_ranges(rule.interval_ns, ticks);
  return ticks;
}

void note_missed_ticks(const Step& step, std::int64_t tick_ns) {
  const Rule& rule = step.rule;
  State& state = step.state;
  // A new rule cannot have fired yet, but a replay would count the time before it towards `for`.
  const std::int64_t pending_ns = state.was_evaluated ? 0 : rule.for_ns;
  const std::int64_t first_ns = rule.tick_after(rule.tick_after(state.tick_ns) + pending_ns - 1);
  std::vector<TimeRange> missed = {{first_ns, tick_ns - rule.interval_ns}};
  if (missed.front().first_ns <= missed.front().last_ns) {
    forget_before(step, rule.tick_after(tick_ns - rule.late_ns - 1), missed);
    state.stale_ticks.insert(state.stale_ticks.end(), missed.begin(), missed.end());
    merge_ranges(rule.interval_ns, state.stale_ticks);
  }
  const std::int64_t kept_ns = rule.late_ns + neighbourhood_ns(rule) + kHourNs;
  std::erase_if(state.reported, [&](const ReportedPeriod& period) {
    return period.ticks.last_ns < tick_ns - kept_ns;
  });
}

void note_late_events(const Step& step, std::int64_t tick_ns, const std::vector<TimeRange>& times) {
  State& state = step.state;
  for (const TimeRange& ticks :
       ticks_of_events(step.rule, times, {tick_ns - step.rule.late_ns, state.tick_ns}))
    state.stale_ticks.push_back(ticks);
  merge_ranges(step.rule.interval_ns, state.stale_ticks);
}

void remember_period(const Alert& alert, State& state) {
  if (state.reported.size() == kReportedPeriodsMax) state.reported.erase(state.reported.begin());
  state.reported.push_back({hash_of(alert.keys), ticks_of(alert)});
}

std::vector<TimeRange> begin_replay(const Step& step) {
  const Rule& rule = step.rule;
  State& state = step.state;
  state.replaying.append_range(std::exchange(state.stale_ticks, {}));
  // Replays may have failed for a long time, and `reported` reaches back only this far.
  forget_before(step, rule.tick_after(state.tick_ns - rule.late_ns - kHourNs), state.replaying);
  std::vector<TimeRange> wanted;
  wanted.reserve(state.replaying.size());
  for (const TimeRange& ticks : state.replaying)
    wanted.push_back({ticks.first_ns - neighbourhood_ns(rule),
                      std::min(ticks.last_ns + neighbourhood_ns(rule), state.tick_ns)});
  merge_ranges(rule.interval_ns, wanted);
  return wanted;
}

void finish_replay(const Step& step, std::vector<Alert> periods) {
  State& state = step.state;
  const std::vector<TimeRange> stale = std::exchange(state.replaying, {});
  std::vector<Alert> message;
  for (Alert& period : periods) {
    const TimeRange unseen = unseen_ticks(state, period);
    const auto touches = [&](const TimeRange& ticks) { return ticks.overlaps(unseen); };
    if (unseen.first_ns > unseen.last_ns || std::ranges::none_of(stale, touches)) continue;
    // Remembered either way: a period that grows tick by tick stays one period.
    const bool is_known = was_reported(state, period);
    remember_period(period, state);
    if (is_known) continue;
    if (period.ended_ns == 0) period.ended_ns = period.seen_ns + step.rule.interval_ns;
    period.from_ns = step.rule.window_from(period.active_ns);
    const bool is_silenced = step.is_silenced(period.labels);
    step.history.push_back({.event = is_silenced ? "silenced" : "late",
                            .labels = period.labels,
                            .value = period.value,
                            .detail = fmt::format("fired from {} to {}", time_text(period.fired_ns),
                                                  time_text(period.ended_ns))});
    state.last_fired_ns = std::max(state.last_fired_ns, period.fired_ns);
    if (!is_silenced && message.size() < kAlertsPerRuleMax) message.push_back(std::move(period));
  }
  enqueue(Notice::Kind::kLate, message, step.now_ns, state);
}

void note_gap(const Step& step, TimeRange ticks) {
  step.history.push_back(
      {.event = "gap",
       .detail = fmt::format("not evaluated from {} to {}", time_text(ticks.first_ns),
                             time_text(ticks.last_ns))});
}

}  // namespace lynxdb::alerts
