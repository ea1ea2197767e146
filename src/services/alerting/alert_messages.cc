#include "services/alerting/alert_messages.h"

#include <fmt/format.h>

#include <algorithm>

#include "data/event/value.h"
#include "platform/base/hash.h"
#include "platform/base/percent_encoding.h"
#include "services/alerts/evidence.h"
#include "services/alerts/logql_rule.h"
#include "services/alerts/recording.h"
#include "services/auth/audience.h"
#include "services/notify/normalize.h"

namespace lynxdb::alerting {
namespace {

using NoticeKind = alerts::Notice::Kind;

std::string search_link(const std::string& base_url, const alerts::EvidenceSearch& search) {
  if (base_url.empty() || search.text.empty() || search.to_ns == 0) return {};
  return fmt::format("{}/#q={}&from={}&to={}{}", base_url, base::percent_encode(search.text),
                     event::text(event::ValueView::timestamp(search.from_ns)),
                     event::text(event::ValueView::timestamp(search.to_ns)),
                     search.dialect == spl2::Dialect::kLogql ? "&dialect=logql" : "");
}

notify::Alert notified_alert(const RuleSlot& slot, NoticeKind kind, const alerts::Alert& alert,
                             const std::string& base_url) {
  notify::Alert made{.labels = alert.labels,
                     .annotations = alert.annotations,
                     .is_resolved = alert.ended_ns != 0 && kind != NoticeKind::kLate,
                     .starts_ns = alert.fired_ns,
                     .ends_ns = alert.ended_ns,
                     .link = search_link(base_url, search_behind(slot.rule->query, alert)),
                     .tenant = alerts::loki_tenant_of(*slot.rule)};
  if (kind == NoticeKind::kEvent) {
    made.count = alert.count;
    made.starts_ns = alert.from_ns;
    made.ends_ns = alert.to_ns - 1;
    made.is_resolved = false;
  } else if (const auto number = event::parse_number(alert.value); number && !number->is_null()) {
    made.value = number->type() == event::Type::kInt ? static_cast<double>(number->as_int())
                                                     : number->as_float();
  }
  return made;
}

notify::Kind message_kind(const alerts::Notice& notice) {
  if (notice.kind == NoticeKind::kEvent) return notify::Kind::kEvent;
  if (notice.kind == NoticeKind::kLate) return notify::Kind::kLate;
  if (std::ranges::all_of(notice.alerts, [](const auto& alert) { return alert.ended_ns != 0; }))
    return notify::Kind::kResolved;
  return notice.kind == NoticeKind::kBroken ? notify::Kind::kBroken : notify::Kind::kFiring;
}

}  // namespace

// Bindings are too long for a label, and not for everyone who sees the alert.
std::string owner_name(const std::string& audience) {
  const std::string_view team = auth::team_of(audience);
  return team.empty() ? fmt::format("{:08x}", base::crc32c(audience)) : std::string(team);
}

notify::Message message_of(const RuleSlot& slot, const alerts::Notice& notice,
                           const std::string& base_url) {
  const alerts::Rule& rule = *slot.rule;
  notify::Message message{.id = notice.id,
                          .rule = rule.name,
                          .group = rule.group,
                          .kind = message_kind(notice),
                          .created_ns = notice.created_ns};
  if (!slot.audience.empty()) {
    const std::string owner = owner_name(slot.audience);
    message.group += "@" + owner;
    message.owner_labels = {{alerts::kTeamLabel, owner}, {"lynxdb_group", rule.group}};
  }
  // Or an Alertmanager would take the alerts of two tenants for one.
  if (rule.query.logql != nullptr && rule.query.logql->tenant)
    message.owner_labels[alerts::kTenantLabel] = *rule.query.logql->tenant;
  std::int64_t from_ns = INT64_MAX;
  std::int64_t to_ns = 0;
  for (const alerts::Alert& alert : notice.alerts) {
    message.alerts.push_back(notified_alert(slot, notice.kind, alert, base_url));
    from_ns = std::min(from_ns, alert.from_ns);
    to_ns = std::max(to_ns, alert.to_ns);
  }
  const auto dialect = rule.query.logql == nullptr ? spl2::Dialect::kLynx : spl2::Dialect::kLogql;
  message.link = search_link(base_url, {rule.query.text, dialect, from_ns, to_ns});
  return message;
}

std::string fingerprint_of(const RuleSlot& slot, const alerts::Alert& alert) {
  const notify::Message message = notify::normalized(message_of(slot, {.alerts = {alert}}, ""), 0);
  return notify::identity(message, message.alerts.front());
}

notify::Message firing_set_of(const RuleSlot& slot, const std::string& base_url) {
  alerts::Notice firing;
  if (slot.state && !slot.is_deleted && !slot.is_paused) {
    for (const alerts::Alert& alert : slot.state->alerts)
      if (!slot.state->is_event_rule && alert.notified_ns != 0) firing.alerts.push_back(alert);
    if (slot.state->broken_ns != 0) firing.alerts.push_back(broken_alert(*slot.rule, *slot.state));
  }
  notify::Message message = message_of(slot, firing, base_url);
  for (std::size_t at = 0; at < firing.alerts.size(); ++at)
    if (const auto found = slot.samples.find(firing.alerts[at].keys); found != slot.samples.end())
      message.alerts[at].samples = found->second;
  return message;
}

}  // namespace lynxdb::alerting
