// Runs of 16 bytes that have nothing new for a text index. Most of a log line stood in earlier
// lines, and one look here is cheaper than one for each gram.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>

#include "platform/base/byte_block.h"

namespace lynxdb::segment {

// Each `text` is a window. Of two with the same place the later stays.
class SettledWindows {
 public:
  SettledWindows() { clear(); }

  LYNXDB_INLINE static std::uint32_t place_of(const char* text) {
    const Window window = read(text);
    return static_cast<std::uint32_t>(
        (window.low * 0x9e37'79b9'7f4a'7c15U + window.high * 0xc2b2'ae3d'27d4'eb4fU) >>
        (64 - kPlaceBits));
  }
  LYNXDB_INLINE bool has(std::uint32_t place, const char* text) const {
    const Window window = read(text);
    return ((windows_[place].low ^ window.low) | (windows_[place].high ^ window.high)) == 0;
  }
  LYNXDB_INLINE void add_if(bool is_settled, std::uint32_t place, const char* text) {
    windows_[is_settled ? place : kPlaces] = read(text);
  }
  void clear() {
    windows_.fill({});
    windows_[0].low = 1;  // Zeros belong here, and this window does not.
  }

 private:
  static constexpr unsigned kPlaceBits = 12;
  static constexpr std::size_t kPlaces = std::size_t{1} << kPlaceBits;
  struct Window {
    std::uint64_t low = 0;
    std::uint64_t high = 0;
  };

  LYNXDB_INLINE static Window read(const char* text) {
    Window window;
    std::memcpy(&window, text, sizeof window);
    return window;
  }

  std::array<Window, kPlaces + 1> windows_;  // The last takes what is not added.
};

}  // namespace lynxdb::segment
