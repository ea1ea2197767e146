// Tokens are read as clients send them, and can be taken out of any text.
#include "services/auth/token.h"

#include <gtest/gtest.h>

namespace lynxdb::auth {
namespace {

TEST(Token, IsNewEachTimeAndHashedWithSha256) {
  EXPECT_EQ(make_token().size(), 52U);
  EXPECT_NE(make_token(), make_token());
  EXPECT_EQ(token_hash("abc").substr(0, 4), "\xba\x78\x16\xbf");
}

TEST(Token, IsReadFromEveryScheme) {
  // u:lxk_1, the same with a line end, and lxk_1: without a password.
  for (const char* header :
       {"Bearer lxk_1", "bearer   lxk_1", "Splunk lxk_1", "ApiKey lxk_1",
        "ApiKey dTpseGtfMQ==", "Basic dTpseGtfMQ==", "Basic dTpseGtfMQo=", "Basic bHhrXzE6"})
    EXPECT_EQ(read_authorization(header).token, "lxk_1") << header;
  for (const char* header : {"", "Bearer", "Bearer ", "Digest lxk_1", "Bear lxk_1", "Basic Og=="})
    EXPECT_EQ(read_authorization(header).token, "") << header;
}

TEST(Token, IsMaskedInPlace) {
  const std::string token = make_token();
  const std::string masked = token.substr(0, 10) + std::string(42, '*');
  EXPECT_EQ(redacted("lxk_ '" + token + "'" + token + token),
            "lxk_ '" + masked + "'" + masked + masked);
  EXPECT_TRUE(holds_token(token.substr(0, 30)));
  EXPECT_FALSE(holds_token(masked));
}

}  // namespace
}  // namespace lynxdb::auth
