// Only well-formed UTF-8 is decoded, and nothing beyond the text is read.
#include "platform/base/utf8_decoding.h"

#include <gtest/gtest.h>

namespace lynxdb::base {
namespace {

TEST(FirstCharacter, HasItsCodeAndLength) {
  EXPECT_EQ(first_character("😀x").code, 0x1f600);
  for (const std::string_view text : {"a", "é", "日", "\xef\xbf\xbf", "\xf4\x8f\xbf\xbf"}) {
    EXPECT_EQ(first_character(text).bytes, text.size()) << text;
    EXPECT_EQ(first_character(text.substr(0, text.size() - 1)).bytes, 0U) << text;
  }
}

TEST(FirstCharacter, IsNoneOfOverlongFormsSurrogatesOrStrayBytes) {
  for (const char* text :
       {"\x80", "\xc0\xaf", "\xe0\x80\xaf", "\xed\xa0\x80", "\xf4\x90\x80\x80", "\xff"})
    EXPECT_EQ(first_character(text).bytes, 0U) << text;
}

}  // namespace
}  // namespace lynxdb::base
