// For large strings that are kept: std::string grows by doubling, even in reserve().
#pragma once

#include <cstddef>
#include <string>

namespace lynxdb::base {

// Moves `text` into an allocation of `capacity` bytes, which is at least its size.
inline void set_capacity(std::string& text, std::size_t capacity) {
  std::string moved;
  moved.reserve(capacity);
  moved.append(text);
  text.swap(moved);
}

// Appends zero bytes, and leaves at most an eighth of the string unused.
inline void pad(std::string& text, std::size_t zeros) {
  const std::size_t size = text.size() + zeros;
  if (text.capacity() < size || text.capacity() > size + size / 8) set_capacity(text, size);
  text.resize(size);
}

}  // namespace lynxdb::base
