// Trimming and case folding agree with the C library in the "C" locale, for every byte.
#include "platform/base/text.h"

#include <gtest/gtest.h>
#include <strings.h>

#include <cctype>
#include <string>

namespace lynxdb::base {
namespace {

TEST(IsChoice, AcceptsOnlyWholeChoices) {
  for (const char* word : {"on", "off"}) EXPECT_TRUE(is_choice("on|off", word)) << word;
  for (const char* word : {"", "of", "on|off"}) EXPECT_FALSE(is_choice("on|off", word)) << word;
}

TEST(LiesWithin, ComparesPlacesAndNotBytes) {
  const std::string_view text = "abab";
  EXPECT_TRUE(lies_within(text, text));
  EXPECT_TRUE(lies_within(text.substr(2), text));
  EXPECT_FALSE(lies_within(text.substr(2), text.substr(0, 3)));
  EXPECT_FALSE(lies_within(text.substr(0, 2), text.substr(1)));
}

TEST(Trim, RemovesWhatIsspaceAcceptsFromTheEndsOnly) {
  for (int byte = 0; byte < 256; ++byte) {
    const std::string pad(2, static_cast<char>(byte));
    const std::string inner = "a" + pad + "b";
    const std::string text = pad + inner + pad;
    const std::string left = std::isspace(byte) != 0 ? "" : pad;
    EXPECT_EQ(trim_start(text), left + inner + pad) << byte;
    EXPECT_EQ(trim_end(text), pad + inner + left) << byte;
    EXPECT_EQ(trim(text), left + inner + left) << byte;
    EXPECT_EQ(trim(pad), left) << byte;
  }
  EXPECT_EQ(trim({}), "");
}

TEST(Trim, RemovesOnlyTheGivenCharacters) {
  EXPECT_EQ(trim(" \t\fa b\v\r\n", kBlanksAndNewlines), "\fa b\v");
  EXPECT_EQ(trim_start("-+a-", "+-"), "a-");
  EXPECT_EQ(trim_end("-a+-", "+-"), "-a");
  EXPECT_EQ(trim_start("--", "-"), "");
  EXPECT_EQ(trim_end("--", "-"), "");
  EXPECT_EQ(trim(" a ", ""), " a ");
  EXPECT_EQ(trim({}, " "), "");
}

TEST(CaseFolding, AgreesWithTheCLibrary) {
  for (int a = 1; a < 256; ++a) {
    const std::string one{'X', static_cast<char>(a)};
    EXPECT_EQ(lower_case(one), (std::string{'x', static_cast<char>(std::tolower(a))}));
    for (int b = 1; b < 256; ++b) {
      const std::string other{'x', static_cast<char>(b)};
      ASSERT_EQ(equal_ignoring_case(one, other), ::strcasecmp(one.c_str(), other.c_str()) == 0)
          << a << ' ' << b;
    }
  }
  EXPECT_FALSE(equal_ignoring_case("ab", "a"));
  EXPECT_FALSE(equal_ignoring_case("a", "ab"));
}

TEST(Text, OnlySpecialCharactersGetABackslash) {
  EXPECT_EQ(backslashed(R"(a*b\c?)", R"(*\)"), R"(a\*b\\c?)");
}

TEST(Text, PartsAreTakenFromTheFront) {
  std::string_view text = "a,,b\r\nkey=c";
  EXPECT_EQ(take_until(text, ','), "a");
  EXPECT_EQ(take_until(text, ','), "");
  EXPECT_EQ(take_line(text), "b");
  EXPECT_FALSE(take_prefix(text, "keys"));
  EXPECT_TRUE(take_prefix(text, "key="));
  EXPECT_EQ(take_until(text, ','), "c");
  EXPECT_EQ(text, "");
}

}  // namespace
}  // namespace lynxdb::base
