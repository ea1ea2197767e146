// Which addresses belong to a network, however both are written.
#include "platform/config/network.h"

#include <gtest/gtest.h>

namespace lynxdb::config {
namespace {

bool has(const char* network, const char* address) {
  return parse_network(network).value().has(parse_ip(address).value());
}

TEST(Networks, HaveTheAddressesThatBeginLikeThem) {
  EXPECT_TRUE(has("10.0.0.0/8", "10.255.0.1"));
  EXPECT_FALSE(has("10.0.0.0/8", "11.0.0.1"));
  EXPECT_TRUE(has("192.168.4.0/22", "192.168.7.255"));
  EXPECT_FALSE(has("192.168.4.0/22", "192.168.8.0"));
  EXPECT_TRUE(has("127.0.0.1", "127.0.0.1"));
  EXPECT_FALSE(has("127.0.0.1", "127.0.0.2"));
  EXPECT_TRUE(has("127.0.0.1", "::ffff:127.0.0.1"));
  EXPECT_TRUE(has("0.0.0.0/0", "8.8.8.8"));
  EXPECT_FALSE(has("0.0.0.0/0", "::1"));
  EXPECT_TRUE(has("fd00::/8", "fdff::1"));
  EXPECT_TRUE(has("::/0", "10.0.0.1"));
}

TEST(Networks, AreNothingElse) {
  for (const char* text : {"", "10.0.0", "10.0.0.0/33", "10.0.0.0/", "10.0.0.0/-1", "fd00::/129",
                           "host", "10.0.0.1:80", "10.0.0.0/8 "})
    EXPECT_FALSE(parse_network(text).has_value()) << text;
}

}  // namespace
}  // namespace lynxdb::config
