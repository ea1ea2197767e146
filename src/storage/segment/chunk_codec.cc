#include "storage/segment/chunk_codec.h"

#include <algorithm>
#include <array>
#include <functional>
#include <utility>

#include "platform/base/bytes.h"
#include "platform/base/check.h"
#include "platform/base/hash.h"
#include "storage/segment/chunk_stats.h"
#include "storage/segment/encoding/column_body.h"
#include "storage/segment/encoding/hex_halves.h"
#include "storage/segment/encoding/limits.h"
#include "storage/segment/encoding/template_memory.h"
#include "storage/segment/encoding/text_hits.h"

namespace lynxdb::segment {
namespace {

using event::Column;
using event::ColumnPtr;
using event::EventBatch;

constexpr std::size_t kCrcBytes = 4;
constexpr std::size_t kNeedsMax = 65'536;

struct Head {
  std::size_t rows = 0;
  std::vector<std::string> needs;
};

void put_head(ChunkVersion version, std::size_t rows, std::span<const std::string> needs,
              std::string& out) {
  base::put_fixed(static_cast<std::uint8_t>(version), out);
  base::put_varint(rows, out);
  base::put_varint(needs.size(), out);
  for (const std::string& name : needs) base::put_string(name, out);
}

// Up to the column.
Result<Head> take_head(ChunkInput& in, ChunkBody* body) {
  const auto version = in.fixed<std::uint8_t>();
  if (!in.failed() && (ChunkVersion{version} < ChunkVersion::kFirst ||
                       ChunkVersion{version} > ChunkVersion::kNewest)) {
    return corrupt("a column chunk of unknown version " + std::to_string(version));
  }
  if (!in.failed() && (ChunkVersion{version} == ChunkVersion::kSplit) != (body != nullptr))
    return corrupt("a column chunk and its description disagree about its body");
  Head head;
  const std::uint64_t rows = in.varint();
  const std::uint64_t needs = in.varint();
  if (in.failed() || needs > std::min(in.remaining(), kNeedsMax)) {
    return corrupt("a column chunk ends early");
  }
  if (rows > kChunkRowsMax) return corrupt("a column chunk of too many rows");
  head.rows = static_cast<std::size_t>(rows);
  for (std::uint64_t i = 0; i < needs; ++i) head.needs.emplace_back(in.string());
  if (body != nullptr) in.attach(*body);
  if (in.failed()) return corrupt("a column chunk ends early");
  return head;
}

// The columns that the chunk needs, in its order.
Result<std::vector<ColumnPtr>> needed(const Head& head, std::size_t rows,
                                      const EventBatch* siblings) {
  std::vector<ColumnPtr> columns;
  for (const std::string& name : head.needs) {
    const ColumnPtr* column = siblings == nullptr ? nullptr : siblings->find(name);
    if (column == nullptr) return corrupt("the column " + name + " that it refers to is not there");
    if ((*column)->size() != rows) {
      return corrupt("the column " + name + " that it refers to has another number of rows");
    }
    columns.push_back(*column);
  }
  return columns;
}

Result<ColumnPtr> whole(ChunkInput& in, Result<ColumnPtr> column) {
  if (column && (in.failed() || in.remaining() != 0)) {
    return corrupt("a column chunk with bytes behind its end");
  }
  return column;
}

// One text in a column of numbers must not leave all rows in doubt.
TextHits hits_of_mixed(const Column& column, const Stretch& rows, const LiteralQuery& query) {
  TextHits hits = TextHits::zeros(rows.size());
  std::array<std::optional<bool>, UINT8_MAX + 1> may_be_in{};  // By type.
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const event::ValueView value = column.view(rows.begin + i);
    if (value.type() == event::Type::kString) {
      hits.text[i] = query.hit_of(value.as_string());
      hits.json[i] = query.json_hit_of(value.as_string());
      continue;
    }
    std::optional<bool>& may = may_be_in[static_cast<std::uint8_t>(value.type())];
    if (!may) may = query.may_be_in(value.type());
    hits.text[i] = hits.json[i] = *may ? kMayHold : 0;
  }
  return hits;
}

// Parses the whole column, and decodes no row.
Result<> pass_over_column(ChunkInput& in, const Head& head, BodyType type) {
  if (type == BodyType::kStrings)
    TRY(take_stored_texts(in, head.rows, head.needs.size()));
  else
    TRY(take_column(in, head.rows, std::span<const std::uint32_t>(), {}));
  if (in.failed() || in.remaining() != 0)
    return corrupt("a column chunk with bytes behind its end");
  return {};
}

}  // namespace

