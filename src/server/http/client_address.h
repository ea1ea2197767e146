// Who a request comes from, when load balancers stand between.
#pragma once

#include <span>
#include <string>

#include "platform/base/ip_address.h"
#include "server/http/message.h"

namespace lynxdb::server {

// `peer` is the other end of the connection. If it is a trusted proxy, the client is the last
// address in X-Forwarded-For that is none: each proxy adds whom it was asked by, and what stands
// before that may be the client's invention.
std::string client_address(const std::string& peer, const Headers& headers,
                           std::span<const base::IpNetwork> trusted_proxies);

}  // namespace lynxdb::server
