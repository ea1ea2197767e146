// Behind load balancers the client is whom they name, and nobody whom the client names.
#include "server/http/client_address.h"

#include <gtest/gtest.h>

#include <initializer_list>
#include <vector>

namespace lynxdb::server {
namespace {

std::string client(const std::string& peer, std::initializer_list<const char*> forwarded) {
  const std::vector<base::IpNetwork> trusted = {*base::parse_ip_network("10.0.0.0/8"),
                                                *base::parse_ip_network("::1")};
  Headers headers;
  for (const char* value : forwarded) headers.add("x-forwarded-for", value);
  return client_address(peer, headers, trusted);
}

TEST(ClientAddress, IsThatOfTheConnectionUnlessItIsATrustedProxys) {
  EXPECT_EQ(client("192.0.2.1", {"192.0.2.9"}), "192.0.2.1");
  EXPECT_EQ(client("10.0.0.1", {"192.0.2.9"}), "192.0.2.9");
  EXPECT_EQ(client("::1", {"2001:db8::9"}), "2001:db8::9");
  EXPECT_EQ(client("10.0.0.1", {}), "10.0.0.1");
}

TEST(ClientAddress, IsNotWhatTheClientSays) {
  EXPECT_EQ(client("10.0.0.1", {"192.0.2.66, 192.0.2.9"}), "192.0.2.9");
  EXPECT_EQ(client("10.0.0.1", {"192.0.2.66", "192.0.2.9"}), "192.0.2.9");
  EXPECT_EQ(client("10.0.0.1", {"10.0.0.7, 192.0.2.9"}), "192.0.2.9");
  EXPECT_EQ(client("10.0.0.1", {"192.0.2.66, unknown"}), "10.0.0.1");
}

TEST(ClientAddress, IsFoundBehindSeveralProxies) {
  EXPECT_EQ(client("10.0.0.1", {"192.0.2.66, 192.0.2.9, 10.0.0.2", "10.0.0.3"}), "192.0.2.9");
  EXPECT_EQ(client("10.0.0.1", {"10.0.0.9, 10.0.0.2"}), "10.0.0.9");
}

TEST(ClientAddress, MayHaveAPort) {
  EXPECT_EQ(client("10.0.0.1", {"192.0.2.9:50123"}), "192.0.2.9");
  EXPECT_EQ(client("10.0.0.1", {"[2001:db8::9]:50123"}), "2001:db8::9");
}

}  // namespace
}  // namespace lynxdb::server
