// IP addresses and CIDR networks. IPv4 and IPv6 are different families, unless a function says that
// it takes a.b.c.d for ::ffff:a.b.c.d, which is how a dual-stack server sees that client.
#pragma once

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

namespace lynxdb::base {

struct IpAddress {
  __extension__ using Number = unsigned __int128;
  static constexpr int kMappedPrefixBits = 96;

  Number number = 0;  // The first bit of the address is the highest, also for IPv4.
  int bits = 128;     // Or 32.

  // From 4 or 16 bytes in network order.
  static IpAddress of_bytes(const void* data, std::size_t size);
  // In network order. IPv4 uses the first four.
  std::array<char, 16> bytes() const {
    static_assert(std::endian::native == std::endian::little);
    return std::bit_cast<std::array<char, 16>>(
        std::array<std::uint64_t, 2>{__builtin_bswap64(static_cast<std::uint64_t>(number >> 64U)),
                                     __builtin_bswap64(static_cast<std::uint64_t>(number))});
  }

  // Clears all but the first `prefix_bits`, which is at most `bits`.
  IpAddress masked(int prefix_bits) const {
    return {prefix_bits == 0 ? Number{0} : number & (~Number{0} << (128 - prefix_bits)), bits};
  }
  bool is_mapped_ipv4() const { return bits == 128 && number >> 32U == 0xffffU; }
  // ::ffff:a.b.c.d for a.b.c.d, and the other way round. Both leave other addresses as they are.
  IpAddress mapped() const {
    return bits == 32 ? IpAddress{(Number{0xffff} << 32U) | (number >> 96U), 128} : *this;
  }
  IpAddress unmapped() const { return is_mapped_ipv4() ? IpAddress{number << 96U, 32} : *this; }

  friend bool operator==(const IpAddress&, const IpAddress&) = default;
};

struct IpNetwork {
  IpAddress address{};  // The first one.
  int prefix_bits = 128;

  IpAddress last() const;
  // Never an address of the other family.
  bool contains(const IpAddress& other) const {
    return other.bits == address.bits &&
           (prefix_bits == 0 || (other.number ^ address.number) >> (128 - prefix_bits) == 0);
  }
  // For lists of peers. Both sides are mapped, so ::/0 admits everybody.
  bool admits(const IpAddress& peer) const;
  bool admits_all_ipv4() const;
};

// As inet_pton(), which takes several times as long: four numbers without zeros in front.
inline std::optional<std::uint32_t> parse_ipv4(std::string_view text) {
  std::uint32_t address = 0;
  const auto digit_at = [&](std::size_t i) {
    return i < text.size() ? static_cast<unsigned char>(text[i]) - unsigned{'0'} : 10;
  };
  std::size_t at = 0;
  for (int part = 0; part < 4; ++part) {
    if (part > 0 && (at == text.size() || text[at++] != '.')) return std::nullopt;
    unsigned number = digit_at(at++);
    if (number > 9) return std::nullopt;
    while (number != 0 && number <= 255 && digit_at(at) <= 9) number = number * 10 + digit_at(at++);
    if (number > 255) return std::nullopt;
    address = address << 8U | number;
  }
  return at == text.size() ? std::optional(address) : std::nullopt;
}

// Without brackets or a zone.
std::optional<IpAddress> parse_ipv6(std::string_view text);

inline std::optional<IpAddress> parse_ip_address(std::string_view text) {
  if (const std::optional<std::uint32_t> number = parse_ipv4(text))
    return IpAddress{IpAddress::Number{*number} << 96U, 32};
  return parse_ipv6(text);
}

// "10.0.0.0/8", "fd00::/8". An address alone is a network of one. Bits after the prefix are
// ignored.
std::optional<IpNetwork> parse_ip_network(std::string_view text);

}  // namespace lynxdb::base
