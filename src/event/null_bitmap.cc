#include <algorithm>
#include <bit>
#include <cstring>

#include "event/column.h"

namespace lynxdb::event {

void NullBitmap::grow_for(std::size_t row) {
  words_.resize(std::max((row >> 6U) + 1, words_.size() * 2));
}

void NullBitmap::set_range(std::size_t begin, std::size_t end) {
  if (begin >= end) return;
  set(end - 1);
  constexpr std::uint64_t kAll = ~std::uint64_t{0};
  const std::size_t last = (end - 1) / 64;
  std::uint64_t bits = kAll << (begin % 64);
  for (std::size_t word = begin / 64; word < last; ++word, bits = kAll) words_[word] |= bits;
  words_[last] |= bits & kAll >> (63 - (end - 1) % 64);
}

void NullBitmap::append_bytes(std::size_t rows, std::string& out) const {
  static_assert(std::endian::native == std::endian::little);
  const std::size_t size = (rows + 7) / 8;
  const std::size_t held = std::min(size, words_.size() * 8);
  if (held > 0) out.append(reinterpret_cast<const char*>(words_.data()), held);
  out.append(size - held, '\0');
  if (rows % 8 != 0) out.back() = static_cast<char>(out.back() & ((1 << (rows % 8)) - 1));
}

NullBitmap NullBitmap::of_bytes(std::string_view bytes) {
  if (bytes.find_first_not_of('\0') == std::string_view::npos) return {};
  std::vector<std::uint64_t> words((bytes.size() + 7) / 8);
  std::memcpy(words.data(), bytes.data(), bytes.size());
  return NullBitmap(std::move(words));
}

std::size_t NullBitmap::count() const {
  std::size_t bits = 0;
  for (const std::uint64_t word : words_) bits += static_cast<std::size_t>(std::popcount(word));
  return bits;
}

}  // namespace lynxdb::event
