#include "query/files/byte_stream.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>
#include <vector>

#include "platform/base/text.h"
#include "platform/io/stream_decoder.h"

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
// The format has no magic; these are the settings of every preset.
constexpr std::string_view kLzmaStart = {"]\0\0", 3};
constexpr std::string_view kZstdMagic = "\x28\xb5\x2f\xfd";

// Before the frames a compressor may put one to skip (pzstd does): 16 magics, the first byte is
// 0x50 to 0x5f.
constexpr std::string_view kZstdSkippableMagic = "\x50\x2a\x4d\x18";
constexpr unsigned char kZstdSkippableMask = 0xf0;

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

 private:
  std::string start_;
  std::size_t used_ = 0;
  std::unique_ptr<ByteStream> rest_;
};

// Several streams may follow each other, as after `cat a.gz b.gz`.
class DecompressedStream final : public ByteStream {
 public:
  DecompressedStream(io::StreamFormat format, std::unique_ptr<ByteStream> input, std::string name,
                     int window_bits_max)
      : decoder_(io::StreamDecoder::open(format, window_bits_max)),
        may_be_padded_(format != io::StreamFormat::kZstd),
        input_(std::move(input)),
        name_(std::move(name)) {}

  Result<std::size_t> read(std::span<char> out) override {
    while (true) {
      // Zeros between streams (tapes, and files padded to whole blocks).
      if (may_be_padded_ && decoder_->is_between_streams())
        pending_ = base::trim_start(pending_, {"\0", 1});
      const Result<std::size_t> bytes = decoder_->decode(pending_, out);
      if (!bytes) return Error{ErrorCode::kCorruption, name_ + " " + bytes.error().message};
      if (*bytes > 0) return *bytes;
      if (pending_.empty()) pending_ = {buffer_.data(), TRY(input_->read(buffer_))};
      if (!pending_.empty()) continue;
      if (decoder_->is_between_streams()) return std::size_t{0};
      return Error{ErrorCode::kCorruption, name_ + " ends in the middle of its compressed data"};
    }
  }
  bool ready() const override { return !pending_.empty() || input_->ready(); }

 private:
  const std::unique_ptr<io::StreamDecoder> decoder_;
  const bool may_be_padded_;
  const std::unique_ptr<ByteStream> input_;
  const std::string name_;
  std::vector<char> buffer_ = std::vector<char>(128U << 10U);
  std::string_view pending_;  // Of buffer_.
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
        Magic{start, kLzmaStart, Compression::kLzma},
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
                                            std::unique_ptr<ByteStream> input, std::string name,
                                            int window_bits_max) {
  if (compression == Compression::kNone) return input;
  const io::StreamFormat format = compression == Compression::kGzip    ? io::StreamFormat::kGzip
                                  : compression == Compression::kZstd  ? io::StreamFormat::kZstd
                                  : compression == Compression::kBzip2 ? io::StreamFormat::kBzip2
                                  : compression == Compression::kLzma  ? io::StreamFormat::kLzma
                                                                       : io::StreamFormat::kXz;
  return std::make_unique<DecompressedStream>(format, std::move(input), std::move(name),
                                              window_bits_max);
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
