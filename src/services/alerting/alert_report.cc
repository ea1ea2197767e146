#include "services/alerting/alert_report.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "platform/base/units.h"
#include "services/alerts/evidence.h"
#include "services/alerts/recording.h"
#include "services/alerts/test_report.h"
#include "services/auth/access.h"
#include "services/auth/audience.h"
#include "services/auth/tenant.h"

namespace lynxdb::alerting {
namespace {

constexpr std::size_t kAlertProblemsMax = 20;

struct AlertTotals {
  std::size_t rules = 0;
  std::size_t failing_rules = 0;
  std::size_t paused_rules = 0;
  std::size_t firing = 0;
  std::size_t pending = 0;
  std::size_t queued = 0;
  std::int64_t lag_ns = 0;
};

// How long its next tick has been due. Other nodes only see the evaluator's checkpoints.
std::int64_t rule_lag_ns(const EvaluatorStatus& status, const RuleSlot& slot) {
  if (!slot.state || slot.is_deleted || slot.is_paused) return 0;
  const std::int64_t due_ns = slot.state->tick_ns + slot.rule->interval_ns + slot.rule->offset_ns +
                              (status.is_active ? 0 : slot.checkpoint_ns());
  return std::max<std::int64_t>(status.now_ns - due_ns, 0);
}

AlertTotals alert_totals(const EvaluatorStatus& status) {
  AlertTotals totals;
  for (const auto& [key, slot] : status.table.slots()) {
    if (!slot->is_deleted) ++totals.rules;
    if (!slot->is_deleted && slot->is_paused) ++totals.paused_rules;
    if (!slot->state) continue;
    if (slot->state->failures > 0) ++totals.failing_rules;
    for (const alerts::Alert& alert : slot->state->alerts)
      ++(alert.fired_ns == 0 ? totals.pending : totals.firing);
    totals.queued += slot->state->outbox.size();
    // An outage of Prometheus delays no alert.
    if (slot->rule->is_recording()) continue;
    totals.lag_ns = std::max(totals.lag_ns, rule_lag_ns(status, *slot));
  }
  return totals;
}

std::string rule_error(const EvaluatorStatus& status, const RuleSlot& slot) {
  if (!slot.commit_error.empty())
    return "its state cannot be stored: " + slot.commit_error + "; lower its `limit`";
  if (is_stalled(status, slot))
    return fmt::format(
        "its evaluation is {} overdue",
        base::duration_text(rule_lag_ns(status, slot) / alerts::kSecondNs * alerts::kSecondNs));
  return slot.state ? slot.state->error : "";
}

std::string delivery_error(const EvaluatorStatus& status, const RuleSlot& slot) {
  for (const std::string& receiver : slot.rule->notify)
    if (const auto found = status.dispatcher.resolve(slot.audience, receiver);
        !found && (status.needs_receivers || found.error().code != ErrorCode::kNotFound))
      return found.error().message + "; " + found.error().suggestion;
  if (!slot.state) return {};
  if (has_recent_drop(*slot.state, status.now_ns))
    return fmt::format(
        "samples were dropped recently (ticks lost so far: {}); `lynxdb alerts history` says why",
        slot.state->dropped_ticks);
  for (const auto& [receiver, error] : slot.state->delivery_errors)
    return fmt::format("receiver '{}' did not accept a message: {}", receiver, error);
  for (const alerts::Notice& notice : slot.state->outbox)
    if (status.now_ns - notice.created_ns > alerts::kMinuteNs)
      return fmt::format("a message has waited over a minute for receiver '{}'", notice.receiver);
  return {};
}

// One for each tenant that has backlogged rules.
void add_waiting_rules(const EvaluatorStatus& status, const auth::Visibility& visibility,
                       std::vector<std::string>& problems) {
  std::map<std::string, std::size_t> waiting;
  for (const auto& [key, slot] : status.table.slots())
    if (slot->is_backlogged(status.now_ns) && visibility.sees(slot->audience))
      ++waiting[auth::tenant_of({.rule_audience = slot->audience})];
  for (const auto& [tenant, rules] : waiting)
    problems.push_back(fmt::format(
        "{}{} reached the limit rule_threads, which delays {} of them: make the slow ones cheaper",
        tenant.empty() ? "unrestricted rules" : "the rules of team ", tenant, rules));
}

void add_paused_groups(const EvaluatorStatus& status, const auth::Visibility& visibility,
                       std::vector<std::string>& problems) {
  std::set<RuleTable::Key> seen;
  for (const auto& [key, slot] : status.table.slots()) {
    if (slot->is_deleted || !slot->is_paused || !visibility.sees(slot->audience) ||
        !seen.emplace(slot->rule->group, slot->audience).second)
      continue;
    const std::string_view team = auth::team_of(slot->audience);
    const std::string why = slot->is_by_person
                                ? "'" + slot->author + "' was signed out or has lost rights"
                                : "the key '" + slot->author + "' was revoked";
    problems.push_back(
        fmt::format("rule group {0} is paused because {1}: resume it with "
                    "lynxdb definitions adopt alerts {0}{2}{3}",
                    slot->rule->group, why, team.empty() ? "" : " --team ", team));
  }
}

void write_rule_definition(event::JsonWriter& out, const RuleSlot& slot) {
  const alerts::Rule& rule = *slot.rule;
  out.member("group", rule.group).member("name", rule.name);
  if (!slot.audience.empty()) out.member("audience", slot.audience);
  auth::write_owner(out, slot.audience, {.author = slot.author});
  out.member("from_apply", slot.from_apply);
  if (rule.is_recording())
    out.member("type", "record").member("write_to", rule.write_to);
  else
    out.member("type", rule.is_event_rule() ? "event" : "window");
  out.member("expr", rule.query.text).member("interval", base::duration_text(rule.interval_ns));
  if (rule.query.logql != nullptr) out.member("dialect", "logql");
  out.member("position", rule.position);
  if (rule.is_event_rule())
    out.name("window").null();
  else
    out.member("window", base::duration_text(rule.window_ns));
  out.member("for", base::duration_text(rule.for_ns));
  out.member("keep_firing_for", base::duration_text(rule.keep_firing_ns));
  out.member("repeat", base::duration_text(rule.repeat_ns));
  out.name("by").strings(rule.query.keys);
  out.name("notify").strings(rule.notify);
  for (const auto& [name, templates] :
       {std::pair("labels", &rule.labels), std::pair("annotations", &rule.annotations)}) {
    out.name(name).begin_object();
    for (const auto& [key, text] : *templates) out.member(key, text.text);
    out.end_object();
  }
}

void write_evidence_search(event::JsonWriter& out, const alerts::EvidenceSearch& search) {
  if (search.text.empty()) return;
  out.name("search").begin_object().member("query", search.text);
  if (search.dialect == spl2::Dialect::kLogql) out.member("dialect", "logql");
  alerts::write_time(out, "from", search.from_ns);
  alerts::write_time(out, "to", search.to_ns);
  out.end_object();
}

void write_active_alerts(event::JsonWriter& out, const EvaluatorStatus& status,
                         const RuleSlot& slot, const alerts::State& state) {
  const std::vector<alerts::Silence> silences = status.table.silences_of(slot, status.now_ns);
  out.name("alerts").begin_array();
  for (const alerts::Alert& alert : state.alerts) {
    alerts::write_labels(out.begin_object().name("labels"), alert.labels);
    alerts::write_labels(out.name("annotations"), alert.annotations);
    out.member("value", alert.value).member("state", alert.fired_ns == 0 ? "pending" : "firing");
    alerts::write_time(out, "since", alert.fired_ns == 0 ? alert.active_ns : alert.fired_ns);
    out.member("silenced", std::ranges::any_of(silences, [&](const alerts::Silence& silence) {
                 return silence.matches(alert.labels);
               }));
    alerts::write_time(out, "active_since", alert.active_ns);
    write_evidence_search(out, search_behind(slot.rule->query, alert));
    out.end_object();
  }
  out.end_array();
}

// Even whether it fires would tell of events that the viewer's roles hide.
void write_rule_state(event::JsonWriter& out, const EvaluatorStatus& status, const RuleSlot& slot,
                      bool is_hidden) {
  const alerts::State none;
  const alerts::State& state = slot.state && !is_hidden ? *slot.state : none;
  const std::string error = is_hidden ? "" : rule_error(status, slot);
  std::string_view word = state.alerts.empty() ? "ok" : "pending";
  if (std::ranges::any_of(state.alerts, [](const auto& alert) { return alert.fired_ns != 0; }))
    word = "firing";
  if (!error.empty()) word = "error";
  if (is_hidden) word = "hidden";
  out.member("state", slot.is_paused ? "paused" : word);
  if (!error.empty()) out.member("error", error);
  if (const std::string text = is_hidden ? "" : delivery_error(status, slot); !text.empty())
    out.member("delivery_error", text);
  alerts::write_time(out, "last_evaluation", state.was_evaluated ? state.tick_ns : 0);
  alerts::write_time(out, "last_fired", state.last_fired_ns);
  out.member("late_events", state.late_events).member("queued_messages", state.outbox.size());
  if (slot.rule->is_recording()) {
    out.member("queued_ticks",
               &state == &none ? 0 : queued_ticks(*slot.rule, state, status.now_ns));
    out.member("dropped_ticks", state.dropped_ticks);
  }
  write_active_alerts(out, status, slot, state);
}

}  // namespace

bool is_stalled(const EvaluatorStatus& status, const RuleSlot& slot) {
  return slot.state && slot.state->failures == 0 &&
         rule_lag_ns(status, slot) > std::max(slot.rule->interval_ns, alerts::kMinuteNs);
}

std::vector<std::string> alert_problems(const EvaluatorStatus& status, const std::string& viewer) {
  const auth::Visibility visibility = auth::Visibility::decode(viewer);
  std::vector<std::string> problems;
  if (!status.problem.empty()) problems.push_back(status.problem);
  add_waiting_rules(status, visibility, problems);
  add_paused_groups(status, visibility, problems);
  for (const auto& [group, why] : status.table.unreadable_groups())
    if (visibility.sees(group.second))
      problems.push_back(fmt::format("rule group {} does not run: {}", group.first, why));
  for (const auto& [key, slot] : status.table.slots()) {
    if (slot->is_deleted || !visibility.sees(slot->audience) ||
        !visibility.sees_results(slot->state_reads()))
      continue;
    if (const std::string error = rule_error(status, *slot); !error.empty())
      problems.push_back(fmt::format("rule {} is failing: {}", key.first, error));
    if (const std::string error = delivery_error(status, *slot); !error.empty())
      problems.push_back(fmt::format("rule {}: {}", key.first, error));
  }
  if (const std::size_t count = problems.size(); count > kAlertProblemsMax) {
    problems.resize(kAlertProblemsMax);
    problems.push_back(fmt::format("{} more problems with rules", count - kAlertProblemsMax));
  }
  return problems;
}

std::string rules_json(const EvaluatorStatus& status, const std::string& viewer) {
  const auth::Visibility visibility = auth::Visibility::decode(viewer);
  std::string text;
  event::JsonWriter out(text);
  out.begin_array();
  for (const auto& [key, slot] : status.table.slots()) {
    if (slot->is_deleted || !visibility.sees(slot->audience)) continue;
    write_rule_definition(out.begin_object(), *slot);
    write_rule_state(out, status, *slot, !visibility.sees_results(slot->state_reads()));
    out.end_object();
  }
  out.end_array();
  return text;
}

void write_alert_status(const EvaluatorStatus& status, event::JsonWriter& out) {
  const AlertTotals totals = alert_totals(status);
  out.name("alerts").begin_object().member("rules", totals.rules).member("firing", totals.firing);
  out.member("pending", totals.pending).member("queued_messages", totals.queued);
  if (totals.paused_rules > 0) out.member("paused", totals.paused_rules);
  out.member("evaluator", status.evaluator);
  out.name("problems").strings(alert_problems(status, ""));
  out.end_object();
}

void write_alert_metrics(const EvaluatorStatus& status, metrics::MetricsText& out) {
  using Seconds = std::chrono::duration<double>;
  const AlertTotals totals = alert_totals(status);
  const EvaluatorCounters& counters = status.counters;
  out.gauge("alert_evaluator", "1 if this node evaluates the alert rules.",
            status.is_active ? 1 : 0);
  out.gauge("alert_rules", "Alert rules.", totals.rules);
  out.gauge("alert_rules_failing", "Rules whose last evaluation failed.", totals.failing_rules);
  out.gauge("alert_rules_paused", "Rules whose author has lost access.", totals.paused_rules);
  out.family("alerts", "gauge", "Alerts, by state.");
  out.sample(totals.pending, {{"state", "pending"}}).sample(totals.firing, {{"state", "firing"}});
  out.gauge("alert_outbox_messages", "Messages that await delivery.", totals.queued);
  out.gauge("alert_lag_seconds", "How long the most overdue evaluation has waited.",
            Seconds(std::chrono::nanoseconds(totals.lag_ns)).count());
  out.counter("alert_evaluations_total", "Successful rule evaluations.", counters.evaluations);
  out.counter("alert_skipped_samples_total",
              "Rows that recording rules could not write, and ticks that skipped unparsable lines.",
              counters.skipped_samples);
  out.counter("alert_evaluation_seconds_total", "Time spent in successful evaluations.",
              Seconds(counters.evaluation_time).count());
  out.counter("alert_evaluation_failures_total", "Failed rule evaluations.", counters.failures);
  out.counter("alert_missed_ticks_total", "Ticks that were not evaluated on time.",
              counters.missed_ticks);
  out.counter("alert_replays_total", "Replays for late events or missed ticks.", counters.replays);
  out.counter("alert_commits_total", "Metadata commands for alert states.", counters.commits);
}

}  // namespace lynxdb::alerting
