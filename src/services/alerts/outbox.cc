#include "services/alerts/outbox.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string_view>

namespace lynxdb::alerts {
namespace {

constexpr std::size_t kAlertsPerNoticeMax = 2 * kAlertsPerRuleMax;

void merge_matches(const Alert& later, Alert& alert) {
  alert.count += later.count;
  alert.value = std::to_string(alert.count);
  alert.from_ns = std::min(alert.from_ns, later.from_ns);
  alert.to_ns = std::max(alert.to_ns, later.to_ns);
  // A summary may quote the count of either part.
  alert.annotations["summary"] =
      fmt::format("{} matching events while messages were delayed", alert.count);
}

// Counts add up. Otherwise the newer state of an alert replaces the older one.
void merge_alert(Alert alert, Notice& notice) {
  auto same = std::ranges::find(notice.alerts, alert.labels, &Alert::labels);
  if (same == notice.alerts.end() && notice.alerts.size() >= kAlertsPerNoticeMax) {
    alert.keys = alert.labels = {{"_overflow", "true"}};
    alert.annotations = {{"summary", "more alerts than one message can hold; see the history"}};
    alert.ended_ns = std::max(alert.ended_ns, alert.seen_ns);
    same = std::ranges::find(notice.alerts, alert.labels, &Alert::labels);
  }
  if (same == notice.alerts.end())
    notice.alerts.push_back(std::move(alert));
  else if (notice.kind == Notice::Kind::kEvent)
    merge_matches(alert, *same);
  else
    *same = std::move(alert);
}

Notice* merge_target(Notice::Kind kind, const std::string& receiver, State& state) {
  Notice* target = nullptr;
  std::size_t waiting = 0;
  for (Notice& notice : state.outbox)
    if (notice.receiver == receiver && !state.deferred.contains(notice.id) && ++waiting > 1 &&
        notice.kind == kind)
      target = &notice;
  return waiting >= kNoticesUntilMerging ? target : nullptr;
}

}  // namespace

void enqueue(Notice::Kind kind, const std::vector<Alert>& alerts, std::int64_t now_ns,
             State& state) {
  if (alerts.empty()) return;
  for (const std::string& receiver : state.receivers) {
    if (Notice* const target = merge_target(kind, receiver, state)) {
      for (const Alert& alert : alerts) merge_alert(alert, *target);
      target->created_ns = now_ns;
      continue;
    }
    state.outbox.push_back({.id = fmt::format("{}-{}", state.id_prefix, ++state.notices_made),
                            .receiver = receiver,
                            .kind = kind,
                            .created_ns = now_ns,
                            .alerts = alerts});
  }
}

void defer(const std::string& id, std::vector<std::string> recipients, State& state) {
  state.deferred[id] = std::move(recipients);
  std::size_t alerts = 0;
  for (auto notice = state.outbox.end(); notice != state.outbox.begin();) {
    if (!state.deferred.contains((--notice)->id)) continue;
    alerts += notice->alerts.size();
    if (alerts <= kAlertsPerNoticeMax) continue;
    state.deferred.erase(notice->id);
    notice = state.outbox.erase(notice);
  }
}

std::vector<const Notice*> sendable(const State& state) {
  std::vector<const Notice*> oldest;
  std::set<std::string_view> receivers;
  for (const Notice& notice : state.outbox)
    if (state.deferred.contains(notice.id) || receivers.insert(notice.receiver).second)
      oldest.push_back(&notice);
  return oldest;
}

}  // namespace lynxdb::alerts
