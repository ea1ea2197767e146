// Reads a segment by ranges: the footer first, then only the columns and rows asked for.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/event_batch.h"
#include "platform/base/match_automaton.h"
#include "platform/base/result.h"
#include "storage/segment/byte_source.h"
#include "storage/segment/footer.h"
#include "storage/segment/row_group_codec.h"

namespace lynxdb::segment {

class SegmentHead;

// Rows of a row group, ascending.
using RowIds = std::vector<std::uint32_t>;

// What one thread keeps of one row group while it reads it several times, by the column's number.
using ParsedChunks = std::map<std::uint32_t, ParsedChunk>;

// Thread-safe; keeps the footer, and which chunks' checksums it compared lately. Columns it gives
// out stand on their own and may outlive it. Errors: kCorruption (of this segment's bytes), those
// of the source, and kCancelled for columns and full text when base::must_stop().
class SegmentReader {
 public:
  // Loads all row groups.
  static Result<std::shared_ptr<const SegmentReader>> open(std::shared_ptr<ByteSource> source);
  static Result<std::shared_ptr<const SegmentReader>> open(std::shared_ptr<const SegmentHead> head);
  // Loads `row_groups` (ascending), or all if the head is complete. Row groups keep their numbers.
  // Using one that is not loaded fails a check.
  static Result<std::shared_ptr<const SegmentReader>> open(std::shared_ptr<const SegmentHead> head,
                                                           std::span<const std::size_t> row_groups);

  const Footer& footer() const { return footer_; }
  const std::shared_ptr<const SegmentHead>& head() const { return head_; }
  const std::shared_ptr<ByteSource>& source() const { return source_; }
  // In addition to that of the head, which it keeps alive.
  std::size_t memory_bytes() const { return memory_bytes_; }
  std::uint64_t size_bytes() const { return source_->size(); }
  // Errors: kIo once its bytes turned out not to be readable; a new reader may have more luck.
  Result<> check_source() const { return source_->check(); }

  // --- Columns of one row group (0 <= row_group < footer().row_groups.size()).

  // The fields named, in that order, of all rows; names that the row group lacks are left out.
  // Reads the chunks named (and those they need), joined where they lie close.
  Result<event::EventBatch> read(std::size_t row_group, std::span<const std::string> fields,
                                 ParsedChunks* parsed = nullptr) const;
  // The same of the rows named (ascending).
  Result<event::EventBatch> read_rows(std::size_t row_group, std::span<const std::string> fields,
                                      const RowIds& rows, ParsedChunks* parsed = nullptr) const;
  // Where the heads lie that every read of these fields begins with. All but `read` then fetch only
  // the pages of bodies that they use (chunk_body.h).
  std::vector<ByteRange> head_ranges(std::size_t row_group,
                                     std::span<const std::string> fields) const;
  // The same with the whole bodies.
  std::vector<ByteRange> ranges(std::size_t row_group, std::span<const std::string> fields) const;
  // One field of all rows for a reader that only matches patterns in it, or without `automaton`
  // only asks for lengths: as decode_windows and decode_blanks, so null where `read` does no worse.
  // With an automaton, `rows` may name some rows instead.
  Result<event::ColumnPtr> read_windows(std::size_t row_group, const std::string& field,
                                        const base::MatchAutomaton* automaton,
                                        ParsedChunks* parsed = nullptr,
                                        const RowIds* rows = nullptr) const;
  // The same for a reader of templates: as decode_stand_ins.
  Result<event::ColumnPtr> read_stand_ins(std::size_t row_group, const std::string& field,
                                          ParsedChunks* parsed = nullptr) const;
  // Of a field that the row group has, with strings alone: its null rows, without decoding any.
  Result<event::NullBitmap> null_texts(std::size_t row_group, const std::string& field) const;
  // Compares every checksum of a chunk of the row group, which has these bytes.
  Result<> check_chunk(std::size_t row_group, const ColumnChunk& chunk, const SharedBytes& head,
                       const SharedBytes& body) const;
  // Names of the columns that the row group has, built-in and others, in the footer's order.
  std::vector<std::string> field_names(std::size_t row_group) const;

  // --- Full text. Literals are looked for in `_raw` as substrings, ASCII case ignored.

  // For each row of [begin, end) whether the text of `field` holds every one of `literals`, as far
  // as its encoded form tells: literal_hits() of row_group_codec.h.
  Result<std::vector<std::uint8_t>> literal_hits(
      std::size_t row_group, const std::string& field, std::span<const std::string> literals,
      std::size_t begin, std::size_t end, ParsedChunks* parsed = nullptr,
      std::span<const std::uint32_t> only = {},
      base::LetterCase letter_case = base::LetterCase::kIgnoreAscii) const;

  // --- Ids.

  // search_dictionary() in the column `field`.
  Result<std::optional<RowIds>> rows_with_texts(std::size_t row_group, const std::string& field,
                                                std::span<const std::string> texts,
                                                ParsedChunks* parsed = nullptr) const;

 private:
  SegmentReader(std::shared_ptr<const SegmentHead> head, std::unique_ptr<const Footer> described);

  struct Chunks {
    std::vector<NamedChunk> named;
    event::Column::Owner owner;  // Of their bytes, bodies and marks.
  };

  const RowGroup& group_at(std::size_t row_group) const;
  // The chunks of these fields and of those that they need.
  Result<Chunks> read_chunks(std::size_t row_group, std::span<const std::string> fields,
                             ParsedChunks* parsed = nullptr, bool with_bodies = false) const;
  Result<event::ColumnPtr> log_offsets(std::size_t row_group) const;
  // `rows`: null for all.
  Result<event::EventBatch> decode(std::size_t row_group, const Chunks& chunks,
                                   std::span<const std::string> fields, const RowIds* rows) const;

  std::shared_ptr<const SegmentHead> head_;
  std::shared_ptr<ByteSource> source_;
  std::unique_ptr<const Footer> described_;  // Null if the head is complete.
  const Footer& footer_;                     // That one, or the head's.
  std::size_t memory_bytes_ = 0;
  // Of the heads and bodies of each row group, where the source's bytes stay.
  std::vector<std::unique_ptr<CheckMark[]>> marks_;
};

}  // namespace lynxdb::segment
