#include "server/http/client_address.h"

#include <algorithm>
#include <ranges>
#include <vector>

#include "platform/base/text.h"
#include "platform/config/values.h"

namespace lynxdb::server {
namespace {

// Some proxies add the port: "10.0.0.7:50123", "[fd00::7]:50123".
std::string without_port(const std::string& text) {
  if (base::parse_ip_address(text)) return text;
  const auto address = config::parse_address(text, 0);
  return address ? address->host : text;
}

}  // namespace

std::string client_address(const std::string& peer, const Headers& headers,
                           std::span<const base::IpNetwork> trusted_proxies) {
  const auto is_trusted = [&](const base::IpAddress& address) {
    return std::ranges::any_of(
        trusted_proxies, [&](const base::IpNetwork& network) { return network.admits(address); });
  };
  std::string client = peer;
  std::optional<base::IpAddress> address = base::parse_ip_address(peer);
  if (!address || !is_trusted(*address)) return client;
  std::vector<std::string> forwarded;
  for (const auto& [name, value] : headers.all())
    if (base::equal_ignoring_case(name, "X-Forwarded-For"))
      std::ranges::move(config::split_list(value), std::back_inserter(forwarded));
  for (const std::string& text : forwarded | std::views::reverse) {
    const std::string next = without_port(text);
    address = base::parse_ip_address(next);
    if (!address) break;
    client = next;
    if (!is_trusted(*address)) break;
  }
  return client;
}

}  // namespace lynxdb::server
