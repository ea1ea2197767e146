// Which characters some texts have, in 64 bits: enough for a search to pass over ids and hashes
// without reading them. The classes are part of the format (docs/formats/segment-chunks.md).
#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <string_view>

namespace lynxdb::segment {

// A bit for each class that occurs.
using Alphabet = std::uint64_t;
inline constexpr Alphabet kAnyAlphabet = ~Alphabet{0};

// The class of each byte: its place in this list with ASCII case ignored, 62 for other bytes of
// ASCII, and 63 for those beyond.
inline constexpr std::array<Alphabet, 256> kAlphabetBits = [] {
  constexpr std::string_view kListed =
      R"(abcdefghijklmnopqrstuvwxyz0123456789 !"#$%&'()*+,-./:;=?@[\]_{)";
  static_assert(kListed.size() == 62);
  std::array<Alphabet, 256> bits{};
  for (unsigned byte = 0; byte < bits.size(); ++byte) {
    const std::size_t place =
        kListed.find(static_cast<char>(byte >= 'A' && byte <= 'Z' ? byte | 0x20U : byte));
    bits[byte] = Alphabet{1} << (place < kListed.size() ? place : 62 + byte / 0x80);
  }
  return bits;
}();

constexpr Alphabet alphabet_of(std::string_view text) {
  Alphabet alphabet = 0;
  for (const char c : text) alphabet |= kAlphabetBits[static_cast<unsigned char>(c)];
  return alphabet;
}

inline Alphabet alphabet_of(std::span<const std::string_view> texts) {
  Alphabet alphabet = 0;
  for (const std::string_view text : texts) alphabet |= alphabet_of(text);
  return alphabet;
}

}  // namespace lynxdb::segment
