#include "query/files/decompressor.h"

#include <utility>

namespace lynxdb::query {
namespace {

constexpr std::size_t kCompressedBytes = 128U << 10U;

}  // namespace

Decompressor::Decompressor(std::unique_ptr<ByteStream> input, std::string name)
    : input_(std::move(input)), name_(std::move(name)), buffer_(kCompressedBytes) {}

Result<std::size_t> Decompressor::read(std::span<char> out) {
  while (true) {
    const std::size_t n = TRY(decompress(out));
    if (n > 0) return n;
    if (used_ == size_ && !TRY(refill())) {
      if (between_frames()) return std::size_t{0};
      return corruption("ends in the middle of its compressed data");
    }
  }
}

Error Decompressor::corruption(std::string_view what) const {
  return {ErrorCode::kCorruption, name_ + " " + std::string(what)};
}

Result<bool> Decompressor::refill() {
  used_ = 0;
  size_ = TRY(input_->read(buffer_));
  return size_ > 0;
}

}  // namespace lynxdb::query
