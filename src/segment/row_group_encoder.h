// Encodes the chunks of one row group on several threads. The bytes do not depend on how many.
#pragma once

#include <cstddef>
#include <functional>
#include <vector>

#include "event/event_batch.h"
#include "segment/chunk_codec.h"

namespace lynxdb::segment {

// As encode_row_group (row_group_codec.h), on the caller's thread and `threads` - 1 others, which
// have ended when it returns. One of them runs `beside`.
std::vector<EncodedChunk> encode_chunks(const event::EventBatch& batch, Compression compression,
                                        std::size_t threads, const std::function<void()>& beside);

}  // namespace lynxdb::segment
