#include <algorithm>
#include <array>
#include <bit>
#include <cstring>

#include "data/event/column.h"
#include "platform/base/bit_count.h"

namespace lynxdb::event {
namespace {

NullBitmap of_words(std::vector<std::uint64_t> words) {
  const bool has_none = std::ranges::all_of(words, [](std::uint64_t word) { return word == 0; });
  return has_none ? NullBitmap() : NullBitmap(std::move(words));
}

}  // namespace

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

std::vector<std::uint8_t> NullBitmap::flags(std::size_t rows) const {
  static constexpr auto kSpread = [] {
    std::array<std::uint64_t, 256> spread{};
    for (std::uint64_t byte = 0; byte < spread.size(); ++byte)
      for (unsigned bit = 0; bit < 8; ++bit) spread[byte] |= (byte >> bit & 1U) << (8 * bit);
    return spread;
  }();
  const std::size_t words = (rows + 63) / 64;
  std::vector<std::uint8_t> flags(words * 64);
  std::uint8_t* at = flags.data();
  for (const std::uint64_t word : this->words().first(std::min(words, words_.size())))
    for (unsigned shift = 0; shift < 64; shift += 8, at += 8)
      std::memcpy(at, &kSpread[word >> shift & 0xffU], 8);
  flags.resize(rows);
  return flags;
}

NullBitmap NullBitmap::of_flags(std::span<const std::uint8_t> flags) {
  std::vector<std::uint64_t> words((flags.size() + 63) / 64);
  const std::size_t whole = flags.size() / 64;
  for (std::size_t word = 0; word < whole; ++word) {
    std::uint64_t bits = 0;
    for (unsigned shift = 0; shift < 64; shift += 8) {
      std::uint64_t eight = 0;
      std::memcpy(&eight, &flags[64 * word + shift], sizeof eight);
      // The product has the lowest bit of each byte side by side at its top.
      bits |= (eight & 0x0101'0101'0101'0101U) * 0x0102'0408'1020'4080U >> 56U << shift;
    }
    words[word] = bits;
  }
  for (std::size_t row = 64 * whole; row < flags.size(); ++row)
    words[whole] |= std::uint64_t{flags[row] & 1U} << (row % 64);
  return of_words(std::move(words));
}

NullBitmap NullBitmap::slice(std::size_t first, std::size_t count) const {
  if (!any()) return {};
  std::vector<std::uint64_t> words((count + 63) / 64);
  for (std::size_t word = 0; word < words.size(); ++word)
    words[word] = word_from(first + 64 * word);
  if (count % 64 != 0) words.back() &= (std::uint64_t{1} << (count % 64)) - 1;
  return of_words(std::move(words));
}

std::size_t NullBitmap::count() const { return base::count_set_bits(words_); }

}  // namespace lynxdb::event
