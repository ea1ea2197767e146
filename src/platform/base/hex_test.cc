// Hex digits are read as std::from_chars reads them, and written as fmt writes them.
#include "platform/base/hex.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <charconv>
#include <string>

namespace lynxdb::base {
namespace {

TEST(Hex, ReadsEveryPairOfBytesAsFromCharsDoes) {
  for (int pair = 0; pair < 65536; ++pair) {
    const std::string text{static_cast<char>(pair / 256), static_cast<char>(pair % 256)};
    unsigned value = 0;
    const char* const end = text.data() + text.size();
    const bool is_valid = std::from_chars(text.data(), end, value, 16).ptr == end;
    ASSERT_EQ(leading_hex<2>(text), is_valid ? static_cast<int>(value) : -1) << pair;
  }
}

TEST(Hex, ReadsExactlyTheNumberOfDigitsAskedFor) {
  EXPECT_EQ(leading_hex<4>("fF0a9z"), 0xff0a);
  EXPECT_EQ(leading_hex<4>(std::string_view("1234", 3)), -1);
}

TEST(Hex, WritesAndReadsBackEveryByte) {
  std::string bytes;
  std::string digits;
  for (int byte = 0; byte < 256; ++byte) {
    bytes += static_cast<char>(byte);
    digits += fmt::format("{:02x}", byte);
  }
  EXPECT_EQ(to_hex(bytes), digits);
  EXPECT_EQ(from_hex(digits), bytes);
  EXPECT_EQ(from_hex(""), "");
  for (const char* text : {"a", "abc", "0x", "a0 1"}) EXPECT_FALSE(from_hex(text)) << text;
}

}  // namespace
}  // namespace lynxdb::base
