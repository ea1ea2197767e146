#include "storage/segment/keys/key_block.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstring>
#include <memory>
#include <numeric>
#include <utility>

#include "platform/base/byte_block.h"

namespace lynxdb::segment::keys {
namespace {

constexpr unsigned kRiceParameterBits = 5;

LYNXDB_INLINE std::uint64_t low_bits(std::uint64_t value, unsigned bits) {
  return value & ((std::uint64_t{1} << bits) - 1);
}

LYNXDB_INLINE unsigned floor_log2(std::uint64_t value) { return 63 - std::countl_zero(value | 1U); }

// For `count` gaps that add up to `total`. Their unary parts then average under three bits.
LYNXDB_INLINE unsigned rice_parameter(std::uint64_t total, std::uint64_t count) {
  return floor_log2(total / count);
}

// The truncated binary code: the first `short_codes` numbers take `bits`, the others one more.
struct UniformCode {
  explicit UniformCode(std::uint64_t count)
      : bits(floor_log2(count)), short_codes((std::uint64_t{2} << bits) - count) {}
  unsigned bits;
  std::uint64_t short_codes;
  std::uint64_t long_pairs = (std::uint64_t{1} << bits) - short_codes;
};

// Lowest bit first. Writes up to eight bytes past end().
class CodeWriter {
 public:
  explicit CodeWriter(char* out) : out_(out) {}

  LYNXDB_INLINE void put(std::uint64_t value, unsigned bits) {
    pending_ |= value << used_;
    used_ += bits;
    std::memcpy(out_, &pending_, sizeof pending_);
    out_ += used_ / 8;
    pending_ >>= used_ & ~7U;
    used_ %= 8;
  }
  LYNXDB_INLINE void rice(std::uint64_t value, unsigned bits) {
    std::uint64_t zeros = value >> bits;
    for (; zeros > 16; zeros -= 16) put(0, 16);
    put((2 * low_bits(value, bits) + 1) << zeros, static_cast<unsigned>(zeros) + 1 + bits);
  }
  // Elias's gamma code of value + 1.
  LYNXDB_INLINE void gamma(std::uint64_t value) {
    const unsigned bits = floor_log2(value + 1);
    rice(bits, 0);
    put(low_bits(value + 1, bits), bits);
  }
  LYNXDB_INLINE void uniform(std::uint64_t value, const UniformCode& code) {
    put(value + (value >> code.bits) * code.short_codes,
        code.bits + unsigned{value >= code.short_codes});
  }
  const char* end() const { return out_ + (used_ + 7) / 8; }

 private:
  char* out_;
  std::uint64_t pending_ = 0;
  unsigned used_ = 0;
};

// Bits past the end read as ones, so every code ends. No result reaches 2^63.
class CodeReader {
 public:
  explicit CodeReader(std::string_view bytes) : bytes_(bytes) {}

  LYNXDB_INLINE std::uint64_t get(unsigned bits) {
    const std::uint64_t value = low_bits(peek(), bits);
    at_ += bits;
    return value;
  }
  LYNXDB_INLINE std::uint64_t rice(unsigned bits) {
    std::uint32_t skipped = 0;
    std::uint64_t word = peek();
    for (; low_bits(word, 16) == 0; word = peek()) {
      skipped += 16;
      at_ += 16;
    }
    const unsigned zeros = std::countr_zero(word);
    at_ += zeros + 1 + bits;
    return std::uint64_t{skipped + zeros} << bits | low_bits(word >> zeros >> 1U, bits);
  }
  LYNXDB_INLINE std::uint64_t gamma() {
    const auto bits = static_cast<unsigned>(std::min<std::uint64_t>(rice(0), 32));
    return (std::uint64_t{1} << bits) + get(bits) - 1;
  }
  LYNXDB_INLINE std::uint64_t uniform(const UniformCode& code) {
    const std::uint64_t word = peek();
    const std::uint64_t low = low_bits(word, code.bits);
    const std::uint64_t is_long = low >= code.short_codes ? 1 : 0;
    at_ += code.bits + is_long;
    return low + (word >> code.bits & is_long) * code.long_pairs;
  }
  bool is_at_end() const { return (at_ + 7) / 8 == bytes_.size(); }

