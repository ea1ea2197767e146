#include "data/event/parse/export_names.h"

#include <algorithm>
#include <string>
#include <unordered_map>
#include <utility>

#include "data/event/parse/copied_names.h"
#include "platform/base/text.h"

namespace lynxdb::event {
namespace {

// The rest of `Event.System.NAME` or `System.NAME`; empty for other names.
std::string_view in_windows_system(std::string_view name) {
  for (const std::string_view prefix : {"Event.System.", "System."})
    if (name.starts_with(prefix)) return name.substr(prefix.size());
  return {};
}

constexpr std::pair<std::string_view, TimePart> kTimeSuffixes[] = {
    {"milliseconds", TimePart::kEpochMs},
    {"millis", TimePart::kEpochMs},
    {"msec", TimePart::kEpochMs},
    {"ms", TimePart::kEpochMs},
    {"microseconds", TimePart::kEpochUs},
    {"micros", TimePart::kEpochUs},
    {"usec", TimePart::kEpochUs},
    {"us", TimePart::kEpochUs},
    {"nanoseconds", TimePart::kEpochNs},
    {"nanos", TimePart::kEpochNs},
    {"nano", TimePart::kEpochNs},
    {"nsec", TimePart::kEpochNs},
    {"ns", TimePart::kEpochNs},
    {"seconds", TimePart::kWhole},
    {"secs", TimePart::kWhole},
    {"sec", TimePart::kWhole},
    {"_s", TimePart::kWhole},
    {"epoch", TimePart::kWhole},
    {"unix", TimePart::kWhole},
    {"utc", TimePart::kUtc},
    {"gmt", TimePart::kUtc}};

}  // namespace

ExportSigns export_signs_of(std::string_view name) {
  static const auto kSigns = [] {
    std::unordered_map<std::string_view, ExportSigns> signs;
    const auto add = [&](ExportSign sign, std::initializer_list<std::string_view> names) {
      for (const std::string_view each : names) signs[each] = sign;
    };
    add(kSignStore, {"CloudTrailEvent",
                     "logGroup",
                     "logStream",
                     "logStreamName",
                     "ingestionTime",  // AWS
                     "resultDescription",
                     "properties.log",
                     "TimeGenerated",
                     "TimeGenerated [UTC]",  // Azure
                     "textPayload",          // Google
                     "attributes.timestamp",
                     "content.timestamp",
                     "ddsource",
                     "ddtags",  // Datadog
                     "message.timestamp",
                     "gl2_message_id",
                     "gl2_source_input",  // Graylog
                     "_messagetime",
                     "_messagetimems",     // Sumo Logic
                     "fields.@timestamp",  // Elasticsearch
                     "newrelic.source",
                     "ResourceSchemaUrl",    // OpenTelemetry's table in ClickHouse
                     "display_received_at",  // Papertrail
                     "logmsg",               // Loggly
                     "_msg",
                     "@rawstring",
                     "_line"});  // VictoriaLogs, LogScale, Mezmo
    add(kSignInsights, {"@message"});
    add(kSignHclog, {"@level"});
    add(kSignRaw, {"_raw"});
    add(kSignLine, {"line", "Line"});
    add(kSignSplunk, {"_time", "sourcetype"});
    add(kSignTime, {"timestamp", "tsNs"});
    add(kSignMessage, {"message", "msg", "Message", "event"});
    add(kSignOwn, {"_source", "_index"});
    add(kSignDate, {"date", "Date"});
    add(kSignService, {"service", "Service"});
    add(kSignOrigin, {"_id", "Host"});
    return signs;
  }();
  if (name.starts_with("_source.") || name.starts_with("map._")) return kSignStore;
  const auto found = kSigns.find(name);
  return found == kSigns.end() ? ExportSigns{0} : found->second;
}

bool may_hold_export(std::string_view name) {
  static constexpr std::array<std::string_view, 11> kNames = {
      "attributes", "content",      "message", "fields",     "map",     "jsonPayload",
      "Event",      "Event.System", "System",  "properties", "newrelic"};
  return std::ranges::count(kNames, name) > 0 || name.starts_with("_source.") ||
         name.starts_with("map._") || in_windows_system(name).starts_with("TimeCreated");
}

std::string_view name_in_hit(std::string_view name) {
  for (const std::string_view prefix : kHitPrefixes)
    if (name.starts_with(prefix)) return name.substr(prefix.size());
  return name;
}

TimeName exported_time_name(std::string_view name, TimeName known) {
  constexpr unsigned kFirstRank = kFirstExportedTimeRank;
  constexpr unsigned kLastRank = 255;
  if (known.rank != 0) return name == "UtcTime" ? TimeName{known.rank, TimePart::kUtc} : known;
  if (in_windows_system(name).starts_with("TimeCreated")) return {kFirstRank, TimePart::kUtc};
  if (name == "_messagetime" || name == "_messagetimems") return {kFirstRank};
  const std::string lower = base::lower_case(name);
  const auto trimmed = [](std::string_view text) {
    return text.substr(0, text.find_last_not_of("_- ()[]") + 1);
  };
  const std::string_view whole = trimmed(lower);
  for (const auto& [suffix, part] : kTimeSuffixes) {
    if (!whole.ends_with(suffix)) continue;
    const std::string_view stem = trimmed(whole.substr(0, whole.size() - suffix.size()));
    for (const std::string_view filler : {"", "in", "unix", "epoch"}) {
      if (!stem.ends_with(filler)) continue;
      const unsigned rank = time_name(stem.substr(0, stem.size() - filler.size()), {}).rank;
      if (rank != 0)
        return {
            static_cast<std::uint8_t>(std::min(kFirstRank + rank - kChosenTimeRanks, kLastRank)),
            part};
    }
    if (stem.ends_with("timestamp") || stem == "unix") return {kLastRank, part};
  }
  return {};
}

bool is_exported_level_name(std::string_view name) {
  static constexpr std::string_view kNames[] = {
      "service.serviceName", "Service.ServiceName", "device_vendor",       "credibility",
      "class_uid",           "SeverityName",        "Event.System.Level",  "System.Level",
      "EventLevelName",      "SeverityLevel",       "severityLevel",       "AlertSeverity",
      "LogSeverity",         "jsonPayload.level",   "labels.level",        "labels.detected_level",
      "message.level",       "Severity.Label",      "Severity.Normalized", "severity.description",
      "detail.severity",     "finding.severity",    "rule.level"};
  constexpr std::size_t kShortest = 9;
  return name.size() >= kShortest && std::ranges::count(kNames, name) > 0;
}

bool is_exported_host_name(std::string_view name) {
  return std::ranges::contains(kExportedHostNames, name);
}

}  // namespace lynxdb::event
