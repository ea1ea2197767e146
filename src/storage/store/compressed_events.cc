#include "storage/store/compressed_events.h"

#include <limits>
#include <memory>

#include "data/event/batch_codec.h"
#include "platform/base/bytes.h"
#include "platform/base/hash.h"
#include "platform/io/record_log_format.h"
#include "storage/segment/encoding/compression.h"

namespace lynxdb::storage {
namespace {

// Less than this saves too little to pay for starting a compressor.
constexpr std::size_t kCompressedBytesMin = 512;

struct CompressedEvents {
  std::uint64_t rows = 0;
  segment::CompressedBlock block;
};

Error damaged_compressed_events(std::string_view what) {
  return {ErrorCode::kCorruption, "compressed events: " + std::string(what)};
}

Result<CompressedEvents> parse_compressed_events(std::string_view bytes) {
  constexpr std::size_t kCrcBytes = sizeof(std::uint32_t);
  if (bytes.size() < kCompressedEventsMagic.size() + kCrcBytes)
    return damaged_compressed_events("cut short");
  if (!base::take_crc32c(bytes)) return damaged_compressed_events("bad checksum");
  base::ByteReader in(bytes.substr(kCompressedEventsMagic.size()));
  CompressedEvents events;
  events.rows = in.varint();
  events.block = TRY(segment::take_compressed(in, std::numeric_limits<std::uint32_t>::max()));
  if (in.remaining() != 0) return damaged_compressed_events("bytes after the end");
  return events;
}

}  // namespace

EncodedSize put_events(const event::EventBatch& batch, segment::Compression method,
                       std::string& out) {
  const std::size_t begin = out.size();
  std::string plain;
  event::encode(batch, plain);
  if (plain.size() >= kCompressedBytesMin) {
    out += kCompressedEventsMagic;
    base::put_varint(batch.rows(), out);
    segment::put_compressed(plain, method, out);
    base::put_fixed(base::crc32c(std::string_view(out).substr(begin)), out);
  }
  if (out.size() == begin || out.size() - begin >= plain.size()) {
    out.resize(begin);
    out += plain;
  }
  return {batch.rows(), plain.size()};
}

Result<EncodedSize> check_encoded_events(std::string_view bytes) {
  if (!bytes.starts_with(kCompressedEventsMagic))
    return EncodedSize{TRY(event::encoded_rows(bytes)), bytes.size()};
  const CompressedEvents events = TRY(parse_compressed_events(bytes));
  return EncodedSize{events.rows, events.block.size};
}

Result<event::EventBatch> take_events(std::string_view bytes, const event::Column::Owner& owner) {
  if (!bytes.starts_with(kCompressedEventsMagic)) return event::decode(bytes, owner);
  const CompressedEvents events = TRY(parse_compressed_events(bytes));
  if (events.block.size > io::kRecordPayloadBytesMax) return damaged_compressed_events("too large");
  const auto plain = std::make_shared<std::string>(events.block.size, '\0');
  TRY(segment::decompress(events.block, plain->data()));
  event::EventBatch batch = TRY(event::decode(*plain, plain));
  if (batch.rows() != events.rows) return damaged_compressed_events("wrong number of rows");
  return batch;
}

}  // namespace lynxdb::storage
