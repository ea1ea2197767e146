// Text arrives in UTF-8, whatever wrote it.
#include "data/input/encoding.h"

#include <gtest/gtest.h>

#include "data/input/shape_testing.h"

namespace lynxdb::input {
namespace {

// "é 1\n😀" with and without a byte order mark.
std::string utf16(std::u16string_view text, bool is_big_endian) {
  std::string bytes;
  for (const char16_t unit : text) {
    const char high = static_cast<char>(unit >> 8U);
    const char low = static_cast<char>(unit & 0xffU);
    bytes += is_big_endian ? high : low;
    bytes += is_big_endian ? low : high;
  }
  return bytes;
}

TEST(Utf16, IsReadWithAndWithoutAMark) {
  for (const bool is_big_endian : {false, true}) {
    for (const std::u16string_view text :
         {u"\uFEFFlog caf\u00e9 1\n\U0001F600 ok\n", u"log caf\u00e9 1\n\U0001F600 ok\n"})
      EXPECT_EQ(lines_of(utf16(text, is_big_endian)), "log caf\u00e9 1\n\U0001F600 ok\n");
  }
}

TEST(Utf16, IsNoTextWithAZero) {
  EXPECT_EQ(guess_encoding(std::string_view("abc\0def, and more\n", 18)), Encoding::kUtf8);
  EXPECT_EQ(guess_encoding(std::string(100, '\0')), Encoding::kUtf8);
  EXPECT_EQ(guess_encoding(""), Encoding::kUtf8);
}

TEST(Windows1252, IsReadLineByLine) {
  EXPECT_EQ(lines_in_utf8("caf\xe9 \x80 5\nna\xc3\xafve\n"), "caf\u00e9 \u20ac 5\nna\u00efve\n");
  EXPECT_EQ(lines_in_utf8("na\xc3\xafve\n"), std::nullopt);
}

// Neither is sure to be Windows-1252: bytes that it lacks, and a line that was cut in a character.
TEST(Windows1252, LeavesWhatMayBeDamaged) {
  EXPECT_EQ(lines_in_utf8("a\x81"
                          "b\n"),
            std::nullopt);
  EXPECT_EQ(lines_in_utf8("na\xc3\xafve caf\xc3\n"), std::nullopt);
}

}  // namespace
}  // namespace lynxdb::input
