// Finds the places in text where a rule of text_keys.h applies, many bytes at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

namespace lynxdb::segment::keys {

enum class Pattern : std::uint8_t {
  kAnchored,    // Eight bytes that are a key by themselves.
  kLongToken,   // A whole run of 16 or more letters and digits.
  kLongNumber,  // A whole run of 10 or more digits.
  kOther,       // '@', "\u", "\x", ":xx:xx:xx:xx", or perhaps an IPv4 address's first dot.
};

// A symbol with this bit is in no gram. The others are below 32.
inline constexpr unsigned char kNoGramSymbol = 0x80;

// Holds several texts, with a zero byte between them and kMarginBytes of zeros on both sides.
class TextPatterns {
 public:
  static constexpr std::size_t kMarginBytes = 64;

  // Returns the place of its first byte.
  std::size_t append(std::string_view text);
  std::size_t size() const { return size_; }
  void clear() { size_ = kMarginBytes; }

  // Makes the following valid, until the next append().
  void find();
  const char* lower_case() const { return text_.data(); }
  const char* gram_symbols() const { return symbols_.data(); }
  // Where it begins: ascending, and valid until the next call.
  std::span<const std::uint32_t> places(Pattern pattern);

 private:
  // Whole vectors of four, and one more to look ahead.
  std::size_t words() const { return (size_ + 255) / 256 * 4 + 1; }

  std::vector<char> text_;
  std::size_t size_ = kMarginBytes;
  std::vector<char> symbols_;
  // Bitmaps of words() words each.
  std::vector<std::uint64_t> classes_;
  std::vector<std::uint64_t> patterns_;
  std::vector<std::uint32_t> busy_words_;
  std::vector<std::uint32_t> places_;
};

}  // namespace lynxdb::segment::keys
