// Which receiver a name means to an audience: its own, else one of the whole server that is open
// to it. The receivers of other audiences cannot be named.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "platform/base/result.h"
#include "platform/config/alerts_config.h"

namespace lynxdb::notify {

// ReceiverConfig::name of a definition: "TEAM/NAME", or just the name for unrestricted callers.
std::string qualified_receiver_name(std::string_view audience, const std::string& name);

// Errors: kNotFound, kForbidden (it is restricted to other teams).
Result<const config::ReceiverConfig*> find_receiver(
    std::span<const config::ReceiverConfig> receivers, std::string_view audience,
    const std::string& name);

}  // namespace lynxdb::notify
