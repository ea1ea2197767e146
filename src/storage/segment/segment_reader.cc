#include "storage/segment/segment_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <unordered_map>
#include <utility>

#include "platform/base/check.h"
#include "storage/segment/chunk_body.h"
#include "storage/segment/encoding/dictionary_search.h"
#include "storage/segment/encoding/text_hits.h"
#include "storage/segment/log_positions.h"
#include "storage/segment/row_group_codec.h"
#include "storage/segment/row_group_lengths.h"
#include "storage/segment/row_group_stand_ins.h"
#include "storage/segment/row_group_windows.h"
#include "storage/segment/segment_head.h"

namespace lynxdb::segment {

using event::ColumnPtr;
using event::EventBatch;

namespace {

// The chunk of each field, or null. Searches only the row group's names: with ids as keys, the
// segment has hundreds of times as many.
std::vector<const ColumnChunk*> chunks_by_name(const Footer& footer, const RowGroup& group,
                                               std::span<const std::string> fields) {
  constexpr std::size_t kLinearSearchFieldsMax = 32;
  const auto name_of = [&](const ColumnChunk& chunk) -> std::string_view {
    return footer.columns[chunk.column];
  };
  std::vector<const ColumnChunk*> chunks;
  chunks.reserve(fields.size());
  if (fields.size() <= kLinearSearchFieldsMax) {
    for (const std::string_view field : fields) {
      const auto found = std::ranges::find(group.columns, field, name_of);
      chunks.push_back(found == group.columns.end() ? nullptr : &*found);
    }
    return chunks;
  }
  std::unordered_map<std::string_view, const ColumnChunk*> wanted(fields.size());
  for (const std::string& field : fields) wanted.emplace(field, nullptr);
  for (const ColumnChunk& chunk : group.columns)
    if (const auto found = wanted.find(name_of(chunk)); found != wanted.end())
      found->second = &chunk;
  for (const std::string& field : fields) chunks.push_back(wanted[field]);
  return chunks;
}

// The chunks of the columns named, and of those that they need, directly or not. Each once.
std::vector<const ColumnChunk*> chunks_for(const Footer& footer, const RowGroup& group,
                                           std::span<const std::string> fields) {
  std::vector<bool> taken(group.columns.size());
  std::vector<const ColumnChunk*> chunks;
  const auto take = [&](const ColumnChunk* chunk) {
    if (chunk == nullptr) return;
    const auto position = static_cast<std::size_t>(chunk - group.columns.data());
    if (taken[position]) return;
    taken[position] = true;
    chunks.push_back(chunk);
  };
  for (const ColumnChunk* chunk : chunks_by_name(footer, group, fields)) take(chunk);
  std::size_t seen = 0;  // What is taken may need more.
  while (seen < chunks.size())
    for (const std::uint32_t need : chunks[seen++]->needs) take(group.find(need));
  return chunks;
}

Error other_row_count() {
  return {ErrorCode::kCorruption, "a column has another number of rows than its group"};
}

// Bytes that the source has lost look like damage, or like zeros, so its error comes first.
template <typename T>
Result<T> decoded_from(const ByteSource& source, std::size_t row_group, Result<T> decoded) {
  TRY(source.check());
  if (!decoded) return std::move(decoded).error().in(fmt::format("row group {}", row_group));
  return decoded;
}

// The heads, then the bodies of those that have one.
std::vector<ByteRange> ranges_of(std::span<const ColumnChunk* const> chunks, bool with_bodies) {
  std::vector<ByteRange> ranges;
  ranges.reserve(chunks.size());
  for (const ColumnChunk* chunk : chunks) ranges.push_back(chunk->bytes);
  for (const ColumnChunk* chunk : chunks)
    if (with_bodies && chunk->body.size > 0) ranges.push_back(chunk->body);
  return ranges;
}

}  // namespace

Result<std::shared_ptr<const SegmentReader>> SegmentReader::open(
    std::shared_ptr<ByteSource> source) {
  return open(TRY(SegmentHead::open(std::move(source))));
}

Result<std::shared_ptr<const SegmentReader>> SegmentReader::open(
    std::shared_ptr<const SegmentHead> head) {
  std::vector<std::size_t> all(head->footer().row_groups.size());
  std::iota(all.begin(), all.end(), std::size_t{0});
  return open(std::move(head), all);
}

Result<std::shared_ptr<const SegmentReader>> SegmentReader::open(
    std::shared_ptr<const SegmentHead> head, std::span<const std::size_t> row_groups) {
  std::unique_ptr<const Footer> described;
  if (!head->is_complete())
    described = std::make_unique<const Footer>(TRY(head->describe(row_groups)));
  return std::shared_ptr<const SegmentReader>(
      new SegmentReader(std::move(head), std::move(described)));
}

SegmentReader::SegmentReader(std::shared_ptr<const SegmentHead> head,
                             std::unique_ptr<const Footer> described)
    : head_(std::move(head)),
      source_(head_->source()),
      described_(std::move(described)),
      footer_(described_ != nullptr ? *described_ : head_->footer()),
      memory_bytes_(sizeof(SegmentReader) + (described_ != nullptr ? footer_.memory_bytes() : 0)) {
  marks_.reserve(footer_.row_groups.size());
  for (const RowGroup& group : footer_.row_groups) {
    const std::size_t chunks = group.is_loaded() ? group.columns.size() : 0;
    marks_.push_back(chunks > 0 ? std::make_unique<CheckMark[]>(2 * chunks) : nullptr);
    memory_bytes_ += sizeof(void*) + (2 * chunks * sizeof(CheckMark));
  }
}

const RowGroup& SegmentReader::group_at(std::size_t row_group) const {
  LYNXDB_CHECK(row_group < footer_.row_groups.size() && footer_.row_groups[row_group].is_loaded());
  return footer_.row_groups[row_group];
}

Result<SegmentReader::Chunks> SegmentReader::read_chunks(std::size_t row_group,
                                                         std::span<const std::string> fields,
                                                         ParsedChunks* parsed,
                                                         bool with_bodies) const {
  struct Held {
    std::vector<SharedBytes> parts;
    std::vector<std::shared_ptr<ChunkBody>> bodies;
    std::unique_ptr<CheckMark[]> marks;  // For these very bytes, where no others are kept.
  };
  const RowGroup& group = group_at(row_group);
  const std::vector<const ColumnChunk*> chunks = chunks_for(footer_, group, fields);
  const bool stays = source_->stays();
  with_bodies = with_bodies || stays;
  const auto held = std::make_shared<Held>();
  held->parts = TRY(source_->read_many(ranges_of(chunks, with_bodies)));
  if (!stays) held->marks = std::make_unique<CheckMark[]>(chunks.size());
  Chunks result{.named = {}, .owner = held};
  for (std::size_t i = 0, next_body = chunks.size(); i < chunks.size(); ++i) {
    const ColumnChunk& chunk = *chunks[i];
    CheckMark* const mark =
        stays ? &marks_[row_group][2 * (&chunk - group.columns.data())] : &held->marks[i];
    ParsedChunk* const kept = parsed != nullptr ? &(*parsed)[chunk.column] : nullptr;
    result.named.push_back({footer_.columns[chunk.column], held->parts[i].view, mark,
                            chunk.type == event::Type::kString ? kept : nullptr});
    if (chunk.body.size == 0) continue;
    // Parsed strings go on reading from the body that they were parsed with.
    std::shared_ptr<ChunkBody> body =
        kept != nullptr && kept->texts != nullptr ? kept->body : nullptr;
    if (body == nullptr) body = std::make_shared<ChunkBody>(source_, chunk.body, held->parts[i]);
    if (with_bodies) body->offer(held->parts[next_body++], stays ? mark + 1 : nullptr);
    if (kept != nullptr && chunk.type == event::Type::kString) kept->body = body;
    result.named.back().body = held->bodies.emplace_back(std::move(body)).get();
  }
  return result;
}

Result<> SegmentReader::check_chunk(std::size_t row_group, const ColumnChunk& chunk,
                                    const SharedBytes& head, const SharedBytes& body) const {
  ChunkBody pages(source_, chunk.body, head);
  pages.offer(body);
  const ChunkReader reader = TRY(
      ChunkReader::open(head.view, nullptr, false, nullptr, pages.size() > 0 ? &pages : nullptr));
  if (reader.rows() != group_at(row_group).rows) return other_row_count();
  TRY(pages.read({0, pages.size()}));
  return {};
}

Result<EventBatch> SegmentReader::decode(std::size_t row_group, const Chunks& chunks,
                                         std::span<const std::string> fields,
                                         const RowIds* rows) const {
  const RowGroup& group = group_at(row_group);
  if (chunks.named.empty()) return EventBatch(rows != nullptr ? rows->size() : group.rows);
  Result<EventBatch> batch = rows != nullptr
                                 ? decode_row_group(chunks.named, fields, chunks.owner, *rows)
                                 : decode_row_group(chunks.named, fields, chunks.owner);
  if (batch && batch->rows() != (rows != nullptr ? rows->size() : group.rows))
    batch = other_row_count();
  batch = decoded_from(*source_, row_group, std::move(batch));
  if (!batch || batch->find(kLogOffset) == nullptr) return batch;
  // An offset can be unpacked only with all those before it.
  const ColumnPtr offsets = TRY(log_offsets(row_group));
  batch->set(kLogOffset, rows != nullptr ? event::take(offsets, *rows) : offsets);
  return batch;
}

Result<ColumnPtr> SegmentReader::log_offsets(std::size_t row_group) const {
  std::vector<std::string> fields{std::string(kLogOffset), std::string(kLogPartition)};
  const bool uses_ids = !chunks_by_name(footer_, group_at(row_group), fields)[0]->needs.empty();
  if (uses_ids) fields.emplace_back(event::kId);
  const Chunks chunks = TRY(read_chunks(row_group, fields, nullptr, true));
  const EventBatch packed =
      TRY(decoded_from(*source_, row_group, decode_row_group(chunks.named, fields, chunks.owner)));
  return unpacked_log_offsets(packed, uses_ids);
}

Result<EventBatch> SegmentReader::read(std::size_t row_group, std::span<const std::string> fields,
                                       ParsedChunks* parsed) const {
  return decode(row_group, TRY(read_chunks(row_group, fields, parsed, true)), fields, nullptr);
}

Result<EventBatch> SegmentReader::read_rows(std::size_t row_group,
                                            std::span<const std::string> fields, const RowIds& rows,
                                            ParsedChunks* parsed) const {
  if (!rows.empty()) LYNXDB_CHECK(rows.back() < group_at(row_group).rows);
  return decode(row_group, TRY(read_chunks(row_group, fields, parsed)), fields, &rows);
}

std::vector<ByteRange> SegmentReader::ranges(std::size_t row_group,
                                             std::span<const std::string> fields) const {
  return ranges_of(chunks_for(footer_, group_at(row_group), fields), true);
}

std::vector<ByteRange> SegmentReader::head_ranges(std::size_t row_group,
                                                  std::span<const std::string> fields) const {
  return ranges_of(chunks_for(footer_, group_at(row_group), fields), false);
}

Result<ColumnPtr> SegmentReader::read_windows(std::size_t row_group, const std::string& field,
                                              const base::MatchAutomaton* automaton,
                                              ParsedChunks* parsed, const RowIds* rows) const {
  const Chunks chunks = TRY(read_chunks(row_group, std::span(&field, 1), parsed));
  Result<ColumnPtr> column =
      automaton != nullptr ? decode_windows(chunks.named, field, *automaton, chunks.owner, rows)
                           : decode_blanks(chunks.named, field, chunks.owner);
  if (column && *column != nullptr &&
      (*column)->size() != (rows != nullptr ? rows->size() : group_at(row_group).rows))
    column = other_row_count();
  return decoded_from(*source_, row_group, std::move(column));
}

Result<ColumnPtr> SegmentReader::read_stand_ins(std::size_t row_group, const std::string& field,
                                                ParsedChunks* parsed) const {
  const Chunks chunks = TRY(read_chunks(row_group, std::span(&field, 1), parsed));
  Result<ColumnPtr> column = decode_stand_ins(chunks.named, field, chunks.owner);
  if (column && *column != nullptr && (*column)->size() != group_at(row_group).rows)
    column = other_row_count();
  return decoded_from(*source_, row_group, std::move(column));
}

Result<event::NullBitmap> SegmentReader::null_texts(std::size_t row_group,
                                                    const std::string& field) const {
  const Chunks chunks = TRY(read_chunks(row_group, std::span(&field, 1)));
  return decoded_from(
      *source_, row_group,
      decode_null_texts(chunks.named, field, group_at(row_group).rows, chunks.owner));
}

std::vector<std::string> SegmentReader::field_names(std::size_t row_group) const {
  std::vector<std::string> names;
  for (const ColumnChunk& chunk : group_at(row_group).columns)
    names.push_back(footer_.columns[chunk.column]);
  return names;
}

Result<std::vector<std::uint8_t>> SegmentReader::literal_hits(
    std::size_t row_group, const std::string& field, std::span<const std::string> literals,
    std::size_t begin, std::size_t end, ParsedChunks* parsed, std::span<const std::uint32_t> only,
    base::LetterCase letter_case) const {
  const Chunks chunks = TRY(read_chunks(row_group, std::span(&field, 1), parsed));
  auto hits = segment::literal_hits(chunks.named, field, literals, begin, end, chunks.owner, only,
                                    letter_case);
  return decoded_from(*source_, row_group, std::move(hits));
}

Result<std::optional<RowIds>> SegmentReader::rows_with_texts(std::size_t row_group,
                                                             const std::string& field,
                                                             std::span<const std::string> texts,
                                                             ParsedChunks* parsed) const {
  const Chunks chunks = TRY(read_chunks(row_group, std::span(&field, 1), parsed));
  const auto chunk = std::ranges::find(chunks.named, field, &NamedChunk::name);
  if (chunk == chunks.named.end()) return std::optional(RowIds());
  const auto search = [&]() -> Result<std::optional<RowIds>> {
    const ChunkReader reader = TRY(open_chunk(*chunk, chunks.owner));
    if (reader.rows() != group_at(row_group).rows) return other_row_count();
    return search_dictionary(TRY(reader.stored_texts()), texts);
  };
  Result<std::optional<RowIds>> rows = search();
  if (!rows) rows = Error(rows.error()).in(field);
  return decoded_from(*source_, row_group, std::move(rows));
}

}  // namespace lynxdb::segment
