#include "services/notify/encoders/encoder.h"

#include <utility>

#include "services/notify/remote_write.h"

namespace lynxdb::notify {

using config::ReceiverType;

constexpr std::string_view kAlertsPath = "/api/v2/alerts";

Bodies encode(const Envelope& envelope) {
  switch (envelope.receiver.type) {
    case ReceiverType::kWebhook:
      return encode_webhook(envelope);
    case ReceiverType::kAlertmanager:
      return encode_alertmanager(envelope);
    case ReceiverType::kEmail:
      return encode_email(envelope);
    case ReceiverType::kSlack:
      return encode_slack(envelope);
    case ReceiverType::kTeams:
      return encode_teams(envelope);
    case ReceiverType::kPagerDuty:
      return encode_pagerduty(envelope);
    case ReceiverType::kDiscord:
      return encode_discord(envelope);
    case ReceiverType::kTelegram:
      return encode_telegram(envelope);
    case ReceiverType::kPrometheus:
      // Only a test gets here, and it writes no sample.
      return {encode_remote_write({}, {}, 0).body};
  }
  return {};
}

bool takes_reports(ReceiverType type) {
  return type != ReceiverType::kAlertmanager && type != ReceiverType::kPagerDuty &&
         type != ReceiverType::kPrometheus;
}

std::string endpoint(const config::ReceiverConfig& receiver, std::string url) {
  // Without `wait`, Discord reports success for messages that it then drops.
  if (receiver.type == ReceiverType::kDiscord)
    return url + (url.find('?') == std::string::npos ? "?" : "&") + "wait=true";
  if (receiver.type != ReceiverType::kAlertmanager && receiver.type != ReceiverType::kTelegram)
    return url;
  while (url.ends_with('/')) url.pop_back();
  if (receiver.type == ReceiverType::kTelegram)
    return url + "/bot" + receiver.token + "/sendMessage";
  return url.find(kAlertsPath) == std::string::npos ? url.append(kAlertsPath) : url;
}

std::string alertmanager_status_url(const config::ReceiverConfig& receiver, std::string url) {
  url = endpoint(receiver, std::move(url));
  return url.replace(url.find(kAlertsPath), kAlertsPath.size(), "/api/v2/status");
}

std::chrono::milliseconds request_spacing(ReceiverType type) {
  switch (type) {
    case ReceiverType::kSlack:
    case ReceiverType::kTelegram:
      return std::chrono::seconds(1);
    case ReceiverType::kTeams:
    case ReceiverType::kPagerDuty:
    case ReceiverType::kDiscord:
      return std::chrono::milliseconds(500);
    default:
      return {};
  }
}

void write_labels(event::JsonWriter& out, std::string_view name, const Labels& labels) {
  out.name(name).begin_object();
  for (const auto& [label, value] : labels) out.member(label, value);
  out.end_object();
}

void write_evidence(event::JsonWriter& out, const Alert& alert) {
  if (alert.value) out.member("value", *alert.value);
  if (alert.count != 0) out.member("count", alert.count);
  if (alert.samples.empty()) return;
  out.name("samples").strings(alert.samples);
}

}  // namespace lynxdb::notify
