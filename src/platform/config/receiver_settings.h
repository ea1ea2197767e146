// The settings of a receiver, from alerts.receivers.NAME.* or from a definition. Errors never quote
// a URL or a secret.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/result.h"
#include "platform/config/alerts_config.h"
#include "platform/config/settings.h"

namespace lynxdb::config {

inline constexpr std::string_view kReceiverPrefix = "alerts.receivers.";

// Whether `key`, which starts with kReceiverPrefix, names a receiver and one of its settings.
Result<> check_receiver_key(std::string_view key);

// Whether `key` without a value must be refused instead of counting as unset. That holds for a
// receiver's `teams`: unset, it opens the receiver to everyone.
bool receiver_key_needs_value(std::string_view key);

// Reads the *_file settings, relative to the configuration file. An unusable file is no error here,
// so that it cannot keep a server from starting: see ReceiverConfig::error.
Result<std::vector<ReceiverConfig>> read_receivers(const Settings& settings);

struct ReceiverSetting {
  std::string text{};    // A list is joined by commas.
  std::size_t line = 0;  // In a definition.
  std::string origin{};  // In the configuration, as Settings::Value's.
};
// By name, such as "url" or "headers.X-Key". Never empty.
using ReceiverValues = std::map<std::string, ReceiverSetting, std::less<>>;

// A definition cannot name files, and its mail has only recipients. Errors have a line.
Result<ReceiverConfig> read_defined_receiver(const std::string& name, const ReceiverValues& values);

// alerts.heartbeat_url and http.external_url.
Result<> check_alert_urls(const AlertsConfig& alerts, const Settings& settings);

}  // namespace lynxdb::config
