// `receiver: NAME`: a destination of alerts and reports that an audience owns. The record's body
// has placeholders for the secrets, and only its attributes have the whole document.
#pragma once

#include <string>
#include <vector>

#include "platform/config/alerts_config.h"
#include "services/catalog/kind.h"

namespace lynxdb::catalog {

extern const Kind kReceiverKind;

// The receivers of the configuration, then the defined ones, for notify::find_receiver(). One that
// is unreadable or no longer allowed has an `error`.
std::vector<config::ReceiverConfig> all_receivers(const metadata::Records& records,
                                                  const config::AlertsConfig& configured);

// Of changes to receivers and to allowlists.
Result<Effects> preview_receivers(const Proposal& proposal);

// A value, or a list of values joined by commas, as the configuration file has it.
Result<std::string> joined_text(const Node& node);

}  // namespace lynxdb::catalog
