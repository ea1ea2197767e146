// Code points are encoded as the compiler encodes them, at both ends of each length.
#include "platform/base/utf8_encoding.h"

#include <gtest/gtest.h>

#include <string>

namespace lynxdb::base {
namespace {

TEST(Utf8Encoding, AgreesWithTheCompiler) {
  std::string text;
  for (const char32_t code : std::u32string(U"\x7f\u0080\u07ff\u0800\uffff\U00010000\U0010ffff"))
    append_utf8(code, text);
  EXPECT_EQ(text, "\x7f\u0080\u07ff\u0800\uffff\U00010000\U0010ffff");
}

}  // namespace
}  // namespace lynxdb::base
