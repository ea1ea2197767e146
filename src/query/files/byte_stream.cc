#include "query/files/byte_stream.h"

#include <zlib.h>
#include <zstd.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <string_view>
#include <utility>
#include <vector>

#include "query/files/decompressor.h"

namespace lynxdb::query {
namespace {

constexpr std::string_view kGzipMagic = "\x1f\x8b";
// With blocks of 900 KB; an empty file has no block.
constexpr std::string_view kBzip2Magic = "BZh91AY&SY";
constexpr std::string_view kEmptyBzip2Magic = "BZh9\x17\x72\x45\x38\x50\x90";
constexpr std::string_view kXzMagic = {
    "\xfd"
    "7zXZ\0",
    6};
constexpr std::string_view kZstdMagic = "\x28\xb5\x2f\xfd";

// Before the frames a compressor may put one to skip (pzstd does): 16 magics, the first byte is
// 0x50 to 0x5f.
constexpr std::string_view kZstdSkippableMagic = "\x50\x2a\x4d\x18";
constexpr unsigned char kZstdSkippableMask = 0xf0;

// Memory that a zstd frame may ask for: 2^27 = 128 MB, what `zstd` itself accepts without a flag.
constexpr int kZstdWindowLogMax = 27;

// The input as it is, with the bytes that were read to look at its magic given back first.
class PlainStream : public ByteStream {
 public:
  PlainStream(std::shared_ptr<InputFile> input, std::vector<char> start,
              const Cancellation& cancellation)
      : input_(std::move(input)), start_(std::move(start)), cancellation_(cancellation) {}

  Result<std::size_t> read(std::span<char> out) override {
    std::size_t n = std::min(out.size(), start_.size() - start_used_);
    if (n > 0) {
      std::memcpy(out.data(), start_.data() + start_used_, n);
      start_used_ += n;
    } else {
      n = TRY(input_->read(out, cancellation_));
    }
    bytes_ += n;
    return n;
  }
  bool ready() const override { return start_used_ < start_.size() || input_->ready(); }
  std::uint64_t input_bytes() const override { return bytes_; }

 private:
  std::shared_ptr<InputFile> input_;
  std::vector<char> start_;
  std::size_t start_used_ = 0;
  std::uint64_t bytes_ = 0;
  const Cancellation& cancellation_;
};

class GzipStream : public Decompressor {
 public:
  GzipStream(std::unique_ptr<ByteStream> input, std::string name)
      : Decompressor(std::move(input), std::move(name)) {
    constexpr int kGzipOnly = 16;
    LYNXDB_CHECK(inflateInit2(&state_, MAX_WBITS + kGzipOnly) == Z_OK);
  }
  ~GzipStream() override { inflateEnd(&state_); }
  GzipStream(const GzipStream&) = delete;
  GzipStream& operator=(const GzipStream&) = delete;

 protected:
  Result<std::size_t> decompress(std::span<char> out) override {
    if (member_ended_ && !start_member()) return std::size_t{0};
    const std::span<char> in = pending();
    state_.next_in = reinterpret_cast<Bytef*>(in.data());
    state_.avail_in = static_cast<uInt>(in.size());
    state_.next_out = reinterpret_cast<Bytef*>(out.data());
    state_.avail_out = static_cast<uInt>(std::min<std::size_t>(out.size(), 1U << 30U));
    const uInt room = state_.avail_out;
    const int outcome = inflate(&state_, Z_NO_FLUSH);
    consume(in.size() - state_.avail_in);
    if (outcome != Z_OK && outcome != Z_STREAM_END && outcome != Z_BUF_ERROR) {
      return corruption("has damaged gzip data");
    }
    member_ended_ = outcome == Z_STREAM_END;
    return std::size_t{room - state_.avail_out};
  }
  bool between_frames() const override { return member_ended_; }

 private:
  // A gzip file may be several one after the other (`cat a.gz b.gz`), padded with zeros (tapes).
  bool start_member() {
    skip_zeros();
    if (pending().empty()) return false;
    inflateReset(&state_);
    member_ended_ = false;
    return true;
  }

