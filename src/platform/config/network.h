// IP addresses, and networks of them.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

namespace lynxdb::config {

// IPv4 addresses are those that IPv6 maps them to (::ffff:10.0.0.7).
using IpAddress = std::array<std::uint8_t, 16>;

// "10.0.0.7", "fd00::7".
std::optional<IpAddress> parse_ip(std::string_view text);

// All addresses that begin with the same bits.
struct Network {
  IpAddress address{};
  unsigned bits = 128;

  bool has(const IpAddress& one) const;
};

// "10.0.0.0/8", "fd00::/8", or one address.
std::optional<Network> parse_network(std::string_view text);

}  // namespace lynxdb::config
