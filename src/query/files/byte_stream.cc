#include "query/files/byte_stream.h"

#include <zlib.h>
#include <zstd.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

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

class PlainStream : public ByteStream {
 public:
  PlainStream(std::shared_ptr<InputFile> input, const Cancellation& cancellation)
      : input_(std::move(input)), cancellation_(cancellation) {}

  Result<std::size_t> read(std::span<char> out) override {
    TRY(cancellation_.check());
    if (std::exchange(saw_end_, false)) return std::size_t{0};
    const bool by_offset = input_->seekable();
    const std::size_t n =
        TRY(by_offset ? input_->read_at(bytes_, out) : input_->read(out, cancellation_));
    saw_end_ = by_offset && n > 0 && n < out.size();
    bytes_ += n;
    return n;
  }
  bool ready() const override { return input_->seekable() || input_->ready(); }
  std::uint64_t input_bytes() const override { return bytes_; }

 private:
  std::shared_ptr<InputFile> input_;
  std::uint64_t bytes_ = 0;
  bool saw_end_ = false;  // Saves a system call for each file.
  const Cancellation& cancellation_;
};

class PrefixedStream : public ByteStream {
 public:
  PrefixedStream(std::string start, std::unique_ptr<ByteStream> rest)
      : start_(std::move(start)), rest_(std::move(rest)) {}

  Result<std::size_t> read(std::span<char> out) override {
    if (used_ == start_.size() && rest_ != nullptr) return rest_->read(out);
    const std::size_t n = start_.copy(out.data(), out.size(), used_);
    used_ += n;
    return n;
  }
  bool ready() const override {
    return used_ < start_.size() || rest_ == nullptr || rest_->ready();
  }
  std::uint64_t input_bytes() const override {
    return rest_ == nullptr ? used_ : rest_->input_bytes();
  }

 private:
  std::string start_;
  std::size_t used_ = 0;
  std::unique_ptr<ByteStream> rest_;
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

std::unique_ptr<ByteStream> stored_bytes(std::shared_ptr<InputFile> input,
                                         const Cancellation& cancellation) {
  return std::make_unique<PlainStream>(std::move(input), cancellation);
}

std::unique_ptr<ByteStream> prefixed_stream(std::string start, std::unique_ptr<ByteStream> rest) {
  return std::make_unique<PrefixedStream>(std::move(start), std::move(rest));
}

std::unique_ptr<ByteStream> open_compressed(Compression compression,
                                            std::unique_ptr<ByteStream> input, std::string name) {
  switch (compression) {
    case Compression::kNone:
      break;
    case Compression::kGzip:
      return std::make_unique<GzipStream>(std::move(input), std::move(name));
    case Compression::kZstd:
      return std::make_unique<ZstdStream>(std::move(input), std::move(name));
    case Compression::kBzip2:
      return open_bzip2(std::move(input), std::move(name));
    case Compression::kXz:
      return open_xz(std::move(input), std::move(name));
  }
  return input;
}

Result<std::unique_ptr<ByteStream>> open_stream(std::shared_ptr<InputFile> input,
                                                const Cancellation& cancellation) {
  std::string name = input->name();
  std::unique_ptr<ByteStream> bytes = stored_bytes(std::move(input), cancellation);
  std::array<char, kMagicBytes> start{};
  std::size_t size = 0;
  CompressionGuess guess{.more_could_tell = true};
  while (guess.more_could_tell && size < start.size()) {
    const std::size_t n = TRY(bytes->read(std::span(start).subspan(size)));
    if (n == 0) break;
    size += n;
    guess = guess_compression(std::span(start).first(size));
  }
  return open_compressed(guess.compression, prefixed_stream({start.data(), size}, std::move(bytes)),
                         std::move(name));
}

}  // namespace lynxdb::query
