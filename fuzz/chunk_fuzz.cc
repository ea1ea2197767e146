// Any bytes as a column chunk: reading reports damage or gives a column that survives encoding.
// Each input is read twice: as it is, and with the checksum set right, because chance alone never
// finds one and would leave the decoders unvisited. It is also split, which must keep its values,
// and read as a damaged head and a body.
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/bytes.h"
#include "platform/base/check.h"
#include "platform/base/hash.h"
#include "segment_pattern.h"
#include "storage/segment/chunk_body.h"
#include "storage/segment/chunk_codec.h"
#include "storage/segment/codec_testing.h"
#include "storage/segment/encoding/dictionary_search.h"
#include "storage/segment/encoding/text_hits.h"
#include "storage/segment/row_group_lengths.h"
#include "storage/segment/row_group_stand_ins.h"
#include "storage/segment/row_group_windows.h"

namespace {

namespace segment = lynxdb::segment;
using lynxdb::event::Column;
using lynxdb::event::ColumnPtr;
using lynxdb::event::EventBatch;
using lynxdb::segment::ChunkReader;

// Rows without bytes of their own would only take time.
constexpr std::size_t kRowsMax = 4096;

// Touches every value, for the sanitizers.
std::string read_all(const Column& column) {
  std::string text;
  for (std::size_t row = 0; row < column.size() && row < kRowsMax; ++row)
    lynxdb::event::append_json(column.view(row), text);
  return text;
}

// Columns of any type under the names that the chunk asks for.
EventBatch siblings_for(const std::vector<std::string>& needs, std::size_t rows) {
  EventBatch batch(rows);
  std::size_t kind = 0;
  for (const std::string& name : needs) {
    switch (name == "_time" ? 3 : kind++ % 5) {
      case 0:
        batch.set(name, Column::constant(lynxdb::event::Value::string("a \"b\""), rows));
        break;
      case 1:
        batch.set(name, Column::ints(std::vector<std::int64_t>(rows, -12)));
        break;
      case 2:
        batch.set(name, Column::floats(std::vector<double>(rows, 1.25)));
        break;
      case 4:
        batch.set(name, Column::nulls(rows));
        break;
      default:
        batch.set(name, Column::timestamps(std::vector<std::int64_t>(rows, 1'000'000)));
        break;
    }
  }
  return batch;
}

void check_survives(const Column& column) {
  const std::string once = segment::encode_chunk(column, {}).bytes;
  const auto back = segment::decode_chunk(once, nullptr);
  LYNXDB_CHECK(back.has_value());
  LYNXDB_CHECK((*back)->size() == column.size());
  LYNXDB_CHECK(read_all(column) == read_all(**back));
}

// The readers that build only parts of the texts, or something in their place.
void read_in_parts(const segment::NamedChunk& chunk, const EventBatch& siblings) {
  std::vector<std::string> encoded;
  encoded.reserve(siblings.field_count());
  std::vector<segment::NamedChunk> chunks{chunk};
  for (const lynxdb::event::Field& field : siblings.fields())
    chunks.push_back(
        {field.name, encoded.emplace_back(segment::encode_chunk(*field.column, {}).bytes)});
  const std::string name(chunk.name);
  const std::vector<std::uint32_t> few{static_cast<std::uint32_t>(siblings.rows() / 2)};
  const lynxdb::base::MatchAutomaton& pattern = segment::space_and_digits();
  for (const auto& column : {segment::decode_windows(chunks, name, pattern, nullptr),
                             segment::decode_windows(chunks, name, pattern, nullptr, &few),
                             segment::decode_blanks(chunks, name, nullptr),
                             segment::decode_stand_ins(chunks, name, nullptr)})
    if (column && *column != nullptr) read_all(**column);
}

// Gives the values, if they can be read.
std::optional<std::string> check(std::string_view bytes, segment::ChunkBody* body = nullptr) {
  const auto reader = ChunkReader::open(bytes, nullptr, false, nullptr, body);
  if (!reader) return std::nullopt;
  const auto needs = reader->needs();
  if (!needs) return std::nullopt;
  (void)reader->dictionary().has_value();
  if (needs->size() > 16) return std::nullopt;
  if (const auto stored = reader->stored_texts())
    (void)segment::search_dictionary(*stored, std::vector<std::string>{"c0ffee01"}).has_value();
  if (reader->rows() > 2) {
    const EventBatch few = siblings_for(*needs, 2);
    const std::vector<std::uint32_t> rows = {0, static_cast<std::uint32_t>(reader->rows() - 1)};
    if (const auto some = reader->rows_at(rows, &few)) read_all(**some);
  }
  if (!needs->empty() && reader->rows() > kRowsMax) return std::nullopt;
  const segment::TextHits no_hits;
  const std::vector<const segment::TextHits*> of_siblings(needs->size(), &no_hits);
  // The long one is looked for in one half of hexadecimal ids.
  for (const char* literal : {"t 8", "c0ffee0123"})
    (void)reader
        ->text_hits(segment::LiteralQuery(literal), {reader->rows() / 2, reader->rows()},
                    of_siblings)
        .has_value();
  const EventBatch siblings = siblings_for(*needs, reader->rows());
  if (reader->rows() <= kRowsMax)
    read_in_parts({.name = "\xff", .bytes = bytes, .body = body}, siblings);
  const auto column = reader->column(&siblings);
  if (!column) return std::nullopt;
  if ((*column)->size() <= kRowsMax && body == nullptr) check_survives(**column);
  return read_all(**column);
}

std::string with_right_checksum(std::string bytes) {
  if (bytes.size() < 8) bytes.resize(8);
  bytes[0] = 1;
  bytes.resize(bytes.size() - 4);
  lynxdb::base::put_fixed(lynxdb::base::crc32c(bytes), bytes);
  return bytes;
}

std::optional<std::string> check_split(const segment::SplitChunk& split) {
  segment::ChunkBody body(std::make_shared<segment::MemoryByteSource>(split.body),
                          {0, split.body.size()}, {split.head, nullptr});
  return check(split.head, &body);
}

// So that the head may disagree with its body.
void flip_bit(std::size_t bit, std::string& head) {
  head.resize(head.size() - 4);
  char& byte = head[bit / 8 % head.size()];
  byte = static_cast<char>(static_cast<unsigned char>(byte) ^ (1U << (bit % 8)));
  lynxdb::base::put_fixed(lynxdb::base::crc32c(head), head);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string bytes(reinterpret_cast<const char*>(data), size);
  check(bytes);
  const std::string mended = with_right_checksum(bytes);
  const std::optional<std::string> values = check(mended);
  auto split = segment::split_chunk(mended);
  LYNXDB_CHECK(split || !values);
  if (!split || split->body.empty()) return 0;
  LYNXDB_CHECK(check_split(*split) == values);
  flip_bit(lynxdb::base::crc32c(bytes), split->head);
  check_split(*split);
  return 0;
}
