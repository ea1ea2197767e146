// Unsigned numbers under a general compressor, which finds sequences that repeat and gives short
// codes to frequent values.
//
//   planes := page * ceil(count / 8192)
//   page   := size:u8 block * size        byte 0 of each number of the page, then byte 1, ...
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "platform/base/result.h"
#include "storage/segment/encoding/compression.h"
#include "storage/segment/encoding/payload.h"

namespace lynxdb::segment {

inline constexpr std::size_t kPlanePage = 8192;
// So many numbers tell whether compressing all of them is worth a try.
inline constexpr std::size_t kPlaneTrial = 2048;

// T is std::uint32_t or std::uint64_t.
template <typename T>
std::string byte_planes_of(std::span<const T> numbers);

// Whether `count` numbers may take less than `bytes_max`, to judge by some neighbours among them.
template <typename T>
bool planes_may_fit(std::span<const T> trial, std::size_t count, std::size_t bytes_max) {
  // A short trial has seen few of the sequences that repeat.
  const std::size_t allowed = trial.size() == count ? bytes_max : bytes_max + bytes_max / 8;
  return bytes_max > 0 && byte_planes_of(trial).size() * count < allowed * trial.size();
}

// Borrows its bytes. Belongs to one thread. Errors: kCorruption.
class BytePlanes {
 public:
  // `number_bytes`: the size of the type that the numbers will be decoded to.
  static Result<BytePlanes> parse(ChunkInput& in, std::size_t count, std::size_t number_bytes);

  std::size_t page_size(std::size_t page) const;
  void want_page(std::size_t page) const;
  // `out` has room for page_size(page) numbers.
  template <typename T>
  Result<> decode_page(std::size_t page, T* out) const;

 private:
  std::size_t count_ = 0;
  std::vector<CompressedBlock> planes_;
  std::vector<std::uint32_t> starts_{0};  // Each page's first plane, then the end of the last.
};

}  // namespace lynxdb::segment
