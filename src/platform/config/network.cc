#include "platform/config/network.h"

#include <arpa/inet.h>

#include <algorithm>
#include <charconv>
#include <string>

namespace lynxdb::config {
namespace {

constexpr IpAddress kMapped = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff};
constexpr unsigned kMappedBits = 96;

}  // namespace

std::optional<IpAddress> parse_ip(std::string_view text) {
  const std::string terminated(text);
  IpAddress address = kMapped;
  if (::inet_pton(AF_INET, terminated.c_str(), address.data() + kMappedBits / 8) == 1)
    return address;
  if (::inet_pton(AF_INET6, terminated.c_str(), address.data()) == 1) return address;
  return std::nullopt;
}

bool Network::has(const IpAddress& one) const {
  const unsigned bytes = bits / 8;
  if (!std::equal(address.begin(), address.begin() + bytes, one.begin())) return false;
  if (bits % 8 == 0) return true;
  return (address[bytes] ^ one[bytes]) >> (8 - bits % 8) == 0;
}

std::optional<Network> parse_network(std::string_view text) {
  const std::size_t slash = std::min(text.find('/'), text.size());
  const std::optional<IpAddress> address = parse_ip(text.substr(0, slash));
  if (!address) return std::nullopt;
  Network network{.address = *address};
  if (slash == text.size()) return network;
  const bool is_v4 = text.substr(0, slash).find(':') == std::string_view::npos;
  const std::string_view digits = text.substr(slash + 1);
  const auto [end, error] =
      std::from_chars(digits.data(), digits.data() + digits.size(), network.bits);
  if (error != std::errc() || end != digits.data() + digits.size()) return std::nullopt;
  if (network.bits > (is_v4 ? 32U : 128U)) return std::nullopt;
  if (is_v4) network.bits += kMappedBits;
  return network;
}

}  // namespace lynxdb::config
