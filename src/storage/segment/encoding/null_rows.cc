#include "storage/segment/encoding/null_rows.h"

#include <array>
#include <bit>
#include <cstring>

#include "storage/segment/encoding/compression.h"
#include "storage/segment/encoding/limits.h"

namespace lynxdb::segment {
namespace {

constexpr std::uint8_t kNone = 0;
constexpr std::uint8_t kBits = 1;
constexpr std::uint8_t kCompressedBits = 2;

// Of every kind of column, also of those that keep no bitmap.
event::NullBitmap nulls_of(const event::Column& column) {
  if (column.kind() != event::Kind::kMixed && column.kind() != event::Kind::kNull)
    return column.null_bitmap();
  return event::NullBitmap::of_flags(column.null_flags());
}

}  // namespace

void put_null_rows(const event::Column& column, Compression compression, std::string& out) {
  if (!column.has_nulls()) {
    out.push_back(static_cast<char>(kNone));
    return;
  }
  std::string bits;
  nulls_of(column).append_bytes(column.size(), bits);
  std::string smaller;
  put_compressed(bits, compression, smaller);
  if (smaller.size() < bits.size()) {
    out.push_back(static_cast<char>(kCompressedBits));
    out += smaller;
  } else {
    out.push_back(static_cast<char>(kBits));
    out += bits;
  }
}

Result<NullRows> NullRows::parse(base::ByteReader& in, std::size_t rows) {
  NullRows result;
  result.rows_ = rows;
  const std::size_t size = (rows + 7) / 8;
  const auto form = in.fixed<std::uint8_t>();
  std::string room;
  std::string_view bits;
  if (form == kNone && !in.failed()) return result;
  if (form == kBits) {
    bits = in.take(size);
  } else if (form == kCompressedBits) {
    const CompressedBlock block = TRY(take_compressed(in, size));
    if (block.size != size) return corrupt("null bits for another number of rows");
    room.resize(size);
    TRY(decompress(block, room.data()));
    bits = room;
  } else {
    return corrupt("unknown form of null rows");
  }
  if (in.failed()) return corrupt("null bits end early");
  result.words_.resize((rows + 63) / 64);
  if (size > 0) std::memcpy(result.words_.data(), bits.data(), size);
  for (const std::uint64_t word : result.words_)
    result.nulls_ += static_cast<std::size_t>(std::popcount(word));
  if (rows % 8 != 0 && static_cast<unsigned char>(bits.back()) >> (rows % 8) != 0) {
    return corrupt("null bits behind the last row");
  }
  return result;
}

event::NullBitmap NullRows::bitmap() const {
  return any() ? event::NullBitmap(words_) : event::NullBitmap();
}

std::vector<std::uint32_t> NullRows::present_rows(std::size_t begin, std::size_t end) const {
  const std::size_t count = present_before(end) - present_before(begin);
  // Eight rows at a time, by a table: how many are present cannot be foreseen.
  using Eight = std::array<std::uint32_t, 8>;
  static constexpr auto kPresent = [] {
    std::array<std::pair<Eight, std::uint32_t>, 256> of_byte{};
    for (std::uint32_t byte = 0; byte < of_byte.size(); ++byte)
      for (std::uint32_t bit = 0; bit < 8; ++bit)
        if ((byte >> bit & 1U) == 0) of_byte[byte].first[of_byte[byte].second++] = bit;
    return of_byte;
  }();
  std::vector<std::uint32_t> result(count + 64);
  std::uint32_t* const rows = result.data();
  for (std::size_t word = begin / 64, found = 0; found < count; ++word) {
    std::uint64_t nulls = any() ? words_[word] : 0;
    if (word == begin / 64) nulls |= (std::uint64_t{1} << (begin % 64)) - 1;
    for (unsigned shift = 0; shift < 64; shift += 8) {
      auto [some, size] = kPresent[nulls >> shift & 0xffU];
      for (std::uint32_t& row : some) row += static_cast<std::uint32_t>(word * 64 + shift - begin);
      std::memcpy(rows + found, some.data(), sizeof some);
      found += size;
    }
  }
  result.resize(count);
  return result;
}

std::size_t NullRows::present_before(std::size_t row) const {
  std::size_t nulls = 0;
  const std::span<const std::uint64_t> words = words_;
  for (std::size_t word = 0; word < words.size() && word * 64 < row; ++word) {
    const std::size_t bits = row - word * 64;
    const std::uint64_t before = bits < 64 ? (std::uint64_t{1} << bits) - 1 : ~std::uint64_t{0};
    nulls += static_cast<std::size_t>(std::popcount(words[word] & before));
  }
  return row - nulls;
}

NullRows::Selection NullRows::select(std::span<const std::uint32_t> rows) const {
  Selection result;
  if (!any()) {
    result.positions.assign(rows.begin(), rows.end());
    return result;
  }
  result.positions.reserve(rows.size());
  result.targets.reserve(rows.size());
  const std::span<const std::uint64_t> words = words_;
  std::size_t nulls_before = 0;  // In the words before `word`.
  std::size_t word = 0;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const std::uint32_t row = rows[i];
    if (test(row)) {
      result.nulls.set(i);
      continue;
    }
    for (; word < row / 64 && word < words.size(); ++word) {
      nulls_before += static_cast<std::size_t>(std::popcount(words[word]));
    }
    std::size_t before = nulls_before;
    if (word < words.size() && word == row / 64) {
      const std::uint64_t below = (std::uint64_t{1} << (row % 64)) - 1;
      before += static_cast<std::size_t>(std::popcount(words[word] & below));
    }
    result.positions.push_back(static_cast<std::uint32_t>(row - before));
    result.targets.push_back(static_cast<std::uint32_t>(i));
  }
  return result;
}

}  // namespace lynxdb::segment
