// Encodes the chunks of one row group on several threads. The bytes do not depend on how many.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <unordered_map>
#include <vector>

#include "data/event/event_batch.h"
#include "storage/segment/chunk_codec.h"
#include "storage/segment/encoding/template_memory.h"

namespace lynxdb::segment {

// By the names of columns.
using TemplateMemories = std::unordered_map<std::string, TemplateMemory>;

struct FieldOptions {
  Compression compression = Compression::kZstd;
  std::size_t threads = 1;
  // Of the row group before; is left with those of this one.
  TemplateMemories* memories = nullptr;
};

// One chunk for each field of `batch`, in their order. Texts may refer to other columns; `_raw` of
// JSON events mostly consists of references. A chunk's `needs` never lead back to itself.
// Works on the caller's thread and `threads` - 1 others, which have ended when it returns. One of
// them runs `beside`.
std::vector<EncodedChunk> encode_fields(const event::EventBatch& batch, const FieldOptions& options,
                                        const std::function<void()>& beside);

}  // namespace lynxdb::segment