  z_stream state_{};
  bool member_ended_ = false;
};

class ZstdStream : public Decompressor {
 public:
  ZstdStream(std::unique_ptr<ByteStream> input, std::string name)
      : Decompressor(std::move(input), std::move(name)), state_(ZSTD_createDStream()) {
    LYNXDB_CHECK(state_ != nullptr);
    ZSTD_DCtx_setParameter(state_, ZSTD_d_windowLogMax, kZstdWindowLogMax);
  }
  ~ZstdStream() override { ZSTD_freeDStream(state_); }
  ZstdStream(const ZstdStream&) = delete;
  ZstdStream& operator=(const ZstdStream&) = delete;

 protected:
  Result<std::size_t> decompress(std::span<char> out) override {
    const std::span<char> compressed = pending();
    if (compressed.empty() && !output_left_) return std::size_t{0};
    ZSTD_inBuffer in{.src = compressed.data(), .size = compressed.size(), .pos = 0};
    ZSTD_outBuffer decompressed{.dst = out.data(), .size = out.size(), .pos = 0};
    const std::size_t outcome = ZSTD_decompressStream(state_, &decompressed, &in);
    consume(in.pos);
    if (ZSTD_isError(outcome) != 0) {
      return corruption(std::string("has damaged zstd data: ") + ZSTD_getErrorName(outcome));
    }
    frame_ended_ = outcome == 0;
    output_left_ = outcome != 0 && decompressed.pos == decompressed.size;
    return decompressed.pos;
  }
  bool between_frames() const override { return frame_ended_; }

 private:
  ZSTD_DStream* state_;
  bool frame_ended_ = false;
  bool output_left_ = false;  // The frame may have more to give without further input.
};

bool starts_like(std::string_view start, std::string_view magic) {
  const std::size_t n = std::min(start.size(), magic.size());
  return start.substr(0, n) == magic.substr(0, n);
}

}  // namespace

CompressionGuess guess_compression(std::span<const char> bytes) {
  const std::string start(bytes.data(), bytes.size());
  std::string bzip2 = start;
  if (bzip2.size() > 3 && bzip2[3] >= '1' && bzip2[3] <= '9') bzip2[3] = '9';
  std::string skippable = start;
  if (!start.empty())
    skippable[0] = static_cast<char>(static_cast<unsigned char>(start[0]) & kZstdSkippableMask);
  struct Magic {
    const std::string& start;
    std::string_view bytes;
    Compression compression;
  };
  for (const Magic& magic :
       {Magic{start, kGzipMagic, Compression::kGzip}, Magic{start, kZstdMagic, Compression::kZstd},
        Magic{start, kXzMagic, Compression::kXz}, Magic{bzip2, kBzip2Magic, Compression::kBzip2},
        Magic{bzip2, kEmptyBzip2Magic, Compression::kBzip2},
        Magic{skippable, kZstdSkippableMagic, Compression::kZstd}}) {
    if (!starts_like(magic.start, magic.bytes)) continue;
    if (start.size() >= magic.bytes.size()) return {.compression = magic.compression};
    return {.more_could_tell = true};
  }
  return {};
}

Result<std::unique_ptr<ByteStream>> open_stream(std::shared_ptr<InputFile> input,
                                                const Cancellation& cancellation) {
  std::array<char, kMagicBytes> start{};
  std::size_t size = 0;
  CompressionGuess guess{.more_could_tell = true};
  while (guess.more_could_tell && size < start.size()) {
    const std::size_t n = TRY(input->read(std::span(start).subspan(size), cancellation));
    if (n == 0) break;
    size += n;
    guess = guess_compression(std::span(start).first(size));
  }
  std::string name = input->name();
  std::unique_ptr<ByteStream> plain = std::make_unique<PlainStream>(
      std::move(input),
      std::vector<char>(start.begin(), start.begin() + static_cast<std::ptrdiff_t>(size)),
      cancellation);
  switch (guess.compression) {
    case Compression::kNone:
      break;
    case Compression::kGzip:
      return std::unique_ptr<ByteStream>(
          std::make_unique<GzipStream>(std::move(plain), std::move(name)));
    case Compression::kZstd:
      return std::unique_ptr<ByteStream>(
          std::make_unique<ZstdStream>(std::move(plain), std::move(name)));
    case Compression::kBzip2:
      return open_bzip2(std::move(plain), std::move(name));
    case Compression::kXz:
      return open_xz(std::move(plain), std::move(name));
  }
  return plain;
}

}  // namespace lynxdb::query
