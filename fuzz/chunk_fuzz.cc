// Any bytes as a column chunk: reading reports damage or gives a column that survives encoding.
// Each input is read twice: as it is, and with the checksum set right, because chance alone never
// finds one and would leave the decoders unvisited. It is also split, and read as a head and a
// body.
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/bytes.h"
#include "platform/base/check.h"
#include "platform/base/hash.h"
#include "storage/segment/chunk_body.h"
#include "storage/segment/chunk_codec.h"
#include "storage/segment/encoding/dictionary_search.h"
#include "storage/segment/encoding/text_hits.h"

namespace {

using lynxdb::event::Column;
using lynxdb::event::ColumnPtr;
using lynxdb::event::EventBatch;
using lynxdb::segment::ChunkReader;

// Rows without bytes of their own would only take time.
constexpr std::size_t kRowsMax = 4096;

// Touches every value, for the sanitizers.
void read_all(const Column& column) {
  std::string text;
  for (std::size_t row = 0; row < column.size() && row < kRowsMax; ++row) {
    text.clear();
    lynxdb::event::append_json(column.view(row), text);
  }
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
  const std::string once = lynxdb::segment::encode_chunk(column, {}).bytes;
  const auto back = lynxdb::segment::decode_chunk(once, nullptr);
  LYNXDB_CHECK(back.has_value());
  LYNXDB_CHECK((*back)->size() == column.size());
  std::string a;
  std::string b;
  for (std::size_t row = 0; row < column.size() && row < kRowsMax; ++row) {
    lynxdb::event::append_json(column.view(row), a);
    lynxdb::event::append_json((*back)->view(row), b);
  }
  LYNXDB_CHECK(a == b);
}

void check(std::string_view bytes, lynxdb::segment::ChunkBody* body = nullptr) {
  const auto reader = ChunkReader::open(bytes, nullptr, false, nullptr, body);
  if (!reader) return;
  const auto needs = reader->needs();
  if (!needs) return;
  (void)reader->dictionary().has_value();
  if (needs->size() > 16) return;
  if (const auto stored = reader->stored_texts())
    (void)lynxdb::segment::search_dictionary(*stored, std::vector<std::string>{"c0ffee01"})
        .has_value();
  if (reader->rows() > 2) {
    const EventBatch few = siblings_for(*needs, 2);
    const std::vector<std::uint32_t> rows = {0, static_cast<std::uint32_t>(reader->rows() - 1)};
    if (const auto some = reader->rows_at(rows, &few)) read_all(**some);
  }
  if (!needs->empty() && reader->rows() > kRowsMax) return;
  const lynxdb::segment::TextHits no_hits;
  const std::vector<const lynxdb::segment::TextHits*> of_siblings(needs->size(), &no_hits);
  (void)reader
      ->text_hits(lynxdb::segment::LiteralQuery("t 8"), {reader->rows() / 2, reader->rows()},
                  of_siblings)
      .has_value();
  const EventBatch siblings = siblings_for(*needs, reader->rows());
  const auto column = reader->column(&siblings);
  if (!column) return;
  read_all(**column);
  if ((*column)->size() <= kRowsMax) check_survives(**column);
}

std::string with_right_checksum(std::string bytes) {
  if (bytes.size() < 8) bytes.resize(8);
  bytes[0] = 1;
  bytes.resize(bytes.size() - 4);
  lynxdb::base::put_fixed(lynxdb::base::crc32c(bytes), bytes);
  return bytes;
}

// The last byte of the input picks a bit of the head to flip, so that it may disagree with its
// body.
void check_split(const std::string& bytes, std::size_t flipped_bit) {
  namespace segment = lynxdb::segment;
  auto split = segment::split_chunk(bytes);
  if (!split || split->body.empty()) return;
  std::string& head = split->head;
  head.resize(head.size() - 4);
  if (flipped_bit >= 8 && flipped_bit / 8 < head.size())
    head[flipped_bit / 8] = static_cast<char>(head[flipped_bit / 8] ^ (1U << (flipped_bit % 8)));
  lynxdb::base::put_fixed(lynxdb::base::crc32c(head), head);
  segment::ChunkBody body(std::make_shared<segment::MemoryByteSource>(split->body),
                          {0, split->body.size()}, {head, nullptr});
  check(head, &body);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string bytes(reinterpret_cast<const char*>(data), size);
  check(bytes);
  check(with_right_checksum(bytes));
  if (size > 0) check_split(with_right_checksum(bytes), data[size - 1]);
  return 0;
}
