// From a normalized message to what one type of receiver accepts. Encoders are pure functions.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "data/event/json_writer.h"
#include "platform/config/alerts_config.h"
#include "services/notify/message.h"

namespace lynxdb::notify {

struct Envelope {
  const config::ReceiverConfig& receiver;
  const Message& message;
  std::string_view external_url;
  std::int64_t now_ns = 0;
};

// One body for each request, in order.
using Bodies = std::vector<std::string>;

Bodies encode(const Envelope& envelope);

bool takes_reports(config::ReceiverType type);

// Where to send them, given one of the receiver's URLs.
std::string endpoint(const config::ReceiverConfig& receiver, std::string url);
// Where an Alertmanager shows its configuration, given one of its URLs.
std::string alertmanager_status_url(const config::ReceiverConfig& receiver, std::string url);

// The pause between requests that keeps within the service's rate limit.
std::chrono::milliseconds request_spacing(config::ReceiverType type);

Bodies encode_alertmanager(const Envelope& envelope);
Bodies encode_discord(const Envelope& envelope);
Bodies encode_email(const Envelope& envelope);
Bodies encode_pagerduty(const Envelope& envelope);
Bodies encode_slack(const Envelope& envelope);
Bodies encode_teams(const Envelope& envelope);
Bodies encode_telegram(const Envelope& envelope);
Bodies encode_webhook(const Envelope& envelope);

void write_labels(event::JsonWriter& out, std::string_view name, const Labels& labels);
// The members `value`, `count` and `samples`, where the alert has them.
void write_evidence(event::JsonWriter& out, const Alert& alert);

}  // namespace lynxdb::notify
