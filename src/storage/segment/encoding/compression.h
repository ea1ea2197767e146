// Blocks of bytes under a general compressor.
//
//   block := method:u8 size:varint stored:varint byte * stored     size: bytes when decompressed
//
// Method 0 none, 1 lz4, 2 zstd. What does not shrink is stored as it is.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "platform/base/bytes.h"
#include "platform/base/result.h"
#include "storage/segment/chunk_codec.h"
#include "storage/segment/encoding/payload.h"

namespace lynxdb::segment {

// Level 1 is three times as fast as zstd's default and gives away a tenth of the size on logs.
void put_compressed(std::string_view bytes, Compression method, std::string& out,
                    int zstd_level = 1);

// A block that was found in its place but not decompressed. Borrows its bytes.
struct CompressedBlock {
  Compression method = Compression::kNone;
  std::size_t size = 0;
  Payload stored;
};

// Errors: kCorruption, also for more than `size_max` bytes.
Result<CompressedBlock> take_compressed(base::ByteReader& in, std::size_t size_max);
// The same for a block whose bytes may lie in the body of a chunk.
Result<CompressedBlock> take_movable_block(ChunkInput& in, std::size_t size_max);

// Writes block.size bytes to `out`. Errors: kCorruption, those of Payload::read.
Result<void> decompress(const CompressedBlock& block, char* out);
// The same for a reader of only its first `bytes`: the rest may be left unwritten and unchecked.
Result<void> decompress_front(const CompressedBlock& block, std::size_t bytes, char* out);

}  // namespace lynxdb::segment
