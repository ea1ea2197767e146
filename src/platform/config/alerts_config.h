// Where alerts are delivered. URLs and secrets from here must never be logged or shown.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace lynxdb::config {

enum class ReceiverType : std::uint8_t {
  kWebhook,
  kAlertmanager,
  kEmail,
  kSlack,
  kTeams,
  kPagerDuty,
  kDiscord,
  kTelegram,
  kPrometheus,  // Takes the samples of recording rules, and no alerts.
};

// As written in `type`.
std::string_view to_string(ReceiverType type);

// Limits the connections of a receiver to public addresses and these networks.
struct AddressGuard {
  std::vector<std::string> networks{};
  bool uses_proxy = false;  // That of the environment. Its address is then the one that is checked.

  bool operator==(const AddressGuard&) const = default;
};

// alerts.receivers.NAME, with the contents of its *_file settings, or a receiver's definition.
struct ReceiverConfig {
  std::string name{};
  ReceiverType type{};
  std::vector<std::string> urls{};  // One; an Alertmanager cluster has one for each member.
  std::string token{};              // Bearer token, PagerDuty routing key or Telegram bot token.
  std::string username{};
  std::string password{};
  std::string ca_file{};
  std::string chat_id{};          // Telegram.
  std::string from{};             // Email.
  std::vector<std::string> to{};  // Email.
  bool requires_tls = true;       // Email.
  std::string error{};            // A *_file is unusable: deliveries wait, and `status` says this.
  std::vector<std::string> teams{};              // Whose rules may notify it. None: everyone's.
  std::map<std::string, std::string> headers{};  // Secret. By lower-case name.
  std::map<std::string, std::string> external_labels{};  // Alertmanager.
  std::string body{};  // A webhook's template; empty: the standard body.
  std::string content_type = "application/json";
  std::optional<std::string> audience{};  // That owns the definition. None in the file.
  std::optional<AddressGuard> guard{};

  bool operator==(const ReceiverConfig&) const = default;
};

struct AlertsConfig {
  std::vector<ReceiverConfig> receivers{};  // By name.
  std::string heartbeat_url{};
  std::string external_url{};  // http.external_url, without a final slash.
  std::string receiver_tests = "auto";

  bool operator==(const AlertsConfig&) const = default;
};

}  // namespace lynxdb::config
