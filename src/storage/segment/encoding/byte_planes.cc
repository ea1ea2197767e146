#include "storage/segment/encoding/byte_planes.h"

#include <algorithm>
#include <array>
#include <bit>

#include "storage/segment/encoding/limits.h"

namespace lynxdb::segment {

template <typename T>
std::string byte_planes_of(std::span<const T> numbers) {
  std::string out;
  std::array<char, kPlanePage> plane;
  for (std::size_t first = 0; first < numbers.size(); first += kPlanePage) {
    const auto page = numbers.subspan(first, std::min(kPlanePage, numbers.size() - first));
    T bits = 0;
    for (const T number : page) bits |= number;
    const auto planes = static_cast<std::uint8_t>((std::bit_width(bits) + 7) / 8);
    base::put_fixed(planes, out);
    for (unsigned byte = 0; byte < planes; ++byte) {
      for (std::size_t i = 0; i < page.size(); ++i)
        plane[i] = static_cast<char>(page[i] >> (8 * byte));
      put_compressed({plane.data(), page.size()}, Compression::kZstd, out);
    }
  }
  return out;
}

template std::string byte_planes_of(std::span<const std::uint32_t>);
template std::string byte_planes_of(std::span<const std::uint64_t>);

Result<BytePlanes> BytePlanes::parse(ChunkInput& in, std::size_t count, std::size_t number_bytes) {
  if (count > kFreeValuesMax) return corrupt("too many compressed numbers");
  BytePlanes result;
  result.count_ = count;
  for (std::size_t page = 0; page * kPlanePage < count; ++page) {
    const auto planes = in.fixed<std::uint8_t>();
    if (in.failed() || planes > number_bytes) return corrupt("an impossible number of byte planes");
    for (unsigned byte = 0; byte < planes; ++byte) {
      result.planes_.push_back(TRY(take_movable_block(in, kPlanePage)));
      if (result.planes_.back().size != result.page_size(page))
        return corrupt("a byte plane of the wrong size");
    }
    result.starts_.push_back(static_cast<std::uint32_t>(result.planes_.size()));
  }
  return result;
}

std::size_t BytePlanes::page_size(std::size_t page) const {
  return std::min(kPlanePage, count_ - page * kPlanePage);
}

void BytePlanes::want_page(std::size_t page) const {
  for (std::size_t i = starts_[page]; i < starts_[page + 1]; ++i) planes_[i].stored.want();
}

template <typename T>
Result<> BytePlanes::decode_page(std::size_t page, T* out) const {
  const std::size_t size = page_size(page);
  if (starts_[page] == starts_[page + 1]) std::fill_n(out, size, T{0});
  std::array<char, kPlanePage> plane;
  for (unsigned byte = 0; starts_[page] + byte < starts_[page + 1]; ++byte) {
    TRY(decompress(planes_[starts_[page] + byte], plane.data()));
    if (byte == 0) {
      for (std::size_t i = 0; i < size; ++i) out[i] = static_cast<unsigned char>(plane[i]);
      continue;
    }
    for (std::size_t i = 0; i < size; ++i)
      out[i] |= T{static_cast<unsigned char>(plane[i])} << (8 * byte);
  }
  return {};
}

template Result<> BytePlanes::decode_page(std::size_t, std::uint32_t*) const;
template Result<> BytePlanes::decode_page(std::size_t, std::uint64_t*) const;

}  // namespace lynxdb::segment
