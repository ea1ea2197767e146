#include "services/notify/message.h"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>

#include "platform/base/percent_encoding.h"
#include "services/notify/normalize.h"
#include "services/notify/text.h"

namespace lynxdb::notify {
namespace {

constexpr std::size_t kNameBytesMax = 256;
constexpr std::size_t kLabelBytesMax = 1024;
constexpr std::size_t kTextBytesMax = 4096;
constexpr std::size_t kSamplesMax = 10;
constexpr std::size_t kLinkBytesMax = 8192;

// A hash of the original keeps two texts apart that were cut or repaired to the same.
std::string distinct(const std::string& text, std::size_t bytes_max) {
  if (clipped(text, bytes_max) == text) return text;
  const std::string suffix = " #" + stable_hash(text);
  return clipped(text, bytes_max - suffix.size()) + suffix;
}

std::string normalized_link(std::string_view link) {
  if (!link.starts_with("http://") && !link.starts_with("https://")) return "";
  std::string result;
  for (const char c : link) {
    const bool is_safe =
        c > ' ' && c <= '~' && std::string_view("<>|\"\\^`{}").find(c) == link.npos;
    result += is_safe ? std::string(1, c) : base::percent_encode({&c, 1});
  }
  return result.size() <= kLinkBytesMax ? result : "";
}

void normalize_text(Alert& alert) {
  Labels labels;
  for (const auto& [name, value] : alert.labels)
    labels[distinct(name, kNameBytesMax)] = distinct(value, kLabelBytesMax);
  alert.labels = std::move(labels);
  Labels annotations;
  for (const auto& [name, value] : alert.annotations)
    annotations[distinct(name, kNameBytesMax)] = clipped(value, kTextBytesMax);
  alert.annotations = std::move(annotations);
  alert.samples.resize(std::min(alert.samples.size(), kSamplesMax));
  for (std::string& line : alert.samples) line = clipped(line, kTextBytesMax);
  alert.link = normalized_link(alert.link);
}

void fill_defaults(const Message& message, Alert& alert) {
  alert.labels.try_emplace("alertname", message.rule);
  // A past period must not merge with the alert that is firing now.
  if (message.kind == Kind::kLate) alert.labels.try_emplace("late", "true");
  if (message.kind != Kind::kFiring) alert.is_resolved = message.kind == Kind::kResolved;
  if (alert.value && !std::isfinite(*alert.value)) alert.value.reset();
  if (alert.starts_ns == 0) alert.starts_ns = message.created_ns;
  if (alert.is_resolved && alert.ends_ns == 0) alert.ends_ns = message.created_ns;
  if (alert.ends_ns != 0) alert.ends_ns = std::max(alert.ends_ns, alert.starts_ns);
  if (alert.link.empty()) alert.link = message.link;
}

// An alert keeps its `alertname` if its rule is renamed, so that its end closes the same incident.
// Rules that share that label differ by a number, as in "Errors (2)".
std::string first_rule_name(const Message& message, const Alert& alert) {
  const std::string first(value_of(alert.labels, "alertname"));
  const std::string& rule = message.rule;
  const bool is_numbered =
      rule.starts_with(absl::StrCat(first, " (")) && rule.ends_with(')') &&
      rule.find_first_not_of("0123456789", first.size() + 2) == rule.size() - 1;
  return first.empty() || is_numbered ? rule : first;
}

}  // namespace

std::string_view to_string(Kind kind) {
  constexpr std::array<std::string_view, 7> kNames = {"firing", "resolved", "event", "late",
                                                      "broken", "test",     "report"};
  return kNames.at(static_cast<std::size_t>(kind));
}

Message normalized(Message message, std::int64_t now_ns) {
  if (message.created_ns == 0) message.created_ns = now_ns;
  const auto is_visible = [](char c) { return c > ' ' && c <= '~'; };
  if (message.id.size() > kNameBytesMax || !std::ranges::all_of(message.id, is_visible))
    message.id = stable_hash(message.id);
  message.rule = distinct(message.rule, kNameBytesMax);
  message.group = distinct(message.group, kNameBytesMax);
  message.link = normalized_link(message.link);
  for (Alert& alert : message.alerts) {
    normalize_text(alert);
    fill_defaults(message, alert);
  }
  std::ranges::stable_partition(message.alerts, std::not_fn(&Alert::is_resolved));
  // A lone alert's search is narrower than its rule's.
  if (message.alerts.size() == 1) message.link = message.alerts.front().link;
  return message;
}

std::size_t size_bytes(const Message& message) {
  constexpr std::size_t kNodeBytes = 96;
  std::size_t bytes = sizeof(Message) + message.link.size();
  if (const auto& report = message.report)
    bytes += report->table.size() + report->csv.size() + report->json.size();
  for (const Alert& alert : message.alerts) {
    bytes += sizeof(Alert) + alert.link.size();
    for (const Labels* labels : {&alert.labels, &alert.annotations})
      for (const auto& [name, value] : *labels) bytes += kNodeBytes + name.size() + value.size();
    for (const std::string& line : alert.samples) bytes += sizeof(std::string) + line.size();
  }
  return bytes;
}

std::string identity(const Message& message, const Alert& alert) {
  if (const auto kept = alert.labels.find("_fingerprint"); kept != alert.labels.end())
    return kept->second;
  // 0xff never occurs in UTF-8.
  std::string key = absl::StrCat(message.group, "\xff", first_rule_name(message, alert));
  for (const auto& [name, value] : alert.labels) absl::StrAppend(&key, "\xff", name, "\xff", value);
  return stable_hash(key);
}

std::string_view value_of(const Labels& labels, const std::string& name) {
  const auto found = labels.find(name);
  return found == labels.end() ? std::string_view() : found->second;
}

}  // namespace lynxdb::notify
