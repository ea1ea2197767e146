// `allowlist: NAME`: where receivers that are definitions may send. Without one, nowhere.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "platform/config/alerts_config.h"
#include "services/catalog/kind.h"

namespace lynxdb::catalog {

extern const Kind kAllowlistKind;

struct Allowlist {
  std::vector<std::string> teams{};  // None: it is for everyone.
  std::vector<std::string> hosts{};  // Patterns, with or without a port.
  config::AddressGuard guard{};      // For those hosts.
  std::vector<std::string> mail_domains{};
  std::string mail_server{};  // An email receiver of the configuration file.
  std::string problem{};      // Set if it is unreadable, and therefore allows nothing.
};

std::vector<Allowlist> stored_allowlists(const metadata::Records& records);

// Gives a defined receiver its guard, or its mail server from `configured`. Errors: kForbidden,
// which say what to ask an administrator for.
Result<> apply_allowlists(std::vector<Allowlist> lists,
                          std::span<const config::ReceiverConfig> configured,
                          config::ReceiverConfig& receiver);

}  // namespace lynxdb::catalog
