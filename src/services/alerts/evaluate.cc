#include "services/alerts/evaluate.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "platform/base/hash.h"
#include "services/alerts/late.h"
#include "services/alerts/outbox.h"
#include "services/alerts/rule_labels.h"

namespace lynxdb::alerts {
namespace {

constexpr std::uint64_t kFailuresUntilBroken = 3;

std::string default_summary(const Rule& rule, const Alert& alert) {
  std::string keys;
  for (const auto& [name, value] : alert.keys)
    keys += fmt::format("{}{}={}", keys.empty() ? " for " : ", ", name, value);
  if (rule.is_event_rule())
    return fmt::format("{} matching event{}{}", alert.value, alert.value == "1" ? "" : "s", keys);
  return rule.alertname() + keys + (alert.value.empty() ? "" : ": " + alert.value);
}

void describe(const Rule& rule, const Row& row, Alert& alert) {
  if (alert.labels.empty()) {
    alert.labels = row.keys;
    for (const auto& [name, text] : rule.labels)
      if (std::string value = render(text, row.keys, row.columns, alert.value); !value.empty())
        alert.labels[name] = std::move(value);
    for (const auto& [key, label] : displaced_keys(rule, row.keys))
      if (const auto value = row.keys.find(key); value != row.keys.end())
        alert.labels[label] = value->second;
    alert.labels["alertname"] = rule.alertname();
    // That label is an alert's identity, and a rule must not claim that of another team's alert.
    if (auto claimed = alert.labels.extract("_fingerprint"))
      alert.labels["exported__fingerprint"] = std::move(claimed.mapped());
  }
  if (row.keys.contains("_overflow")) {
    alert.annotations["summary"] = fmt::format("{} more {}{} beyond the rule's limit of {}",
                                               alert.value, rule.is_event_rule() ? "event" : "row",
                                               alert.value == "1" ? "" : "s", rule.limit);
    return;
  }
  annotate(rule, row.columns, alert);
}

// Pairs each row with its alert, which is created if there is room. Existing alerts keep their
// place, so that a storm neither resolves them nor restarts their timers.
std::vector<std::pair<std::size_t, Row>> assign_rows(const Step& step, std::int64_t tick_ns,
                                                     Rows result) {
  std::vector<Alert>& alerts = step.state.alerts;
  std::map<Labels, std::size_t> places;
  for (std::size_t at = 0; at < alerts.size(); ++at) places[alerts[at].keys] = at;
  const Labels overflow_keys = {{"_overflow", "true"}};
  std::size_t used = places.size() - places.count(overflow_keys);
  if (!step.rule.is_event_rule() && step.rule.keep_firing_ns == 0 && !result.error)
    used = static_cast<std::size_t>(std::ranges::count_if(
        result.rows, [&](const Row& row) { return places.contains(row.keys); }));
  std::vector<std::pair<std::size_t, Row>> assigned;
  const auto assign = [&](Row row) {
    const auto [place, is_new] = places.try_emplace(row.keys, alerts.size());
    if (is_new) alerts.push_back({.keys = row.keys, .active_ns = tick_ns});
    assigned.emplace_back(place->second, std::move(row));
  };
  for (Row& row : result.rows) {
    if (places.contains(row.keys) || used++ < step.rule.limit)
      assign(std::move(row));
    else
      add_matches(row, result.overflow);
  }
  if (result.overflow.count == 0) return assigned;
  result.overflow.keys = overflow_keys;
  result.overflow.value = std::to_string(result.overflow.count);
  assign(std::move(result.overflow));
  return assigned;
}

void note(const Step& step, std::string_view event, const Alert& alert) {
  step.history.push_back({.event = event, .labels = alert.labels, .value = alert.value});
}

bool is_repeat_due(const Rule& rule, const Alert& alert, std::int64_t tick_ns) {
  return alert.notified_ns == 0 || tick_ns - alert.notified_ns >= rule.repeat_ns;
}

std::vector<Alert> advance_events(const Step& step, std::int64_t tick_ns, Rows result) {
  for (const auto& [place, row] : assign_rows(step, tick_ns, std::move(result))) {
    Alert& alert = step.state.alerts[place];
    const bool is_first = alert.count == 0;
    alert.from_ns = is_first ? row.times.first_ns : std::min(alert.from_ns, row.times.first_ns);
    alert.to_ns = std::max(is_first ? 0 : alert.to_ns, row.times.last_ns + 1);
    alert.count += row.count;
    alert.value = std::to_string(alert.count);
    alert.fired_ns = alert.active_ns;
    alert.seen_ns = tick_ns;
    describe(step.rule, row, alert);
  }
  std::vector<Alert> message;
  for (Alert& alert : step.state.alerts) {
    if (alert.count == 0 || !is_repeat_due(step.rule, alert, tick_ns)) continue;
    const bool is_silenced = step.is_silenced(alert.labels);
    note(step, is_silenced ? "silenced" : "matched", alert);
    if (!is_silenced) {
      alert.notified_ns = tick_ns;
      message.push_back(alert);
    }
    alert.count = 0;
    step.state.last_fired_ns = tick_ns;
  }
  std::erase_if(step.state.alerts, [&](const Alert& alert) {
    const std::int64_t quiet_ns = tick_ns - std::max(alert.notified_ns, alert.seen_ns);
    return alert.count == 0 && quiet_ns >= std::max(step.rule.repeat_ns, step.rule.interval_ns);
  });
  return message;
}

// Receivers that were told of an alert also hear of its end, even during a silence: otherwise
// their incident would stay open.
void end_alert(const Step& step, std::int64_t tick_ns, Alert& alert, std::vector<Alert>& message) {
  alert.ended_ns = tick_ns;
  step.history.push_back({.event = "resolved",
                          .labels = alert.labels,
                          .detail = alert.fired_ns == 0 ? "before it fired" : ""});
  if (alert.fired_ns != 0) remember_period(alert, step.state);
  if (alert.notified_ns != 0) message.push_back(alert);
}

std::vector<Alert> advance_window(const Step& step, std::int64_t tick_ns, Rows result) {
  const Rule& rule = step.rule;
  const bool is_whole = !result.error;
  for (const auto& [place, row] : assign_rows(step, tick_ns, std::move(result))) {
    Alert& alert = step.state.alerts[place];
    const bool is_new = alert.seen_ns == 0;
    alert.value = row.value;
    alert.from_ns = rule.window_from(tick_ns);
    alert.to_ns = rule.window_to(tick_ns);
    alert.seen_ns = tick_ns;
    alert.absent_ns = 0;
    describe(rule, row, alert);
    if (alert.fired_ns == 0 && tick_ns - alert.active_ns >= rule.for_ns) {
      step.state.last_fired_ns = alert.fired_ns = tick_ns;
      note(step, "firing", alert);
      if (step.is_silenced(alert.labels)) note(step, "silenced", alert);
    } else if (is_new) {
      note(step, "pending", alert);
    }
  }
  std::vector<Alert> message;
  for (Alert& alert : step.state.alerts) {
    if ((is_whole || alert.fired_ns == 0) && alert.seen_ns != tick_ns && alert.absent_ns == 0)
      alert.absent_ns = tick_ns;
    if (alert.absent_ns != 0 &&
        (alert.fired_ns == 0 || tick_ns - alert.absent_ns >= rule.keep_firing_ns)) {
      end_alert(step, tick_ns, alert, message);
    } else if (alert.fired_ns != 0 && is_repeat_due(rule, alert, tick_ns) &&
               !step.is_silenced(alert.labels)) {
      alert.notified_ns = tick_ns;
      message.push_back(alert);
    }
  }
  std::erase_if(step.state.alerts, [](const Alert& alert) { return alert.ended_ns != 0; });
  return message;
}

void end_failures(const Step& step) {
  State& state = step.state;
  if (state.failures == 0) return;
  step.history.push_back({.event = "recovered"});
  if (state.broken_ns != 0) {
    Alert alert = broken_alert(step.rule, state);
    alert.ended_ns = step.now_ns;
    enqueue(Notice::Kind::kBroken, {alert}, step.now_ns, state);
  }
  state.failures = 0;
  state.broken_ns = 0;
  state.error.clear();
}

void adopt_receivers(const Step& step) {
  State& state = step.state;
  if (state.receivers == step.rule.notify) return;
  state.receivers = step.rule.notify;
  state.delivery_errors.clear();
}

void note_failure(const Step& step, const std::string& error, std::uint64_t until_broken) {
  State& state = step.state;
  adopt_receivers(step);
  state.error = shortened(error, 1024);
  if (++state.failures == 1) step.history.push_back({.event = "error", .detail = state.error});
  if (state.failures < until_broken || state.broken_ns != 0) return;
  if (step.is_silenced(broken_alert(step.rule, state).labels)) return;
  state.broken_ns = step.now_ns;
  enqueue(Notice::Kind::kBroken, {broken_alert(step.rule, state)}, step.now_ns, state);
}

}  // namespace

bool Step::is_silenced(const Labels& labels) const {
  return std::ranges::any_of(silences, [&](const Silence& one) { return one.matches(labels); });
}

std::vector<Alert> advance(const Step& step, std::int64_t tick_ns, Rows result) {
  step.state.tick_ns = tick_ns;
  return step.rule.is_event_rule() ? advance_events(step, tick_ns, std::move(result))
                                   : advance_window(step, tick_ns, std::move(result));
}

void apply_tick(const Step& step, std::int64_t tick_ns, Rows result) {
  const bool is_event_rule = step.rule.is_event_rule();
  if (step.state.is_event_rule != is_event_rule) retire(step);
  step.state.is_event_rule = is_event_rule;
  if (result.error)
    apply_omission(step, *result.error);
  else
    end_failures(step);
  adopt_receivers(step);
  if (!is_event_rule) note_missed_ticks(step, tick_ns);
  step.state.was_evaluated = true;
  enqueue(is_event_rule ? Notice::Kind::kEvent : Notice::Kind::kWindow,
          advance(step, tick_ns, std::move(result)), step.now_ns, step.state);
}

void apply_failure(const Step& step, const std::string& error) {
  note_failure(step, error, kFailuresUntilBroken);
}

void apply_omission(const Step& step, const Error& error) {
  note_failure(step, error.one_line(), 1);
}

void retire(const Step& step) {
  State& state = step.state;
  std::vector<Alert> message;
  for (Alert& alert : state.alerts) {
    if (!state.is_event_rule) {
      end_alert(step, step.now_ns, alert, message);
    } else if (alert.count > 0) {
      note(step, "matched", alert);
      message.push_back(alert);
    }
  }
  enqueue(state.is_event_rule ? Notice::Kind::kEvent : Notice::Kind::kWindow, message, step.now_ns,
          state);
  end_failures(step);
  state.alerts.clear();
  state.stale_ticks.clear();
  state.replaying.clear();
}

void annotate(const Rule& rule, const Labels& columns, Alert& alert) {
  alert.annotations = {{"summary", default_summary(rule, alert)}};
  // In Prometheus, `$labels` has only those of the series.
  const Labels& labels = rule.query.logql == nullptr ? alert.labels : alert.keys;
  for (const auto& [name, text] : rule.annotations)
    alert.annotations[name] = render(text, labels, columns, alert.value);
}

Alert broken_alert(const Rule& rule, const State& state) {
  return {.keys = {{"_broken", "true"}},
          .labels = {{"alertname", rule.name}, {"_broken", "true"}},
          .annotations = {{"summary", fmt::format("rule {} cannot be evaluated: {}",
                                                  state_name(rule), state.error)}},
          .active_ns = state.broken_ns,
          .fired_ns = state.broken_ns};
}

std::uint64_t hash_of(const Labels& keys) {
  std::string text;
  for (const auto& [name, value] : keys) text += fmt::format("{}\n{}\n", name, value);
  return (std::uint64_t{base::fnv32a(text)} << 32U) | base::crc32c(text);
}

void add_matches(const Row& more, Row& row) {
  if (row.count == 0) row.times = more.times;
  row.times = {std::min(row.times.first_ns, more.times.first_ns),
               std::max(row.times.last_ns, more.times.last_ns)};
  row.count += more.count;
}

}  // namespace lynxdb::alerts
