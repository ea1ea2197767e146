// Sixteen bytes that stand for a text of any size, for tables that only have to tell texts apart.
#pragma once

#include <array>
#include <bit>
#include <cstdint>
#include <string_view>

#include "platform/base/text_hash.h"

namespace lynxdb::base {

// A text of up to 15 bytes is kept as it is, and a longer one as 120 bits of XXH3. Two of a billion
// such texts are taken for one with a chance below 1 in 10^18. XXH3 is not cryptographic, but
// its seed is kHashSecret, so a fingerprint differs from process to process.
struct Fingerprint {
  std::uint64_t low = 0;
  std::uint64_t high = 0;

  static Fingerprint of(std::string_view text);
  std::uint64_t hash() const {
    const auto bytes = std::bit_cast<std::array<char, sizeof(Fingerprint)>>(*this);
    return text_hash({bytes.data(), bytes.size()});
  }
  friend bool operator==(const Fingerprint&, const Fingerprint&) = default;
};

}  // namespace lynxdb::base
