// A guarded receiver reaches public addresses and its networks, however an address is written.
#include "services/notify/address_guard.h"

#include <gtest/gtest.h>

#include <string>

#include "services/notify/testing.h"
#include "services/notify/transport.h"

namespace lynxdb::notify {
namespace {

bool guard_admits(const config::AddressGuard& guard, const char* address) {
  return may_connect(guard, base::parse_ip_address(address).value());
}

TEST(AddressGuard, RefusesInternalAddressesInEveryForm) {
  for (const char* address : {"0.0.0.0",    "10.255.255.255",    "100.64.0.1",
                              "127.0.0.1",  "127.9.9.9",         "169.254.0.7",
                              "172.16.0.0", "172.31.255.255",    "192.168.1.1",
                              "224.0.0.1",  "255.255.255.255",   "::",
                              "::1",        "fe80::1",           "fd00::1",
                              "ff02::1",    "::ffff:127.0.0.1",  "::ffff:10.0.0.1",
                              "::10.0.0.1", "64:ff9b::10.0.0.1", "2002:a00:1::",
                              "2001:0:1::1"})
    EXPECT_FALSE(guard_admits({}, address)) << address;
}

TEST(AddressGuard, AdmitsPublicAddresses) {
  for (const char* address :
       {"9.255.255.255", "11.0.0.0", "172.15.255.255", "172.32.0.0", "203.0.113.9", "2001:db8::1",
        "::ffff:203.0.113.9", "64:ff9b::203.0.113.9"})
    EXPECT_TRUE(guard_admits({}, address)) << address;
}

TEST(AddressGuard, AdmitsOnlyTheListedNetworks) {
  const config::AddressGuard guard{.networks = {"10.1.0.0/16", "fd00::7", "localhost"}};
  for (const char* address : {"10.1.2.3", "::ffff:10.1.2.3", "fd00::7"})
    EXPECT_TRUE(guard_admits(guard, address)) << address;
  for (const char* address : {"10.2.0.0", "fd00::8", "127.0.0.1"})
    EXPECT_FALSE(guard_admits(guard, address)) << address;
}

TEST(AddressGuard, ChecksTheAddressThatANameResolvesTo) {
  const ScriptedServer server;
  const std::string url = "http://localhost" + server.url().substr(server.url().rfind(':'));
  const auto post = [&](const config::AddressGuard& guard) {
    const config::ReceiverConfig receiver{.guard = guard};
    return perform({receiver, url, "{}", {}, std::chrono::seconds(60), [] { return false; }});
  };
  EXPECT_TRUE(post({}).failure.contains("not public"));
  EXPECT_TRUE(server.requests().empty());
  EXPECT_EQ(post({.networks = {"127.0.0.1"}}).status, 200);
}

}  // namespace
}  // namespace lynxdb::notify
