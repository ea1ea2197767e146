// A text in 16 bytes: a short one itself, or where a longer one lies. Who reads many of them in
// order does not have to follow a pointer for each.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <memory>
#include <span>
#include <string_view>

#include "storage/segment/encoding/text_room.h"

namespace lynxdb::segment {

class alignas(16) TextCell {
 public:
  static constexpr std::size_t kShortBytesMax = 15;

  TextCell() = default;
  // Behind `text`, kRenderSlack bytes can be read. A long one is borrowed.
  explicit TextCell(std::string_view text) {
    const char* const data = text.data();
    if (text.size() <= kShortBytesMax) {
      std::memcpy(this, data, sizeof *this);
      size_ = static_cast<std::uint8_t>(text.size());
      return;
    }
    const auto size = static_cast<std::uint32_t>(text.size());
    std::memcpy(bytes_.data(), static_cast<const void*>(&data), sizeof data);
    std::memcpy(bytes_.data() + sizeof data, &size, sizeof size);
    size_ = UINT8_MAX;
  }

  bool is_short() const { return size_ <= kShortBytesMax; }
  // Writes 16 bytes, and gives the end of the text.
  char* put_short(char* out) const {
    const std::size_t size = size_;
    std::memcpy(out, this, sizeof *this);
    return out + size;
  }
  std::string_view long_text() const {
    const char* data = nullptr;
    std::uint32_t size = 0;
    std::memcpy(static_cast<void*>(&data), bytes_.data(), sizeof data);
    std::memcpy(&size, bytes_.data() + sizeof data, sizeof size);
    return {data, size};
  }

 private:
  std::array<char, kShortBytesMax> bytes_;
  std::uint8_t size_;
};
static_assert(sizeof(TextCell) <= kRenderSlack);

// A cell for each of `codes`, which are places in `entries`.
inline std::unique_ptr<TextCell[]> cells_of(std::span<const std::string_view> entries,
                                            std::span<const std::uint32_t> codes) {
  const auto of_entry = std::make_unique_for_overwrite<TextCell[]>(entries.size());
  for (std::size_t i = 0; i < entries.size(); ++i) std::construct_at(&of_entry[i], entries[i]);
  auto cells = std::make_unique_for_overwrite<TextCell[]>(codes.size());
  for (std::size_t i = 0; i < codes.size(); ++i) cells[i] = of_entry[codes[i]];
  return cells;
}

}  // namespace lynxdb::segment