 private:
  // At least 57 bits.
  LYNXDB_INLINE std::uint64_t peek() const {
    std::uint64_t word = UINT64_MAX;
    if (at_ / 8 + sizeof word <= bytes_.size()) [[likely]] {
      std::memcpy(&word, &bytes_[at_ / 8], sizeof word);
    } else {
      for (std::size_t i = bytes_.size(); i > at_ / 8; --i)
        word = word << 8U | static_cast<unsigned char>(bytes_[i - 1]);
    }
    return word >> at_ % 8;
  }

  std::string_view bytes_;
  std::size_t at_ = 0;
};

LYNXDB_INLINE void put_list(std::span<const Posting> list, std::size_t row_groups,
                            CodeWriter& out) {
  out.gamma(list.size() - 2);
  if (list.size() == row_groups) return;
  const unsigned bits = rice_parameter(row_groups - list.size(), list.size());
  std::uint32_t next = 0;
  for (const Posting posting : list) {
    out.rice(row_group_of(posting) - next, bits);
    next = row_group_of(posting) + 1;
  }
}

// Returns how many postings it wrote, or 0 for bad bytes.
LYNXDB_INLINE std::size_t get_list(CodeReader& in, Key key, std::size_t row_groups,
                                   std::span<Posting> room) {
  const std::uint64_t count = in.gamma() + 2;
  if (count > room.size() || count > row_groups) return 0;
  const unsigned bits = rice_parameter(row_groups - count, count);
  std::uint64_t next = 0;
  for (Posting& posting : room.first(count)) {
    if (count < row_groups) next += in.rice(bits);
    if (next >= row_groups) return 0;
    posting = make_posting(key, next++);
  }
  return count;
}

LYNXDB_INLINE bool pays_to_favour(std::span<const Posting> postings, const RowGroupCodes& groups) {
  if (groups.favoured.empty()) return false;
  const std::span<const Posting> sample =
      postings.first(std::min<std::size_t>(postings.size(), 64));
  const auto hits = std::ranges::count_if(sample, [&](Posting posting) {
    return groups.places[row_group_of(posting)] < groups.favoured.size();
  });
  return hits * floor_log2(groups.count) >
         std::ssize(sample) * floor_log2(groups.favoured.size() + 1);
}

// Runs of keys with one row group alternate with single keys that have a list.
LYNXDB_INLINE const char* put_postings(std::span<const Posting> postings,
                                       const RowGroupCodes& groups, char* room) {
  const std::size_t size = postings.size();
  const auto repeats = [&](std::size_t i) { return key_of(postings[i] ^ postings[i - 1]) == 0; };
  std::size_t keys = size;
  for (std::size_t i = 1; i < size; ++i) keys -= repeats(i) ? 1 : 0;
  Key next = key_of(postings.front());
  const unsigned bits =
      std::min(rice_parameter(key_of(postings.back()) + 1 - next - keys, keys), 31U);
  const UniformCode code(groups.count);
  CodeWriter out(room);
  out.gamma(size - 1);
  out.put(bits, kRiceParameterBits);
  const bool favours = pays_to_favour(postings, groups);
  const std::size_t escape = groups.favoured.size();
  const UniformCode place_code(escape + 1);
  out.put(favours ? 1 : 0, 1);
  for (std::size_t at = 0; at < size;) {
    std::size_t end = at + 1;
    while (end < size && !repeats(end)) ++end;
    const std::size_t list = end == size ? size : end - 1;
    for (out.gamma(list - at); at < list; ++at) {
      out.rice(key_of(postings[at]) - next, bits);
      next = key_of(postings[at]) + 1;
      const std::size_t place = favours ? groups.places[row_group_of(postings[at])] : escape;
      if (favours) out.uniform(place, place_code);
      if (place == escape && groups.count > 1) out.uniform(row_group_of(postings[at]), code);
    }
    if (at == size) break;
    out.rice(key_of(postings[at]) - next, bits);
    next = key_of(postings[at]) + 1;
    while (end < size && repeats(end)) ++end;
    put_list(postings.subspan(at, end - at), groups.count, out);
    at = end;
  }
  return out.end();
}

LYNXDB_INLINE bool get_postings(CodeReader in, Key next, const RowGroupCodes& groups,
                                std::span<Posting> room) {
  const auto bits = static_cast<unsigned>(in.get(kRiceParameterBits));
  const UniformCode code(groups.count);
  const bool favours = in.get(1) == 1;
  const std::span<const std::uint32_t> favoured = groups.favoured;
  const UniformCode place_code(favoured.size() + 1);
  while (!room.empty()) {
    const std::uint64_t singles = in.gamma();
    if (singles > room.size()) return false;
    for (Posting& posting : room.first(singles)) {
      next += in.rice(bits);
      if (next > kKeyMax) return false;
      const std::size_t place = favours ? in.uniform(place_code) : favoured.size();
      posting = make_posting(next++, place < favoured.size() ? favoured[place] : in.uniform(code));
    }
    room = room.subspan(singles);
    if (room.empty()) break;
    next += in.rice(bits);
    const std::size_t count = next > kKeyMax ? 0 : get_list(in, next++, groups.count, room);
    if (count == 0) return false;
    room = room.subspan(count);
  }
  return in.is_at_end();
}

LYNXDB_TARGET_AVX2 const char* put_postings_avx2(std::span<const Posting> postings,
                                                 const RowGroupCodes& groups, char* room) {
  return put_postings(postings, groups, room);
}

LYNXDB_TARGET_AVX2 bool get_postings_avx2(CodeReader in, Key next, const RowGroupCodes& groups,
                                          std::span<Posting> room) {
  return get_postings(in, next, groups, room);
}

}  // namespace

void RowGroupCodes::fit(std::span<const Posting> sample) {
  std::vector<std::int64_t> uses(count);
  for (const Posting posting : sample) ++uses[row_group_of(posting)];
  favoured.resize(count);
  std::iota(favoured.begin(), favoured.end(), 0U);
  std::ranges::sort(favoured, {},
                    [&](std::uint32_t group) { return std::pair(-uses[group], group); });
  std::size_t best = 0;
  double best_saving = 0;
  double hits = 0;
  for (std::size_t size = 1; size < count / 2; ++size) {
    hits += static_cast<double>(uses[favoured[size - 1]]);
    const double saving =
        hits * std::log2(count) - static_cast<double>(sample.size()) * std::log2(size + 1);
    if (saving <= best_saving) continue;
    best = size;
    best_saving = saving;
  }
  favoured.resize(best);
  places.assign(best == 0 ? 0 : count, static_cast<std::uint32_t>(best));
  for (std::uint32_t place = 0; place < best; ++place) places[favoured[place]] = place;
}

std::string encode_block(std::span<const Posting> postings, const RowGroupCodes& groups) {
  constexpr std::size_t kPostingBytesMax = 14;
  const auto room = std::make_unique_for_overwrite<char[]>(kPostingBytesMax * postings.size() + 32);
  const char* const end = base::has_avx2() ? put_postings_avx2(postings, groups, room.get())
                                           : put_postings(postings, groups, room.get());
  return {room.get(), static_cast<std::size_t>(end - room.get())};
}

bool decode_block(std::string_view bytes, Key first, const RowGroupCodes& groups,
                  std::vector<Posting>& postings) {
  CodeReader in(bytes);
  const std::uint64_t count = in.gamma() + 1;
  if (groups.count == 0 || count > kBlockPostings + groups.count || first > kKeyMax) return false;
  postings.resize(count);
  return base::has_avx2() ? get_postings_avx2(in, first, groups, postings)
                          : get_postings(in, first, groups, postings);
}

}  // namespace lynxdb::segment::keys
