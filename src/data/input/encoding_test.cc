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
  EXPECT_TRUE(guess_encoding(std::string_view("abc\0def, and more\n", 18)).is_utf8());
  EXPECT_TRUE(guess_encoding(std::string(100, '\0')).is_utf8());
  EXPECT_TRUE(guess_encoding("").is_utf8());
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

TEST(Windows1252, HasFiveUndefinedBytes) {
  std::string undefined;
  for (int byte = 0x80; byte <= 0xff; ++byte) {
    bool met_invalid = false;
    if (!lines_in_utf8(std::string{static_cast<char>(byte), '\n'}, &met_invalid))
      undefined += static_cast<char>(byte);
    EXPECT_TRUE(met_invalid);
  }
  EXPECT_EQ(undefined, "\x81\x8d\x8f\x90\x9d");
  EXPECT_EQ(lines_in_utf8("\xe9\x81\n\xe9\n"), "\xe9\x81\né\n");
}

TEST(Utf16, ReplacesLoneSurrogatesAndDropsHalfAUnitAtTheEnd) {
  const std::u16string text = {0xfeff, u'a',   0xd800, u'b',   0xdc00,
                               0xd800, 0xd83d, 0xde00, 0xfeff, 0xd800};
  for (const bool is_big_endian : {false, true})
    for (const char* half : {"", "x"})
      EXPECT_EQ(lines_of(utf16(text, is_big_endian) + half),
                "a\uFFFDb\uFFFD\uFFFD\U0001F600\uFEFF\uFFFD");
}

// The same in pieces of any size.
std::string decoded_as(std::string_view name, std::string_view bytes) {
  const Encoding encoding = guess_encoding(bytes, Encoding::named(name).value());
  std::string whole;
  Decoder(encoding).decode(bytes, whole);
  for (const std::size_t piece_bytes : {1U, 3U}) {
    Decoder decoder(encoding);
    EXPECT_EQ(converted(decoder, bytes, piece_bytes), whole) << name;
  }
  return whole;
}

TEST(NamedEncoding, IsDecodedWhereverItIsCut) {
  EXPECT_EQ(decoded_as("gbk", "\xb4\xed\xce\xf3\n"), "错误\n");
  EXPECT_EQ(decoded_as("KOI8-R", "\xcf\xdb\xc9\xc2\xcb\xc1"), "ошибка");
  EXPECT_EQ(decoded_as("Shift_JIS", "\x95\x5c C:\\~"), "表 C:\\~");
  EXPECT_EQ(decoded_as("ISO-2022-JP", "\x1b$BI=\x1b(B!"), "表!");
  EXPECT_EQ(decoded_as("utf-16", utf16(u"\uFEFF错误", true)), "错误");
  EXPECT_EQ(decoded_as("utf-16", utf16(u"错误", false)), "错误");
  EXPECT_EQ(decoded_as("UTF-32", std::string_view("\0\0\xfe\xff\0\0\0a", 8)), "a");
  EXPECT_EQ(decoded_as("KOI8-R", std::string(20'000, '\xcf')).size(), 40'000U);
}

TEST(NamedEncoding, KeepsTheLineBreakAfterInvalidBytes) {
  EXPECT_EQ(decoded_as("GBK", "a\xb4\nb\xb4"), "a\uFFFD\nb\uFFFD");
  EXPECT_EQ(decoded_as("GB18030", "\x81\x30\n"), "\uFFFD0\n");
}

TEST(NamedEncoding, GivesWayToUtf8ThatRefutesIt) {
  for (const char* name : {"UTF-16", "UTF-32BE", "windows-1252"})
    EXPECT_TRUE(guess_encoding("café\n", Encoding::named(name).value()).is_utf8()) << name;
  EXPECT_TRUE(guess_encoding("\uFEFFa", Encoding::named("GBK").value()).is_utf8());
  EXPECT_EQ(decoded_as("GBK", "\xcf\xb5\n"), "系\n");
  EXPECT_EQ(decoded_as("windows-1252", "caf\xe9\n"), "café\n");
  EXPECT_EQ(decoded_as("UTF-16", utf16(u"a\n", false)), "a\n");
  EXPECT_EQ(Encoding::named("Shift_JIS")->name(), "Shift_JIS");
}

TEST(NamedEncoding, MustBeKnownAndHaveNoOptions) {
  for (const char* name : {"", "-", "klingon", "GBK//IGNORE", "GBK "})
    EXPECT_EQ(Encoding::named(name).error().message,
              "unknown encoding '" + std::string(name) + "'");
  EXPECT_TRUE(Encoding::named("utf8")->is_utf8());
  EXPECT_EQ(Encoding::named("UTF-16BE")->newline(), std::string_view("\0\n", 2));
}

TEST(Charset, IsHonouredEvenIfTheBytesAreAlsoUtf8) {
  EXPECT_EQ(decode_labelled("\xcf\xb5\xcd\xb3", "GBK").utf8, "系统");
  EXPECT_EQ(decode_labelled("caf\xe9", "ISO-8859-1").utf8, "café");
  EXPECT_EQ(decode_labelled(utf16(u"{}", true), "UTF-16BE").utf8, "{}");
  const LabelledText damaged = decode_labelled("\xb4\xed\xff", "GBK");
  EXPECT_EQ(damaged.utf8, "错\uFFFD");
  EXPECT_NE(damaged.hint.find("charset="), std::string::npos);
}

TEST(Charset, IsIgnoredIfItIsPlainlyWrong) {
  for (const char* label : {"", "utf-8", "ISO-8859-1", "us-ascii", "UTF-16", "GBK", "klingon"}) {
    const LabelledText text = decode_labelled(R"({"a":"错"})", label);
    EXPECT_EQ(text.utf8, std::nullopt) << label;
    EXPECT_EQ(text.hint, "") << label;
  }
  for (const char* label : {"ISO-8859-1", "KOI8-R"})
    EXPECT_EQ(decode_labelled(utf16(u"\uFEFFcafé", false), label).utf8, std::nullopt);
  EXPECT_EQ(decode_labelled("é\n\xe9\n", "latin1").utf8, "é\né\n");
  EXPECT_EQ(decode_labelled("\xe9", "klingon").hint,
            "the charset was ignored: unknown encoding 'klingon'");
}

}  // namespace
}  // namespace lynxdb::input
