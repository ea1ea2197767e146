// A URL is split where libcurl splits it, and nothing that is missing is guessed.
#include "platform/curl/url.h"

#include <gtest/gtest.h>

namespace lynxdb::curl {
namespace {

TEST(SplitUrl, KeepsTheHostThePortAndThePathAsGiven) {
  const Url url = split_url("https://my_db.example:443/a/../b%2f//").value();
  EXPECT_EQ(url.origin(), "https://my_db.example:443");
  EXPECT_EQ(url.path, "/a/../b%2f");
  EXPECT_FALSE(url.has_more);
  EXPECT_EQ(split_url("http://[::1]").value().origin(), "http://[::1]");
  EXPECT_EQ(split_url("http://[fe80::1%25eth0]:1").value().authority(), "[fe80::1%25eth0]:1");
}

TEST(SplitUrl, DoesNotTakeAUserOrAQueryForTheHost) {
  for (const char* text : {"http://localhost:1@db", "http://db?@localhost", "http://db#x"}) {
    EXPECT_EQ(split_url(text).value().host, "db") << text;
    EXPECT_TRUE(split_url(text).value().has_more) << text;
  }
}

TEST(SplitUrl, RefusesWhatIsNotAnHttpUrl) {
  for (const char* text :
       {"", "db:1", "ftp://db", "http://", "http:///db", "http://:1", "http://db:", "http://db:/a",
        "http://db:65536", "http://db/a b", "http://[::1"})
    EXPECT_FALSE(split_url(text)) << text;
  EXPECT_FALSE(split_url(std::string_view("http://db\0x", 11)));
}

TEST(LoopbackHosts, AreOnlyThoseOfThisMachine) {
  for (const char* host : {"localhost", "127.0.77.1", "[::1]"})
    EXPECT_TRUE(is_loopback_host(host)) << host;
  for (const char* host : {"", "10.0.0.1", "127.example.com", "localhost.example.com"})
    EXPECT_FALSE(is_loopback_host(host)) << host;
}

}  // namespace
}  // namespace lynxdb::curl
