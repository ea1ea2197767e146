// The encoding of one column chunk: the values of one field for one row group of a segment.
//
// The encoder looks at the values and takes the smallest of a few encodings that can all be decoded
// at memory speed; docs/formats/segment-chunks.md gives the bytes. A chunk stands alone unless it
// was encoded with `siblings`: then text that repeats other columns of the same rows (an address
// within a message, every field within a JSON line) may be stored as references to these, and
// `EncodedChunk::needs` names them.
//
// Values and nulls come back exactly. The kind of a column may not: strings may come back as
// kDictionary, a column without values as kNull. No code may depend on that.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/column.h"
#include "data/event/event_batch.h"
#include "platform/base/result.h"

namespace lynxdb::segment {

class ChunkBody;
class TemplateMemory;  // encoding/template_memory.h
struct StoredTexts;    // encoding/column_body.h
class LiteralQuery;    // encoding/text_hits.h
struct Stretch;
struct TextHits;

// The most rows of one chunk; decoders refuse more, encoders must not be asked.
inline constexpr std::size_t kChunkRowsMax = 1U << 20U;

enum class Compression : std::uint8_t { kNone = 0, kLz4 = 1, kZstd = 2 };

// A chunk has the least version that has its forms.
enum class ChunkVersion : std::uint8_t {
  kFirst = 1,
  kFractionDigits = 2,  // Of floats.
  kUpperHex = 3,
  kSerialIds = 4,
  kCompact = 5,  // Residuals, byte planes and template tables.
  kSplit = 6,    // Into a head and a body.
  kNewest = kSplit,
};

// The version that the forms of a chunk need, as it is being written.
struct VersionTracker {
  ChunkVersion needed = ChunkVersion::kFirst;

  void require(ChunkVersion version) { needed = version > needed ? version : needed; }
};

struct ChunkOptions {
  Compression compression = Compression::kZstd;
  // Other columns of the same rows that will be at hand whenever this chunk is decoded. Two chunks
  // must not need each other, not even by way of others: row_group_codec.h sees to the order.
  const event::EventBatch* siblings = nullptr;
  TemplateMemory* memory = nullptr;  // Of this column's earlier chunks.
};

// What is known of a chunk without reading it; for the footer.
struct ChunkStats {
  std::uint64_t rows = 0;
  std::uint64_t null_count = 0;
  // The one type of all values; kNull when there are none, or when `mixed`.
  event::Type type = event::Type::kNull;
  bool mixed = false;
  // Bounds of all values: min <= value <= max. Numbers and times by value, bools false < true,
  // strings by bytes. A string of more than kWholeBoundBytesMax is cut to kCutBoundBytes (max is
  // then rounded up, or missing when it cannot be). Null for mixed columns, lists and columns
  // without values.
  event::Value min;
  event::Value max;
  // Distinct values (not null), when they were counted on the way; 0 when unknown.
  std::uint64_t distinct = 0;

  // A bound that is longer than a cut one is a value of the column, in segments of any age.
  static constexpr std::size_t kCutBoundBytes = 32;
  static constexpr std::size_t kWholeBoundBytesMax = 128;
};

struct EncodedChunk {
  std::string bytes;  // Carries its own version and crc32c.
  ChunkStats stats;
  std::vector<std::string> needs;  // Siblings without which it cannot be decoded.
};

// At most kChunkRowsMax rows.
EncodedChunk encode_chunk(const event::Column& column, const ChunkOptions& options);

struct SplitChunk {
  std::string head;
  std::string body;  // Empty: there is too little to move, and `head` is the chunk as it was.
};

// Moves the bulk data of a whole chunk of any version into a body, without decoding its values.
// Errors: kCorruption.
Result<SplitChunk> split_chunk(std::string bytes);

// The strings of a chunk, kept by one thread from one reading to the next: parsing thousands of
// templates, or decompressing blocks, costs more than searching them.
struct ParsedChunk {
  std::shared_ptr<const StoredTexts> texts;
  event::Column::Owner owner;         // Of the bytes that they borrow.
  std::shared_ptr<ChunkBody> body{};  // With the pages that were read.
};

// One chunk, checked and open for reading. Borrows `bytes`; columns it gives out keep `owner`
// alive and may borrow from the bytes (a null owner: the caller keeps them). Immutable and
// thread-safe. Hostile bytes give kCorruption, and never take more memory than kChunkRowsMax rows
// or a fixed multiple of the bytes need.
class ChunkReader {
 public:
  // Checks version and crc32c; with `checked` the caller has compared the crc of these very bytes.
  // `parsed`, which belongs to this chunk, makes the reader one for a single thread. So does
  // `body`, which a split chunk needs, and which `owner` keeps alive; its errors are then possible.
  static Result<ChunkReader> open(std::string_view bytes, event::Column::Owner owner,
                                  bool checked = false, ParsedChunk* parsed = nullptr,
                                  ChunkBody* body = nullptr);

  std::size_t rows() const { return rows_; }
  // As EncodedChunk::needs.
  Result<std::vector<std::string>> needs() const;

  // All rows. A chunk of repeated strings gives a kDictionary column: filters and groups can work
  // on its codes. `siblings` must have the columns of needs(), with rows() rows.
  Result<event::ColumnPtr> column(const event::EventBatch* siblings = nullptr) const;

  // Its strings without decoding any, for those who read them in their own way.
  Result<StoredTexts> stored_texts() const;

  // The rows named, in their order: each above the one before and below rows(). Reads no more
  // blocks than needed.
  // Row i of `siblings` belongs to rows[i]: take these with rows_at, too.
  Result<event::ColumnPtr> rows_at(std::span<const std::uint32_t> rows,
                                   const event::EventBatch* siblings = nullptr) const;

  // The distinct strings (a kString column) of a chunk that is stored as a dictionary, without
  // looking at a single row; null when it is stored otherwise. Every string of the chunk is among
  // them, so a filter that fits none of them fits no row.
  Result<event::ColumnPtr> dictionary() const;

  // Which rows' text form may hold a literal, of a stretch of rows, without building the text.
  // `siblings`: the same of the columns of needs(), in their order.
  Result<TextHits> text_hits(const LiteralQuery& query, const Stretch& rows,
                             std::span<const TextHits* const> siblings) const;

 private:
  ChunkReader() = default;

  Result<event::ColumnPtr> decode(std::optional<std::span<const std::uint32_t>> wanted,
                                  const event::EventBatch* siblings) const;

  std::string_view content_;  // Without the checksums.
  ChunkBody* body_ = nullptr;
  std::size_t rows_ = 0;
  event::Column::Owner owner_;
  ParsedChunk* parsed_ = nullptr;
};

}  // namespace lynxdb::segment
