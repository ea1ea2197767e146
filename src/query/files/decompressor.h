// What all compressed inputs share: a buffer of compressed bytes, refilled when it is used up.
#pragma once

#include <cstddef>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "query/files/byte_stream.h"

namespace lynxdb::query {

class Decompressor : public ByteStream {
 public:
  // `name` is the input's, for errors.
  Decompressor(std::unique_ptr<ByteStream> input, std::string name);

  Result<std::size_t> read(std::span<char> out) final;
  bool ready() const final { return used_ < size_ || input_->ready(); }
  std::uint64_t input_bytes() const final { return input_->input_bytes(); }

 protected:
  // Decompresses from pending() into `out`; calls consume. 0 = needs more input.
  virtual Result<std::size_t> decompress(std::span<char> out) = 0;
  // Whether the input may end here.
  virtual bool between_frames() const = 0;

  std::span<char> pending() { return std::span(buffer_).subspan(used_, size_ - used_); }
  void consume(std::size_t bytes) { used_ += bytes; }
  // Zeros between frames (tapes, and files padded to whole blocks).
  void skip_zeros() {
    while (!pending().empty() && pending().front() == '\0') consume(1);
  }
  Error corruption(std::string_view what) const;

 private:
  Result<bool> refill();

  std::unique_ptr<ByteStream> input_;
  const std::string name_;
  std::vector<char> buffer_;
  std::size_t used_ = 0;
  std::size_t size_ = 0;
};

std::unique_ptr<ByteStream> open_bzip2(std::unique_ptr<ByteStream> input, std::string name);
std::unique_ptr<ByteStream> open_xz(std::unique_ptr<ByteStream> input, std::string name);

}  // namespace lynxdb::query