EncodedChunk encode_chunk(const Column& column, const ChunkOptions& options) {
  LYNXDB_CHECK(column.size() <= kChunkRowsMax);
  EncodedChunk chunk;
  std::vector<ColumnPtr> siblings;
  std::vector<std::string_view> names;
  if (options.siblings != nullptr) {
    LYNXDB_CHECK(options.siblings->rows() == column.size());
    for (const event::Field& field : options.siblings->fields()) {
      siblings.push_back(field.column);
      names.push_back(field.name);
    }
  }
  std::vector<std::uint32_t> used;
  std::string body;
  std::uint64_t distinct = 0;
  std::optional<TextBounds> text_bounds;
  VersionTracker version;
  if (has_fraction_digits(column)) version.needed = ChunkVersion::kFractionDigits;
  if (options.memory != nullptr) options.memory->set_siblings(options.siblings);
  put_column(column,
             {options.compression, siblings, &used, &distinct, &text_bounds, options.memory,
              &version, names},
             body);
  chunk.stats = chunk_stats(column, text_bounds);
  chunk.stats.distinct = distinct;

  for (const std::uint32_t sibling : used) chunk.needs.emplace_back(names[sibling]);
  put_head(version.needed, column.size(), chunk.needs, chunk.bytes);
  chunk.bytes.reserve(chunk.bytes.size() + body.size() + kCrcBytes);
  chunk.bytes += body;
  base::put_fixed(base::crc32c(chunk.bytes), chunk.bytes);
  return chunk;
}

Result<SplitChunk> split_chunk(std::string bytes) {
  // Less is not worth another read. More would make the heads of wide events much larger.
  constexpr std::size_t kBodyBytesMin = 1024;
  if (bytes.size() < kBodyBytesMin + kCrcBytes) return SplitChunk{std::move(bytes), {}};
  const std::string_view content(bytes.data(), bytes.size() - kCrcBytes);
  SplitPlan plan;
  ChunkInput in(content, &plan);
  const Head head = TRY(take_head(in, nullptr));
  const char* copied = content.end() - in.remaining();
  TRY(pass_over_column(in, head, static_cast<BodyType>(*copied)));

  SplitChunk split;
  std::string column;
  std::string moved((plan.payloads.size() + 7) / 8, '\0');
  split.body.reserve(content.size());
  for (std::size_t i = 0; i < plan.payloads.size(); ++i) {
    const auto [payload, is_halved] = plan.payloads[i];
    if (payload.empty()) continue;
    column.append(std::exchange(copied, payload.end()), payload.begin());
    if (is_halved)
      append_hex_halves(payload, split.body);
    else
      split.body += payload;
    moved[i / 8] = static_cast<char>(static_cast<unsigned char>(moved[i / 8]) | 1U << (i % 8));
  }
  if (split.body.size() < kBodyBytesMin) return SplitChunk{std::move(bytes), {}};
  put_head(ChunkVersion::kSplit, head.rows, head.needs, split.head);
  base::put_string(moved, split.head);
  base::put_varint(plan.alphabets.size() * sizeof(Alphabet), split.head);
  for (const Alphabet alphabet : plan.alphabets) base::put_fixed(alphabet, split.head);
  split.head.append(column).append(copied, content.end());
  for (std::size_t at = 0; at < split.body.size(); at += kBodyPageBytes) {
    base::put_fixed(base::crc32c(std::string_view(split.body).substr(at, kBodyPageBytes)),
                    split.head);
  }
  base::put_fixed(base::crc32c(split.head), split.head);
  return split;
}

