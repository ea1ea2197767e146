#include "platform/base/fingerprint.h"

#include <xxhash.h>

#include "platform/base/text_words.h"

namespace lynxdb::base {

// The last byte is the size of a short text, and 0xff for a hash.
Fingerprint Fingerprint::of(std::string_view text) {
  const std::size_t size = text.size();
  if (size >= sizeof(Fingerprint)) {
    const XXH128_hash_t hash = XXH3_128bits_withSeed(text.data(), size, kHashSecret);
    return {hash.low64, hash.high64 | std::uint64_t{0xff} << 56U};
  }
  // Its two ends cover it, and may overlap.
  const std::uint64_t tag = std::uint64_t{size} << 56U;
  if (size >= 8) return {word_at(text, 0), word_at(text, size - 8) >> 8U | tag};
  if (size >= 4)
    return {word_at<std::uint32_t>(text, 0), word_at<std::uint32_t>(text, size - 4) | tag};
  std::uint64_t bytes = 0;
  for (const char byte : text) bytes = bytes << 8U | static_cast<unsigned char>(byte);
  return {bytes, tag};
}

}  // namespace lynxdb::base
