// Bytes one after the other, decompressed on the way: what stdin and compressed files look like.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>

#include "platform/base/result.h"
#include "query/execution/execution.h"
#include "query/files/input_file.h"

namespace lynxdb::query {

// Belongs to one thread at a time. An error is final.
class ByteStream {
 public:
  virtual ~ByteStream() = default;

  // At least one byte, or 0 at the end. Waits for input; errors of the input, and kCorruption
  // (naming it) for compressed data that is damaged or ends early.
  virtual Result<std::size_t> read(std::span<char> out) = 0;
  // Whether `read` would return without waiting, as far as known.
  virtual bool ready() const = 0;
};

enum class Compression : std::uint8_t { kNone, kGzip, kZstd, kBzip2, kXz, kLzma };

// The largest window that zstd and xz write. It takes memory only as far as the data fills it.
inline constexpr int kWindowBitsMax = 31;

// Enough to tell them apart.
inline constexpr std::size_t kMagicBytes = 10;

// By magic bytes at the start of an input. `more_could_tell`: `start` is too short to be sure.
struct CompressionGuess {
  Compression compression = Compression::kNone;
  bool more_could_tell = false;
};
CompressionGuess guess_compression(std::span<const char> start);

// The input's bytes as they are. A seekable file is read by offset, so it can have several readers.
std::unique_ptr<ByteStream> stored_bytes(std::shared_ptr<InputFile> input,
                                         const Cancellation& cancellation);
// `start`, which was read from `rest`, and then `rest`, which may be null.
std::unique_ptr<ByteStream> prefixed_stream(std::string start, std::unique_ptr<ByteStream> rest);
// Undoes one layer. `name` is for errors.
std::unique_ptr<ByteStream> open_compressed(Compression compression,
                                            std::unique_ptr<ByteStream> input, std::string name,
                                            int window_bits_max = kWindowBitsMax);

// The input's bytes, decompressed when they are compressed. Waits for as many bytes as it takes
// to tell (one, for text). Both must outlive the stream.
Result<std::unique_ptr<ByteStream>> open_stream(std::shared_ptr<InputFile> input,
                                                const Cancellation& cancellation);

}  // namespace lynxdb::query
