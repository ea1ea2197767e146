#include "services/alerts/test_report.h"

#include <algorithm>
#include <vector>

#include "platform/base/units.h"
#include "services/alerts/test_hints.h"

namespace lynxdb::alerts {
namespace {

void write_messages(event::JsonWriter& out, const Replay& replay, std::size_t listed_max) {
  const std::size_t count = replay.messages.size();
  out.member("message_count", count).name("messages").begin_array();
  for (std::size_t at = count - std::min(count, listed_max); at < count; ++at) {
    write_time(out.begin_object(), "time", replay.messages[at].tick_ns);
    out.name("alerts").begin_array();
    for (const Alert& alert : replay.messages[at].alerts) {
      out.begin_object().member("status", alert.ended_ns == 0 ? "firing" : "resolved");
      write_labels(out.name("labels"), alert.labels);
      out.member("value", alert.value).member("summary", alert.annotations.at("summary"));
      out.end_object();
    }
    out.end_array().end_object();
  }
  out.end_array();
}

void write_periods(event::JsonWriter& out, const Rule& rule, const Replay& replay,
                   std::size_t listed_max) {
  std::vector<const Alert*> periods;
  periods.reserve(replay.periods.size());
  for (const Alert& period : replay.periods) periods.push_back(&period);
  if (rule.is_event_rule())
    for (const Replay::Message& message : replay.messages)
      for (const Alert& alert : message.alerts) periods.push_back(&alert);
  out.name("periods").begin_array();
  for (const Alert* period : std::span(periods).last(std::min(periods.size(), listed_max))) {
    write_labels(out.begin_object().name("labels"), period->labels);
    write_time(out, "from", rule.is_event_rule() ? period->notified_ns : period->fired_ns);
    write_time(out, "to", rule.is_event_rule() ? period->notified_ns : period->ended_ns);
    out.member("value", period->value).end_object();
  }
  out.end_array();
}

}  // namespace

Result<std::string> test_rules(const Runner& runner, std::span<const Rule> rules, TimeRange times,
                               bool is_complete, const TestLimits& limits) {
  using Steady = std::chrono::steady_clock;
  const Steady::time_point end = Steady::now() + limits.time;
  event::JsonObject out;
  out.name("rules").begin_array();
  std::int64_t rules_left = std::ssize(rules);
  for (const Rule& rule : rules) {
    if (limits.is_cancelled()) return Error{ErrorCode::kCancelled, "the test was cancelled"};
    const Steady::time_point deadline = Steady::now() + (end - Steady::now()) / rules_left--;
    TimeRange range{times.first_ns + 1, times.last_ns};
    if (is_complete)
      range = {range.first_ns - std::max<std::int64_t>(rule.window_shift_ns, 0),
               rule.tick_after(range.last_ns - rule.window_shift_ns)};
    if (is_complete && rule.is_event_rule()) range.last_ns += rule.tick_after(rule.repeat_ns);
    Result<Replay> result = replay(
        runner, rule, range, [&] { return Steady::now() > deadline || limits.is_cancelled(); });
    if (!result) return std::move(result.error()).in("rule " + state_name(rule));
    out.begin_object().member("group", rule.group).member("name", rule.name);
    out.member("type", rule.is_event_rule() ? "event" : "window");
    out.member("interval", base::duration_text(rule.interval_ns));
    write_time(out, "from", result->is_truncated ? result->ticks.first_ns : times.first_ns);
    write_time(out, "to", range.last_ns);
    out.member("truncated", result->is_truncated);
    write_periods(out, rule, *result, limits.listed_max);
    write_messages(out, *result, limits.listed_max);
    out.name("hints")
        .strings(test_hints(runner, rule, *result, deadline - Steady::now()))
        .end_object();
  }
  out.end_array();
  return out.finish();
}

void write_labels(event::JsonWriter& out, const Labels& labels) {
  out.begin_object();
  for (const auto& [label, value] : labels) out.member(label, value);
  out.end_object();
}

void write_time(event::JsonWriter& out, std::string_view name, std::int64_t ns) {
  out.member(name, ns == 0 ? event::ValueView() : event::ValueView::timestamp(ns));
}

}  // namespace lynxdb::alerts
