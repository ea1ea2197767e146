#include "services/notify/encoders/encoder.h"

#include <array>
#include <utility>

#include "services/notify/remote_write.h"

namespace lynxdb::notify {

using config::ReceiverType;

namespace {

constexpr std::string_view kAlertsPath = "/api/v2/alerts";

// Only a test gets here, and it writes no sample.
Bodies encode_no_samples(const Envelope& /*envelope*/) {
  return {encode_remote_write({}, {}, 0).body};
}

struct Encoding {
  Bodies (*encode)(const Envelope&);
  bool takes_reports;
  std::chrono::milliseconds spacing{};
};

// In the order of ReceiverType.
constexpr auto kEncodings = std::to_array<Encoding>({
    {encode_webhook, true},
    {encode_alertmanager, false},
    {encode_email, true},
    {encode_slack, true, std::chrono::seconds(1)},
    {encode_teams, true, std::chrono::milliseconds(500)},
    {encode_pagerduty, false, std::chrono::milliseconds(500)},
    {encode_discord, true, std::chrono::milliseconds(500)},
    {encode_telegram, true, std::chrono::seconds(1)},
    {encode_no_samples, false},
});

}  // namespace

Bodies encode(const Envelope& envelope) {
  return kEncodings.at(std::to_underlying(envelope.receiver.type)).encode(envelope);
}

bool takes_reports(ReceiverType type) {
  return kEncodings.at(std::to_underlying(type)).takes_reports;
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
  return kEncodings.at(std::to_underlying(type)).spacing;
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
