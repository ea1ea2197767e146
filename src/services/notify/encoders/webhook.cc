// The body of Alertmanager's webhooks (version 4), so that their consumers work unchanged.
#include <algorithm>

#include "services/notify/encoders/encoder.h"
#include "services/notify/normalize.h"
#include "services/notify/text.h"

namespace lynxdb::notify {
namespace {

Labels common_to_all(const std::vector<Alert>& alerts, Labels Alert::* which) {
  Labels common = alerts.empty() ? Labels() : alerts.front().*which;
  for (const Alert& alert : alerts)
    std::erase_if(common, [&](const auto& pair) {
      return value_of(alert.*which, pair.first) != pair.second;
    });
  return common;
}

void write_webhook_alert(event::JsonWriter& out, const Message& message, const Alert& alert) {
  out.begin_object().member("status", alert.is_resolved ? "resolved" : "firing");
  write_labels(out, "labels", alert.labels);
  write_labels(out, "annotations", alert.annotations);
  out.member("startsAt", time_text(alert.starts_ns));
  out.member("endsAt", alert.ends_ns == 0 ? "0001-01-01T00:00:00Z" : time_text(alert.ends_ns));
  out.member("generatorURL", alert.link).member("fingerprint", identity(message, alert));
  write_evidence(out, alert);
  out.end_object();
}

}  // namespace

Bodies encode_webhook(const Envelope& envelope) {
  const Message& message = envelope.message;
  event::JsonObject out;
  out.member("version", "4").member("id", message.id);
  out.member("kind", to_string(message.kind)).member("rule", message.rule);
  const bool is_resolved = std::ranges::all_of(message.alerts, &Alert::is_resolved);
  out.member("status", message.report ? "report" : is_resolved ? "resolved" : "firing");
  if (const auto& report = message.report) {
    out.name("report").begin_object().member("time", report->time).member("link", message.link);
    out.member("summary", report->summary).name("notes").strings(report->notes);
    out.member("table", report->table).name("result").raw(report->json).end_object();
  }
  out.member("receiver", envelope.receiver.name).member("externalURL", envelope.external_url);
  out.member("groupKey", message.group + "/" + message.rule).member("truncatedAlerts", 0);
  write_labels(out, "groupLabels", {{"alertname", message.rule}});
  write_labels(out, "commonLabels", common_to_all(message.alerts, &Alert::labels));
  write_labels(out, "commonAnnotations", common_to_all(message.alerts, &Alert::annotations));
  out.name("alerts").begin_array();
  for (const Alert& alert : message.alerts) write_webhook_alert(out, message, alert);
  out.end_array();
  return {out.finish()};
}

}  // namespace lynxdb::notify
