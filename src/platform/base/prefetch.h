// For loops that walk through more memory than the cache holds, at an uneven pace or in more places
// at once than the processor follows by itself.
#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>

namespace lynxdb::base {

inline constexpr std::size_t kCacheLineBytes = 64;

// Asks for `lines` lines from `bytes` behind `at` on. They need not exist.
__attribute__((always_inline)) inline void prefetch_ahead(const void* at, std::size_t bytes,
                                                          std::size_t lines = 1) {
  const std::uintptr_t first = std::bit_cast<std::uintptr_t>(at) + bytes;
  for (std::size_t line = 0; line < lines; ++line)
    __builtin_prefetch(std::bit_cast<const char*>(first + line * kCacheLineBytes));
}

}  // namespace lynxdb::base
