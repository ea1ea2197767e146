#include <bzlib.h>

#include <algorithm>
#include <utility>

#include "query/files/decompressor.h"

namespace lynxdb::query {
namespace {

class Bzip2Stream final : public Decompressor {
 public:
  Bzip2Stream(std::unique_ptr<ByteStream> input, std::string name)
      : Decompressor(std::move(input), std::move(name)) {
    begin_stream();
  }
  ~Bzip2Stream() override { BZ2_bzDecompressEnd(&state_); }
  Bzip2Stream(const Bzip2Stream&) = delete;
  Bzip2Stream& operator=(const Bzip2Stream&) = delete;

 private:
  void begin_stream() {
    state_ = {};
    LYNXDB_CHECK(BZ2_bzDecompressInit(&state_, 0, 0) == BZ_OK);
    ended_ = false;
  }

  Result<std::size_t> decompress(std::span<char> out) override {
    if (ended_) {
      // pbzip2 writes one stream after the other.
      skip_zeros();
      if (pending().empty()) return std::size_t{0};
      BZ2_bzDecompressEnd(&state_);
      begin_stream();
    }
    const std::span<char> in = pending();
    state_.next_in = in.data();
    state_.avail_in = static_cast<unsigned>(in.size());
    state_.next_out = out.data();
    state_.avail_out = static_cast<unsigned>(std::min<std::size_t>(out.size(), 1U << 30U));
    const unsigned room = state_.avail_out;
    const int outcome = BZ2_bzDecompress(&state_);
    consume(in.size() - state_.avail_in);
    if (outcome != BZ_OK && outcome != BZ_STREAM_END) return corruption("has damaged bzip2 data");
    ended_ = outcome == BZ_STREAM_END;
    return std::size_t{room - state_.avail_out};
  }
  bool between_frames() const override { return ended_; }

  bz_stream state_{};
  bool ended_ = false;
};

}  // namespace

std::unique_ptr<ByteStream> open_bzip2(std::unique_ptr<ByteStream> input, std::string name) {
  return std::make_unique<Bzip2Stream>(std::move(input), std::move(name));
}

}  // namespace lynxdb::query
