// Sets of bytes as tables, for loops that ask about every byte of a text.
#pragma once

#include <array>
#include <cstddef>
#include <string_view>

namespace lynxdb::base {

using ByteSet = std::array<bool, 256>;

// The bytes of `listed`, and those of a class.
constexpr ByteSet byte_set(std::string_view listed, bool (*is_of_class)(char)) {
  ByteSet set{};
  for (std::size_t i = 0; i < set.size(); ++i) set[i] = is_of_class(static_cast<char>(i));
  for (const char c : listed) set[static_cast<unsigned char>(c)] = true;
  return set;
}

constexpr bool is_in(const ByteSet& set, char c) { return set[static_cast<unsigned char>(c)]; }

// Where a run of bytes of `set` ends that begins at `at`.
constexpr std::size_t run_end(std::string_view text, std::size_t at, const ByteSet& set) {
  while (at < text.size() && is_in(set, text[at])) ++at;
  return at;
}

}  // namespace lynxdb::base
