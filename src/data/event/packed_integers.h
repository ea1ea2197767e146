// Runs of unsigned integers at the least of 1, 2, 4 or 8 bytes each.
//
//   packed := width:u8  value:u8[width] * count      width is 1, 2, 4 or 8; little-endian
//
// Never 0 bytes: every value that a reader makes room for costs the writer at least one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/column.h"
#include "platform/base/bytes.h"

namespace lynxdb::event {

// Bytes of each value; `bits` has all bits of all values.
inline std::uint8_t packed_width(std::uint64_t bits) {
  return bits <= 0xff ? 1 : bits <= 0xffff ? 2 : bits <= 0xffffffff ? 4 : 8;
}

// `value_at(i)` gives the i-th value, twice. Those that `nulls` names are 0, and not asked for.
template <typename ValueAt>
void put_packed_present(std::size_t count, const NullBitmap& nulls, ValueAt value_at,
                        std::string& out) {
  std::uint64_t bits = 0;
  nulls.for_each_present(count, [&](std::size_t i) { bits |= value_at(i); });
  const std::uint8_t width = packed_width(bits);
  base::put_fixed(width, out);
  const std::size_t begin = out.size();
  out.resize(begin + count * width);
  const auto pack_as = [&, to = out.data() + begin]<typename Stored>(Stored) {
    nulls.for_each_present(count, [to, value_at](std::size_t i) {
      const auto value = static_cast<Stored>(value_at(i));
      std::memcpy(to + i * sizeof value, &value, sizeof value);
    });
  };
  if (width == 1) return pack_as(std::uint8_t{});
  if (width == 2) return pack_as(std::uint16_t{});
  if (width == 4) return pack_as(std::uint32_t{});
  pack_as(std::uint64_t{});
}

template <typename ValueAt>
void put_packed(std::size_t count, ValueAt value_at, std::string& out) {
  put_packed_present(count, NullBitmap(), value_at, out);
}

template <typename Stored, typename T>
void unpack(std::string_view bytes, std::vector<T>& out) {
  const std::size_t count = bytes.size() / sizeof(Stored);
  for (std::size_t i = 0; i < count; ++i) {
    Stored value{};
    std::memcpy(&value, bytes.data() + i * sizeof(Stored), sizeof(Stored));
    out[i] = static_cast<T>(value);
  }
}

// `count` values; none, and a failed reader, when they are not there or do not fit T.
template <typename T>
std::vector<T> take_packed(base::ByteReader& in, std::size_t count) {
  const auto width = in.fixed<std::uint8_t>();
  const bool known = width == 1 || width == 2 || width == 4 || width == 8;
  if (!known || width > sizeof(T) || count > in.remaining() / width) {
    in.fail();
    return {};
  }
  const std::string_view bytes = in.take(count * width);
  std::vector<T> values(count);
  if (width == 1) unpack<std::uint8_t>(bytes, values);
  if (width == 2) unpack<std::uint16_t>(bytes, values);
  if (width == 4) unpack<std::uint32_t>(bytes, values);
  if (width == 8) unpack<std::uint64_t>(bytes, values);
  return values;
}

}  // namespace lynxdb::event
