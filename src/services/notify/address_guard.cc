#include "services/notify/address_guard.h"

#include <algorithm>
#include <array>
#include <string_view>

namespace lynxdb::notify {

bool may_connect(const config::AddressGuard& guard, base::IpAddress address) {
  // The last three are Azure's platform address, and the tunnels Teredo and 6to4.
  constexpr auto kInternal = std::to_array<std::string_view>(
      {"0.0.0.0/8", "10.0.0.0/8", "100.64.0.0/10", "127.0.0.0/8", "169.254.0.0/16", "172.16.0.0/12",
       "192.0.0.0/24", "192.168.0.0/16", "198.18.0.0/15", "224.0.0.0/3", "168.63.129.16",
       "2001::/32", "2002::/16"});
  const auto has_address = [&](std::string_view text) {
    const std::optional<base::IpNetwork> network = base::parse_ip_network(text);
    return network && network->contains(address);
  };
  // Mapped and NAT64 addresses lead to the IPv4 address in their last bits.
  if (address.is_mapped_ipv4() || has_address("64:ff9b::/96"))
    address = {address.number << 96U, 32};
  return std::ranges::any_of(guard.networks, has_address) ||
         ((address.bits == 32 || has_address("2000::/3")) &&
          std::ranges::none_of(kInternal, has_address));
}

}  // namespace lynxdb::notify
