// The strings of a column that is written lie in the lines that they were cut from, newest first,
// and those of a few rows that are searched lie far apart:
// each is a trip to memory that the processor does not foresee.
#pragma once

#include <algorithm>
#include <cstddef>
#include <span>
#include <string_view>

namespace lynxdb::segment {

// For a loop over all `texts` that has come to `at`, and reads the first `bytes` of each.
inline void prefetch_begin(std::span<const std::string_view> texts, std::size_t at,
                           std::size_t bytes = 128) {
  constexpr std::size_t kAhead = 24;
  if (at + kAhead >= texts.size()) return;
  const std::string_view text = texts[at + kAhead];
  __builtin_prefetch(text.data());
  __builtin_prefetch(text.data() + std::min(text.size(), bytes));
}

// The same for one that reads all of each.
inline void prefetch_text(std::span<const std::string_view> texts, std::size_t at) {
  constexpr std::size_t kAhead = 6;
  constexpr std::size_t kLineBytes = 64;
  constexpr std::size_t kBytesMax = 1024;  // From there on the processor has understood.
  if (at + kAhead >= texts.size()) return;
  const std::string_view text = texts[at + kAhead].substr(0, kBytesMax);
  for (std::size_t i = 0; i < text.size(); i += kLineBytes) __builtin_prefetch(&text[i]);
  if (!text.empty()) __builtin_prefetch(&text.back());
}

}  // namespace lynxdb::segment
