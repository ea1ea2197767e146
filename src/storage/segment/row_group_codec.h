// The chunks of one row group, encoded and decoded together: which columns are stored by reference
// to which others, and in what order they must be read.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/event_batch.h"
#include "platform/base/result.h"
#include "platform/base/text_search.h"
#include "storage/segment/check_mark.h"
#include "storage/segment/chunk_codec.h"

namespace lynxdb::segment {

struct NamedChunk {
  std::string_view name;
  std::string_view bytes;
  // Whether its checksum was compared before; set when it is. Null: it is compared each time.
  CheckMark* mark = nullptr;
  ParsedChunk* parsed = nullptr;  // Null: it is parsed each time.
  ChunkBody* body = nullptr;      // Of a split chunk.
};

// Compares its checksum, unless its mark says that this was done. Errors: kCorruption.
Result<ChunkReader> open_chunk(const NamedChunk& chunk, event::Column::Owner owner);

// The same for the chunk `name`, which must be there. It must have `rows`, if that is known from
// another chunk, and sets it.
Result<ChunkReader> open_chunk(std::span<const NamedChunk> chunks, const std::string& name,
                               const event::Column::Owner& owner, std::optional<std::size_t>& rows);

// The columns `wanted`, in their order. `chunks` holds theirs and all that these need, directly or
// not. With `rows` (each above the one before): only these.
// A wanted name without a chunk is left out. Errors: kCorruption, also when chunks disagree about
// the number of rows, need each other in a circle, or need one that is not there.
Result<event::EventBatch> decode_row_group(std::span<const NamedChunk> chunks,
                                           std::span<const std::string> wanted,
                                           const event::Column::Owner& owner,
                                           std::optional<std::span<const std::uint32_t>> rows = {});

// For each row of [begin, end) whether the text form of the column `name` holds every one of
// `literals`: 0, kMayHold or kHolds (encoding/text_hits.h). Empty: none does,
// or the column is not there. Looks at dictionaries, templates and digits, and builds no text.
// `only`: as in Stretch. Errors: as decode_row_group.
Result<std::vector<std::uint8_t>> literal_hits(
    std::span<const NamedChunk> chunks, const std::string& name,
    std::span<const std::string> literals, std::size_t begin, std::size_t end,
    const event::Column::Owner& owner = nullptr, std::span<const std::uint32_t> only = {},
    base::LetterCase letter_case = base::LetterCase::kIgnoreAscii);

}  // namespace lynxdb::segment
