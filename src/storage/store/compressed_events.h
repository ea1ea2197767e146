// Events as the log and the network carry them: an encoded batch (docs/formats/event-batch.md),
// which may be compressed.
//
//   compressed := "LXZ" rows:varint method:u8 size:varint stored:string crc:u32
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "data/event/event_batch.h"
#include "platform/base/result.h"
#include "storage/segment/chunk_codec.h"

namespace lynxdb::storage {

inline constexpr std::string_view kCompressedEventsMagic = "LXZ";

struct EncodedSize {
  std::uint64_t rows = 0;
  std::size_t plain_bytes = 0;  // Of the encoding before compression.
};

// Appends the batch, uncompressed if it is small or does not shrink.
EncodedSize put_events(const event::EventBatch& batch, segment::Compression method,
                       std::string& out);

// Verifies the checksum, and decompresses nothing. Errors: kCorruption.
Result<EncodedSize> check_encoded_events(std::string_view bytes);

// Takes any bytes, and refuses those that claim to be larger than a log record. The batch may
// borrow from `bytes`, which `owner` keeps alive. Errors: kCorruption.
Result<event::EventBatch> take_events(std::string_view bytes, const event::Column::Owner& owner);

}  // namespace lynxdb::storage