Result<ChunkReader> ChunkReader::open(std::string_view bytes, Column::Owner owner, bool checked,
                                      ParsedChunk* parsed, ChunkBody* body) {
  const std::uint64_t page_crc_bytes = body == nullptr ? 0 : body_pages(body->size()) * kCrcBytes;
  if (bytes.size() < page_crc_bytes + kCrcBytes) return corrupt("a column chunk ends early");
  std::string_view content = bytes.substr(0, bytes.size() - kCrcBytes);
  const auto crc = base::ByteReader(bytes.substr(content.size())).fixed<std::uint32_t>();
  if (!checked && crc != base::crc32c(content))
    return corrupt("a column chunk with a bad checksum");
  content.remove_suffix(page_crc_bytes);
  ChunkInput in(content);
  ChunkReader reader;
  reader.body_ = body;
  reader.rows_ = TRY(take_head(in, body)).rows;
  reader.content_ = content;
  reader.owner_ = std::move(owner);
  reader.parsed_ = parsed;
  return reader;
}

Result<std::vector<std::string>> ChunkReader::needs() const {
  ChunkInput in(content_);
  return TRY(take_head(in, body_)).needs;
}

Result<ColumnPtr> ChunkReader::decode(WantedRows wanted, const EventBatch* siblings) const {
  ChunkInput in(content_);
  const Head head = TRY(take_head(in, body_));
  const std::vector<ColumnPtr> columns =
      TRY(needed(head, wanted ? wanted->size() : rows_, siblings));
  if (parsed_ != nullptr && parsed_->texts != nullptr)
    return strings_of(*parsed_->texts, rows_, wanted, columns);
  return whole(in, take_column(in, rows_, wanted, columns));
}

Result<ColumnPtr> ChunkReader::column(const EventBatch* siblings) const {
  return decode(std::nullopt, siblings);
}

Result<StoredTexts> ChunkReader::stored_texts() const {
  if (parsed_ != nullptr && parsed_->texts != nullptr) return *parsed_->texts;
  ChunkInput in(content_);
  const Head head = TRY(take_head(in, body_));
  StoredTexts stored = TRY(take_stored_texts(in, rows_, head.needs.size()));
  if (parsed_ != nullptr && stored.texts && in.remaining() == 0)
    *parsed_ = {std::make_shared<const StoredTexts>(stored), owner_, parsed_->body};
  return stored;
}

Result<ColumnPtr> ChunkReader::rows_at(std::span<const std::uint32_t> rows,
                                       const EventBatch* siblings) const {
  LYNXDB_CHECK(std::adjacent_find(rows.begin(), rows.end(), std::greater_equal<>()) == rows.end());
  LYNXDB_CHECK(rows.empty() || rows.back() < rows_);
  return decode(rows, siblings);
}

Result<ColumnPtr> ChunkReader::dictionary() const {
  ChunkInput in(content_);
  const Head head = TRY(take_head(in, body_));
  return take_dictionary(in, rows_, head.needs.size());
}

Result<TextHits> ChunkReader::text_hits(const LiteralQuery& query, const Stretch& rows,
                                        std::span<const TextHits* const> siblings) const {
  LYNXDB_CHECK(rows.begin <= rows.end && rows.end <= rows_);
  ChunkInput in(content_);
  const Head head = TRY(take_head(in, body_));
  LYNXDB_CHECK(siblings.size() == head.needs.size());
  const StoredTexts stored = TRY(stored_texts());
  if (stored.type == BodyType::kMixed && head.needs.empty())
    return hits_of_mixed(*TRY(column()), rows, query);
  // What the search decodes stays with the original, not with a copy.
  const bool is_kept = parsed_ != nullptr && parsed_->texts != nullptr;
  return text_hits_of(is_kept ? *parsed_->texts : stored, rows, query, siblings);
}

}  // namespace lynxdb::segment
