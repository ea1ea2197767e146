// Addresses are read as inet_pton() reads them, and networks hold those that begin with their bits.
#include "platform/base/ip_address.h"

#include <arpa/inet.h>
#include <gtest/gtest.h>

#include <bitset>
#include <string>

namespace lynxdb::base {
namespace {

// As ones and zeros; empty if it is no address.
std::string bits_by_inet_pton(const std::string& text) {
  std::array<unsigned char, 16> bytes{};
  const bool is_ipv6 = text.find(':') != std::string::npos;
  if (::inet_pton(is_ipv6 ? AF_INET6 : AF_INET, text.c_str(), bytes.data()) != 1) return "";
  std::string bits;
  for (const unsigned char byte : bytes) bits += std::bitset<8>(byte).to_string();
  return bits.substr(0, is_ipv6 ? 128 : 32);
}

std::string bits_of_address(const IpAddress& address) {
  std::string bits;
  for (const char byte : address.bytes())
    bits += std::bitset<8>(static_cast<unsigned char>(byte)).to_string();
  return bits.substr(0, address.bits);
}

constexpr const char* kSampleAddresses[] = {
    "0.0.0.0",     "10.0.0.1",        "10.255.0.1",   "11.0.0.1", "192.168.7.255",
    "192.168.8.0", "255.255.255.255", "::",           "::1",      "a00:1::",
    "::10.0.0.1",  "::ffff:10.0.0.1", "::ffff:b00:1", "fd00::7",  "FDFF:1:2:3:4:5:6:7"};

TEST(IpAddresses, AreReadAsInetPtonReadsThem) {
  for (const std::string sample : kSampleAddresses) {
    for (std::size_t at = 0; at <= sample.size(); ++at) {
      for (const char* other : {"", "0", "6", "00", ".", ":", "f", " ", "%1", "/", "\xff"}) {
        for (const std::size_t replaced : {0U, 1U}) {
          const std::string text = std::string(sample).replace(at, replaced, other);
          const std::optional<IpAddress> address = parse_ip_address(text);
          ASSERT_EQ(address ? bits_of_address(*address) : "", bits_by_inet_pton(text)) << text;
        }
      }
    }
    EXPECT_FALSE(parse_ip_address(sample + '\0').has_value());
  }
}

TEST(IpNetworks, HoldTheAddressesThatBeginWithTheirBits) {
  const std::string mapping = std::string(80, '0') + std::string(16, '1');
  for (const std::string sample : kSampleAddresses) {
    const std::string bits = bits_by_inet_pton(sample);
    EXPECT_EQ(parse_ip_network(sample).value().prefix_bits, static_cast<int>(bits.size()));
    for (std::size_t length = 0; length <= bits.size(); ++length) {
      const std::string text = sample + "/" + std::to_string(length);
      SCOPED_TRACE(text);
      const IpNetwork network = parse_ip_network(text).value();
      const std::string prefix = bits.substr(0, length);
      const std::string mapped_prefix = bits.size() == 32 ? mapping + prefix : prefix;
      ASSERT_EQ(bits_of_address(network.address), prefix + std::string(bits.size() - length, '0'));
      ASSERT_EQ(bits_of_address(network.last()), prefix + std::string(bits.size() - length, '1'));
      ASSERT_EQ(network.admits_all_ipv4(), mapping.starts_with(mapped_prefix));
      for (const char* other : kSampleAddresses) {
        const IpAddress address = parse_ip_address(other).value();
        const std::string plain = bits_by_inet_pton(other);
        const std::string mapped = plain.size() == 32 ? mapping + plain : plain;
        ASSERT_EQ(network.contains(address),
                  plain.size() == bits.size() && plain.starts_with(prefix))
            << other;
        ASSERT_EQ(network.admits(address), mapped.starts_with(mapped_prefix)) << other;
        ASSERT_EQ(bits_of_address(address.unmapped()),
                  mapped.starts_with(mapping) ? mapped.substr(96) : plain);
      }
    }
  }
}

TEST(IpNetworks, AreNothingElse) {
  for (const char* text : {"", "10.0.0", "10.0.0.0/33", "10.0.0.0/", "10.0.0.0/-1", "10.0.0.0/-0",
                           "10.0.0.0/264", "fd00::/129", "host", "10.0.0.1:80", "10.0.0.0/8 "})
    EXPECT_FALSE(parse_ip_network(text).has_value()) << text;
}

}  // namespace
}  // namespace lynxdb::base
