// Each mask against its definition: every byte at every place of a block, on whatever CPU this is.
#include "platform/base/byte_block.h"

#include <gtest/gtest.h>

#include <string>

namespace lynxdb::base {
namespace {

// `is_wanted` of each of the first `size` bytes.
template <typename Predicate>
std::uint32_t naive_mask(const std::string& text, std::size_t size, Predicate is_wanted) {
  std::uint32_t mask = 0;
  for (std::size_t i = 0; i < size; ++i)
    if (is_wanted(static_cast<unsigned char>(text[i]))) mask |= 1U << i;
  return mask;
}

bool is_special_in_json(unsigned char c) { return c == '"' || c == '\\' || c < 0x20; }

// Calls `check` with blocks that have each byte at each place, among bytes of several kinds.
template <typename Check>
void for_each_block(Check check) {
  for (int byte = 0; byte < 256; ++byte) {
    for (std::size_t at = 0; at < kBlockBytes; ++at) {
      std::string text = "plain text 0123456789 \"q\\\n\x80\xff\x1f\x7f/:";
      ASSERT_GE(text.size(), kBlockBytes);
      text[at] = static_cast<char>(byte);
      check(text);
    }
  }
}

TEST(ByteBlock, FindsBytesOfEachKind) {
  for_each_block([](const std::string& text) {
    const char* p = text.data();
    const auto expect = [&](std::uint32_t mask, auto is_wanted) {
      ASSERT_EQ(mask, naive_mask(text, kBlockBytes, is_wanted)) << text;
    };
    expect(bytes_equal(p, 'a'), [](unsigned char c) { return c == 'a'; });
    expect(bytes_equal_folded(p, 0x20, 't'), [](unsigned char c) { return (c | 0x20) == 't'; });
    expect(bytes_special_in_json(p), is_special_in_json);
    expect(bytes_not_digits(p), [](unsigned char c) { return c < '0' || c > '9'; });
    expect(bytes_blank(p), [](unsigned char c) { return c <= ' '; });
    expect(bytes_not_ascii(p), [](unsigned char c) { return c >= 0x80; });
  });
}

TEST(ByteBlock, FindsWhereTwoBlocksDiffer) {
  const std::string plain(kBlockBytes, 'x');
  for_each_block([&](const std::string& text) {
    ASSERT_EQ(bytes_different(text.data(), plain.data()),
              naive_mask(text, kBlockBytes, [](unsigned char c) { return c != 'x'; }));
  });
}

TEST(ShortBlock, FindsWhatIsSpecialInJson) {
  for_each_block([](const std::string& text) {
    ASSERT_EQ(short_special_in_json(text.data()),
              naive_mask(text, kShortBlockBytes, is_special_in_json));
    ASSERT_EQ(short_special_or_not_ascii(text.data()),
              naive_mask(text, kShortBlockBytes,
                         [](unsigned char c) { return is_special_in_json(c) || c >= 0x80; }));
  });
}

}  // namespace
}  // namespace lynxdb::base
