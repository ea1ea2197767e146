// Only unreserved characters stay unescaped, and decoding leaves broken escapes as they are.
#include "platform/base/percent_encoding.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <string>

namespace lynxdb::base {
namespace {

TEST(PercentEncoding, EscapesAllButTheUnreservedCharactersOfRfc3986) {
  const std::string unreserved =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~";
  for (int byte = 0; byte < 256; ++byte) {
    const std::string text(1, static_cast<char>(byte));
    const std::string escape = fmt::format("%{:02X}", byte);
    EXPECT_EQ(percent_encode(text), unreserved.find(text) != std::string::npos ? text : escape);
    EXPECT_EQ(percent_decode(escape), text);
    EXPECT_EQ(percent_decode(fmt::format("a%{:02x}b", byte)), "a" + text + "b");
  }
  EXPECT_EQ(percent_encode("a/b c", "/"), "a/b%20c");
}

TEST(PercentEncoding, LeavesBrokenEscapesAndDecodesOnce) {
  for (const char* text : {"%", "%4", "a%4", "%zz", "%4g", "%-1", "% 1", "%%"}) {
    EXPECT_EQ(percent_decode(text), text);
    EXPECT_FALSE(has_valid_percent_escapes(text)) << text;
  }
  EXPECT_EQ(percent_decode("%%41%2541"), "%A%41");
  EXPECT_FALSE(has_valid_percent_escapes("%41%"));
  EXPECT_TRUE(has_valid_percent_escapes("a%41%2541"));
  EXPECT_TRUE(has_valid_percent_escapes(""));
}

TEST(PercentEncoding, ReadsAPlusAsASpaceOnlyOnRequest) {
  EXPECT_EQ(percent_decode("a+b%2B"), "a+b+");
  EXPECT_EQ(percent_decode("a+b%2B", PlusSign::kSpace), "a b+");
}

}  // namespace
}  // namespace lynxdb::base
