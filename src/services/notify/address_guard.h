// Which addresses a receiver that was defined through the API may connect to.
#pragma once

#include "platform/base/ip_address.h"
#include "platform/config/alerts_config.h"

namespace lynxdb::notify {

// True for a public address, and for one in the guard's networks.
bool may_connect(const config::AddressGuard& guard, base::IpAddress address);

}  // namespace lynxdb::notify
