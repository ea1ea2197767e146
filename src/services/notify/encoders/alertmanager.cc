// Alertmanager's POST /api/v2/alerts.
#include <absl/strings/str_join.h>

#include <algorithm>

#include "platform/base/ascii.h"
#include "services/notify/encoders/encoder.h"
#include "services/notify/text.h"

namespace lynxdb::notify {
namespace {

constexpr std::size_t kAlertsPerRequest = 256;
// Outlasts several missed resends, and a failover.
constexpr std::chrono::nanoseconds kAlertLifetime = std::chrono::minutes(5);

// Names must match [a-zA-Z_][a-zA-Z0-9_]*. One that is valid already is never displaced.
Labels with_prometheus_names(const Labels& labels) {
  Labels result;
  for (const auto& [name, value] : labels) {
    std::string valid = name.empty() || base::is_digit(name.front()) ? "_" + name : name;
    std::ranges::replace_if(valid, [](char c) { return !base::is_alphanumeric(c); }, '_');
    while (valid != name && (labels.contains(valid) || result.contains(valid))) valid += '_';
    result[valid] = value;
  }
  return result;
}

Labels annotations_with_evidence(const Alert& alert) {
  Labels annotations = with_prometheus_names(alert.annotations);
  if (alert.value) annotations.try_emplace("value", value_text(*alert.value));
  if (alert.count != 0) annotations.try_emplace("count", std::to_string(alert.count));
  if (!alert.samples.empty())
    annotations.try_emplace("samples", absl::StrJoin(alert.samples, "\n"));
  return annotations;
}

void write_postable_alert(event::JsonWriter& out, const Alert& alert, const Envelope& envelope) {
  const std::int64_t now_ns = envelope.now_ns;
  Labels labels = with_prometheus_names(alert.labels);
  labels.insert(envelope.receiver.external_labels.begin(), envelope.receiver.external_labels.end());
  std::int64_t ends_ns = alert.is_resolved ? alert.ends_ns : now_ns + kAlertLifetime.count();
  if (alert.expires_ns != 0) ends_ns = std::max(alert.expires_ns, now_ns);
  out.begin_object();
  write_labels(out, "labels", labels);
  write_labels(out, "annotations", annotations_with_evidence(alert));
  // An event may be dated in the future, and an alert that ends before it starts is refused.
  out.member("startsAt", time_text(std::min(alert.starts_ns, now_ns)));
  out.member("endsAt", time_text(ends_ns));
  if (!alert.link.empty()) out.member("generatorURL", alert.link);
  out.end_object();
}

}  // namespace

Bodies encode_alertmanager(const Envelope& envelope) {
  const std::vector<Alert>& alerts = envelope.message.alerts;
  Bodies bodies;
  for (std::size_t first = 0; first < alerts.size(); first += kAlertsPerRequest) {
    event::JsonWriter out(bodies.emplace_back());
    out.begin_array();
    for (std::size_t i = first; i < std::min(first + kAlertsPerRequest, alerts.size()); ++i)
      write_postable_alert(out, alerts[i], envelope);
    out.end_array();
  }
  return bodies;
}

}  // namespace lynxdb::notify
