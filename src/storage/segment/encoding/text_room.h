// Memory for texts that are written front to back, and copies of short texts into it.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstring>
#include <memory>
#include <string_view>
#include <vector>

#include "platform/base/byte_block.h"

namespace lynxdb::segment {

// Short texts are copied in pieces of this size. So many bytes can be read behind the literals of
// templates, and behind each text that is rendered or decompressed.
inline constexpr std::size_t kRenderSlack = 32;

class TextRoom {
 public:
  // Writers keep this themselves, so that it stays in registers.
  struct Place {
    char* begin = nullptr;  // Of the current text.
    char* at = nullptr;
    char* end = nullptr;  // Of the block.

    bool has_room(std::size_t bytes) const {
      return static_cast<std::size_t>(end - at) >= bytes + kRenderSlack;
    }
    std::string_view finish_text() {
      const std::string_view text(begin, static_cast<std::size_t>(at - begin));
      begin = at;
      return text;
    }
  };

  // Of all texts up to there.
  std::size_t bytes(const char* at) const {
    return earlier_bytes_ + static_cast<std::size_t>(at - block_);
  }

  // A new block with room for `bytes` more. The current text, from `begin` to `at`, moves there.
  __attribute__((noinline)) Place grow(const char* begin, const char* at, std::size_t bytes) {
    const auto kept = static_cast<std::size_t>(at - begin);
    const std::size_t room = std::max(kBlockBytes, 2 * (kept + bytes) + kRenderSlack);
    earlier_bytes_ = this->bytes(begin);
    block_ = blocks_->emplace_back(std::make_unique_for_overwrite<char[]>(room)).get();
    if (kept != 0) std::memcpy(block_, begin, kept);
    return {block_, block_ + kept, block_ + room};
  }

  std::shared_ptr<const void> owner() const { return blocks_; }

 private:
  using Blocks = std::vector<std::unique_ptr<char[]>>;
  static constexpr std::size_t kBlockBytes = std::size_t{256} << 10U;

  std::shared_ptr<Blocks> blocks_ = std::make_shared<Blocks>();
  char* block_ = nullptr;
  std::size_t earlier_bytes_ = 0;
};

// `text`, behind which kRenderSlack bytes can be read.
LYNXDB_INLINE char* put_literal(std::string_view text, char* out) {
  std::memcpy(out, text.data(), kRenderSlack);
  if (text.size() > kRenderSlack) [[unlikely]] {
    for (std::size_t done = kRenderSlack; done < text.size(); done += kRenderSlack) {
      std::memcpy(out + done, text.data() + done, kRenderSlack);
      __asm__ volatile("");  // Or the loop becomes a call.
    }
  }
  return out + text.size();
}

template <std::size_t kBytes>
LYNXDB_INLINE void copy_ends(std::string_view text, char* out) {
  std::memcpy(out, text.data(), kBytes);
  std::memcpy(out + text.size() - kBytes, text.data() + text.size() - kBytes, kBytes);
}

LYNXDB_INLINE char* put_any_text(std::string_view text, char* out) {
  if (text.size() > 48) {
    std::memcpy(out, text.data(), text.size());
  } else if (text.size() >= 16) {
    copy_ends<16>(text, out);
    std::memcpy(out + text.size() / 2 - 8, text.data() + text.size() / 2 - 8, 16);
  } else if (text.size() >= 8) {
    copy_ends<8>(text, out);
  } else if (text.size() >= 4) {
    copy_ends<4>(text, out);
  } else if (!text.empty()) {
    copy_ends<1>(text, out);
    out[text.size() / 2] = text[text.size() / 2];
  }
  return out + text.size();
}

}  // namespace lynxdb::segment
