// PagerDuty's Events API v2: one event for each alert.
#include "services/notify/digest.h"
#include "services/notify/encoders/encoder.h"
#include "services/notify/normalize.h"
#include "services/notify/text.h"

namespace lynxdb::notify {
namespace {

constexpr std::size_t kPagerDutyEventBytesMax = 500'000;

std::string_view pagerduty_severity(const Message& message, const Alert& alert) {
  const std::string_view severity = value_of(alert.labels, "severity");
  for (const std::string_view known : {"critical", "error", "warning", "info"})
    if (severity == known) return known;
  if (severity == "page") return "critical";
  return message.kind == Kind::kTest ? "info" : "error";
}

void write_pagerduty_payload(event::JsonWriter& out, const Message& message, const Alert& alert,
                             bool has_details) {
  std::string summary = headline_of(message, alert, 1000);
  if (message.kind != Kind::kFiring && message.kind != Kind::kEvent)
    summary = "[" + std::string(to_string(message.kind)) + "] " + summary;
  const std::string_view host = value_of(alert.labels, "host");
  out.name("payload").begin_object().member("summary", summary);
  out.member("source", host.empty() ? "lynxdb" : one_line(host, 255));
  out.member("severity", pagerduty_severity(message, alert));
  out.member("timestamp", time_text(alert.starts_ns)).member("class", message.rule);
  out.name("custom_details").begin_object().member("message_id", message.id);
  if (has_details) {
    write_labels(out, "labels", alert.labels);
    write_labels(out, "annotations", alert.annotations);
    write_evidence(out, alert);
  }
  out.end_object().end_object();
}

std::string pagerduty_event(const Envelope& envelope, const Alert& alert, bool has_details) {
  const Message& message = envelope.message;
  // Each past period and each test is an incident of its own.
  const bool stands_alone = message.kind == Kind::kLate || message.kind == Kind::kTest;
  const std::string key = "lynxdb-" + identity(message, alert) +
                          (stands_alone ? "-" + std::to_string(alert.starts_ns) : "");
  event::JsonObject out;
  out.member("routing_key", envelope.receiver.token).member("dedup_key", key);
  out.member("event_action", alert.is_resolved ? "resolve" : "trigger");
  if (!alert.is_resolved) {
    write_pagerduty_payload(out, message, alert, has_details);
    out.member("client", "LynxDB");
    if (!alert.link.empty()) out.member("client_url", alert.link);
  }
  return out.finish();
}

}  // namespace

Bodies encode_pagerduty(const Envelope& envelope) {
  Bodies bodies;
  for (const Alert& alert : envelope.message.alerts) {
    bodies.push_back(pagerduty_event(envelope, alert, true));
    if (bodies.back().size() > kPagerDutyEventBytesMax)
      bodies.back() = pagerduty_event(envelope, alert, false);
  }
  return bodies;
}

}  // namespace lynxdb::notify
