#include <lzma.h>

#include <utility>

#include "query/files/decompressor.h"

namespace lynxdb::query {
namespace {

// `xz -9` makes files that take 65 MB to read.
constexpr std::uint64_t kMemoryBytesMax = std::uint64_t{256} << 20U;

class XzStream final : public Decompressor {
 public:
  XzStream(std::unique_ptr<ByteStream> input, std::string name)
      : Decompressor(std::move(input), std::move(name)) {
    begin_stream();
  }
  ~XzStream() override { lzma_end(&state_); }
  XzStream(const XzStream&) = delete;
  XzStream& operator=(const XzStream&) = delete;

 private:
  void begin_stream() {
    LYNXDB_CHECK(lzma_stream_decoder(&state_, kMemoryBytesMax, 0) == LZMA_OK);
    ended_ = false;
  }

  Result<std::size_t> decompress(std::span<char> out) override {
    if (ended_) {
      skip_zeros();
      if (pending().empty()) return std::size_t{0};
      begin_stream();
    }
    const std::span<char> in = pending();
    state_.next_in = reinterpret_cast<const std::uint8_t*>(in.data());
    state_.avail_in = in.size();
    state_.next_out = reinterpret_cast<std::uint8_t*>(out.data());
    state_.avail_out = out.size();
    const lzma_ret outcome = lzma_code(&state_, LZMA_RUN);
    consume(in.size() - state_.avail_in);
    if (outcome == LZMA_MEMLIMIT_ERROR) return corruption("takes more than 256 MB to unpack");
    if (outcome != LZMA_OK && outcome != LZMA_STREAM_END && outcome != LZMA_BUF_ERROR)
      return corruption("has damaged xz data");
    ended_ = outcome == LZMA_STREAM_END;
    return out.size() - state_.avail_out;
  }
  bool between_frames() const override { return ended_; }

  lzma_stream state_ = LZMA_STREAM_INIT;
  bool ended_ = false;
};

}  // namespace

std::unique_ptr<ByteStream> open_xz(std::unique_ptr<ByteStream> input, std::string name) {
  return std::make_unique<XzStream>(std::move(input), std::move(name));
}

}  // namespace lynxdb::query
