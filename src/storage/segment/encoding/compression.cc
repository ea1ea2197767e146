#include "storage/segment/encoding/compression.h"

#include <lz4.h>
#include <zstd.h>

#include <cstring>
#include <memory>

#include "platform/base/c_ptr.h"
#include "platform/base/check.h"
#include "storage/segment/encoding/limits.h"

namespace lynxdb::segment {
namespace {

// A context is costly to make: one for each thread, kept.
ZSTD_CCtx* compressor() {
  thread_local const base::CPtr<ZSTD_CCtx, ZSTD_freeCCtx> context(ZSTD_createCCtx());
  LYNXDB_CHECK(context != nullptr);
  return context.get();
}

ZSTD_DCtx* decompressor() {
  thread_local const base::CPtr<ZSTD_DCtx, ZSTD_freeDCtx> context(ZSTD_createDCtx());
  LYNXDB_CHECK(context != nullptr);
  return context.get();
}

struct CompressedBytes {
  std::unique_ptr<char[]> bytes;  // Not zeroed: most of it is never touched.
  std::size_t size = 0;           // 0 if they were not compressed.
};

CompressedBytes compressed(std::string_view bytes, Compression method, int zstd_level) {
  CompressedBytes out;
  if (method == Compression::kLz4 && bytes.size() <= LZ4_MAX_INPUT_SIZE) {
    const int size = static_cast<int>(bytes.size());
    const int room = LZ4_compressBound(size);
    out.bytes = std::make_unique_for_overwrite<char[]>(static_cast<std::size_t>(room));
    out.size =
        static_cast<std::size_t>(LZ4_compress_default(bytes.data(), out.bytes.get(), size, room));
  } else if (method == Compression::kZstd) {
    const std::size_t room = ZSTD_compressBound(bytes.size());
    out.bytes = std::make_unique_for_overwrite<char[]>(room);
    const std::size_t written = ZSTD_compressCCtx(compressor(), out.bytes.get(), room, bytes.data(),
                                                  bytes.size(), zstd_level);
    out.size = ZSTD_isError(written) != 0 ? 0 : written;
  }
  return out;
}

template <typename Take>
Result<CompressedBlock> take_block(base::ByteReader& in, std::size_t size_max, const Take& stored) {
  CompressedBlock block;
  const auto method = in.fixed<std::uint8_t>();
  const std::uint64_t size = in.varint();
  block.stored = stored();
  if (in.failed()) return corrupt("a compressed block ends early");
  if (method > static_cast<std::uint8_t>(Compression::kZstd)) {
    return corrupt("unknown compression");
  }
  if (size > size_max) return corrupt("a compressed block of impossible size");
  block.method = static_cast<Compression>(method);
  block.size = static_cast<std::size_t>(size);
  if (block.method == Compression::kNone && block.size != block.stored.size()) {
    return corrupt("a stored block of the wrong size");
  }
  return block;
}

}  // namespace

void put_compressed(std::string_view bytes, Compression method, std::string& out, int zstd_level) {
  const CompressedBytes smaller =
      bytes.empty() ? CompressedBytes() : compressed(bytes, method, zstd_level);
  const bool stored = smaller.size == 0 || smaller.size >= bytes.size();
  base::put_fixed(static_cast<std::uint8_t>(stored ? Compression::kNone : method), out);
  base::put_varint(bytes.size(), out);
  base::put_string(stored ? bytes : std::string_view(smaller.bytes.get(), smaller.size), out);
}

Result<CompressedBlock> take_compressed(base::ByteReader& in, std::size_t size_max) {
  return take_block(in, size_max, [&] { return Payload(in.string()); });
}

Result<CompressedBlock> take_movable_block(ChunkInput& in, std::size_t size_max) {
  return take_block(in, size_max, [&] { return in.payload(in.varint()); });
}

Result<void> decompress(const CompressedBlock& block, char* out) {
  const std::string_view from = TRY(block.stored.read());
  switch (block.method) {
    case Compression::kNone:
      if (!from.empty()) std::memcpy(out, from.data(), from.size());
      return {};
    case Compression::kLz4: {
      if (from.size() > LZ4_MAX_INPUT_SIZE || block.size > LZ4_MAX_INPUT_SIZE) break;
      const int size = LZ4_decompress_safe(from.data(), out, static_cast<int>(from.size()),
                                           static_cast<int>(block.size));
      if (size >= 0 && static_cast<std::size_t>(size) == block.size) return {};
      break;
    }
    case Compression::kZstd: {
      const std::size_t size =
          ZSTD_decompressDCtx(decompressor(), out, block.size, from.data(), from.size());
      if (ZSTD_isError(size) == 0 && size == block.size) return {};
      break;
    }
  }
  return corrupt("a damaged compressed block");
}

Result<void> decompress_front(const CompressedBlock& block, std::size_t bytes, char* out) {
  const std::string_view from = TRY(block.stored.read());
  if (block.method != Compression::kLz4 || bytes >= block.size ||
      from.size() > LZ4_MAX_INPUT_SIZE || block.size > LZ4_MAX_INPUT_SIZE)
    return decompress(block, out);
  if (bytes == 0) return {};
  const int size =
      LZ4_decompress_safe_partial(from.data(), out, static_cast<int>(from.size()),
                                  static_cast<int>(bytes), static_cast<int>(block.size));
  if (size < static_cast<int>(bytes)) return corrupt("a damaged compressed block");
  return {};
}

}  // namespace lynxdb::segment
