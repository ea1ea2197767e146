#include "platform/base/ip_address.h"

#include <arpa/inet.h>

#include <algorithm>
#include <cstring>

#include "platform/base/numbers.h"

namespace lynxdb::base {

IpAddress IpAddress::of_bytes(const void* data, std::size_t size) {
  std::array<std::uint64_t, 2> halves{};
  std::memcpy(halves.data(), data, size);
  return {(Number{__builtin_bswap64(halves[0])} << 64U) | __builtin_bswap64(halves[1]),
          static_cast<int>(8 * size)};
}

IpAddress IpNetwork::last() const {
  const IpAddress ones{~IpAddress::Number{0}, 128};
  return {address.number | (ones.masked(address.bits).number ^ ones.masked(prefix_bits).number),
          address.bits};
}

bool IpNetwork::admits(const IpAddress& peer) const {
  return IpNetwork{address.mapped(), prefix_bits + 128 - address.bits}.contains(peer.mapped());
}

bool IpNetwork::admits_all_ipv4() const {
  const IpNetwork all{{0, 32}, 0};
  return admits(all.address) && admits(all.last());
}

std::optional<IpAddress> parse_ipv6(std::string_view text) {
  if (text.find(':') == std::string_view::npos) return std::nullopt;
  std::array<char, INET6_ADDRSTRLEN> terminated{};
  if (text.size() >= terminated.size() || text.find('\0') != std::string_view::npos)
    return std::nullopt;
  std::ranges::copy(text, terminated.begin());
  in6_addr address{};
  if (::inet_pton(AF_INET6, terminated.data(), &address) != 1) return std::nullopt;
  return IpAddress::of_bytes(&address, sizeof address);
}

std::optional<IpNetwork> parse_ip_network(std::string_view text) {
  const std::size_t slash = text.find('/');
  const std::optional<IpAddress> address = parse_ip_address(text.substr(0, slash));
  if (!address) return std::nullopt;
  auto prefix_bits = static_cast<std::uint8_t>(address->bits);
  if (slash != std::string_view::npos &&
      (!read_number(text.substr(slash + 1), prefix_bits) || prefix_bits > address->bits))
    return std::nullopt;
  return IpNetwork{address->masked(prefix_bits), prefix_bits};
}

}  // namespace lynxdb::base
