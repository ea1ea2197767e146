// The ways in which logs hold a text.
#include "query/engine/transforms/written_forms.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace lynxdb::query {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::IsSupersetOf;
using ::testing::Not;

TEST(WrittenForms, AreOneForPlainText) {
  for (const char* text : {"", "error", "a-b_c.d: 100% (x) [y] {z} #1, *?!;|~^$@"})
    EXPECT_THAT(written_forms(text), ElementsAre(text));
}

TEST(WrittenForms, HaveTheEscapesOfJson) {
  EXPECT_THAT(written_forms("caf\u00e9"),
              ElementsAre("caf\u00e9", "caf\\u00e9", "caf\\\\u00e9", "caf\\xc3\\xa9"));
  EXPECT_THAT(written_forms("/var/x"), ElementsAre("/var/x", "\\/var\\/x", R"(\\/var\\/x)"));
  EXPECT_THAT(written_forms("C:\\Temp"),
              ElementsAre("C:\\Temp", R"(C:\\Temp)", R"(C:\\\\Temp)", R"(C:\x5cTemp)"));
  EXPECT_THAT(written_forms("say \"hi\" now"),
              ElementsAre("say \"hi\" now", "say \\\"hi\\\" now", "say \\u0022hi\\u0022 now",
                          R"(say \\\"hi\\\" now)", "say \\x22hi\\x22 now"));
  EXPECT_THAT(written_forms("a\tb"), IsSupersetOf({"a\tb", "a\\tb"}));
  EXPECT_THAT(written_forms("\x1b[0m"), IsSupersetOf({"\x1b[0m", "\\u001b[0m"}));
  EXPECT_THAT(written_forms("a<b"), IsSupersetOf({"a<b", "a\\u003cb"}));
  EXPECT_THAT(written_forms("a=b"), ElementsAre("a=b", "a\\u003db"));
}

TEST(WrittenForms, HavePairsOfCodesBeyondTheBasicPlane) {
  EXPECT_THAT(written_forms("\U0001F600"), Contains("\\ud83d\\ude00"));
  EXPECT_THAT(written_forms("\u65e5\u672c"), Contains("\\u65e5\\u672c"));
}

TEST(WrittenForms, LeaveMalformedBytesAlone) {
  EXPECT_THAT(written_forms("a\xffz"), ElementsAre("a\xffz", "a\\xffz"));
  EXPECT_THAT(written_forms("a\xe6\x97"), ElementsAre("a\xe6\x97", "a\\xe6\\x97"));
}

TEST(WrittenForms, AreByOneWriterInAllPiecesOfAPattern) {
  const spl2::SearchPattern pattern{.pieces = {"\u00e9", "/x"}, .text = "\u00e9*/x"};
  std::vector<std::vector<std::string>> pieces;
  for (const spl2::SearchPattern& form : written_forms(pattern, base::LetterCase::kIgnoreAscii))
    pieces.push_back(form.pieces);
  EXPECT_THAT(pieces, Contains(ElementsAre("\\u00e9", "\\/x")));
  EXPECT_THAT(pieces, Contains(ElementsAre("\\u00e9", "/x")));
  EXPECT_THAT(pieces, Not(Contains(ElementsAre("\\xc3\\xa9", "\\/x"))));
  EXPECT_THAT(pieces, Not(Contains(ElementsAre("\\u00E9", "/x"))));
  pieces.clear();
  for (const spl2::SearchPattern& form : written_forms(pattern, base::LetterCase::kExact))
    pieces.push_back(form.pieces);
  EXPECT_THAT(pieces, Contains(ElementsAre("\\u00E9", "/x")));
}

TEST(LongestPlainPart, IsInAllForms) {
  EXPECT_EQ(longest_plain_part("error"), "error");
  EXPECT_EQ(longest_plain_part("/var/log/nginx/"), "nginx");
  EXPECT_THAT(longest_plain_part("\u00e9"), IsEmpty());
  EXPECT_EQ(longest_plain_part("caf\u00e9 closed"), " closed");
}

}  // namespace
}  // namespace lynxdb::query
