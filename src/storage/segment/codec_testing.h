// For tests, fuzzers and benchmarks: encodes and decodes chunks in one step.
#pragma once

#include <string_view>
#include <vector>

#include "storage/segment/chunk_codec.h"
#include "storage/segment/row_group_encoder.h"

namespace lynxdb::segment {

inline Result<event::ColumnPtr> decode_chunk(std::string_view bytes,
                                             const event::Column::Owner& owner,
                                             const event::EventBatch* siblings = nullptr) {
  return TRY(ChunkReader::open(bytes, owner)).column(siblings);
}

inline std::vector<EncodedChunk> encode_row_group(const event::EventBatch& batch,
                                                  Compression compression) {
  return encode_fields(batch, {.compression = compression}, [] {});
}

}  // namespace lynxdb::segment
