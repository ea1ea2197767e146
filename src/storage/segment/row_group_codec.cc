#include "storage/segment/row_group_codec.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "platform/base/ascii.h"
#include "platform/base/check.h"
#include "platform/base/stop_scope.h"
#include "storage/segment/encoding/limits.h"
#include "storage/segment/encoding/text_hits.h"

namespace lynxdb::segment {
namespace {

using event::Column;
using event::ColumnPtr;
using event::EventBatch;
using Wanted = std::optional<std::span<const std::uint32_t>>;

// Chains of references are as long as texts are nested in texts: a few.
constexpr std::size_t kDepthMax = 64;

// Decodes columns and those that they need, each once.
class Decoding {
 public:
  Decoding(Column::Owner owner, Wanted wanted) : owner_(std::move(owner)), wanted_(wanted) {}

  Result<void> add(const NamedChunk& chunk) {
    Result<ChunkReader> reader = open_chunk(chunk, owner_);
    if (!reader) return std::move(reader).error().in(chunk.name);
    if (!rows_) rows_ = reader->rows();
    if (*rows_ != reader->rows()) {
      return corrupt("the chunks of a row group have different numbers of rows");
    }
    entries_.insert_or_assign(std::string(chunk.name), Entry{std::move(*reader), nullptr});
    return {};
  }

  std::size_t rows() const { return wanted_ ? wanted_->size() : rows_.value_or(0); }
  std::size_t stored_rows() const { return rows_.value_or(0); }
  bool has(const std::string& name) const { return entries_.contains(name); }

  Result<ColumnPtr> column(const std::string& name, std::size_t depth = 0) {
    const auto found = entries_.find(name);
    if (found == entries_.end()) return corrupt("the column " + name + " is not there");
    Entry& entry = found->second;
    if (entry.column != nullptr) return entry.column;
    if (depth > kDepthMax) return corrupt("columns refer to each other in a circle");
    if (base::must_stop()) return stopped_decoding();
    EventBatch siblings(rows());
    for (const std::string& needed : TRY(entry.reader.needs())) {
      siblings.set(needed, TRY(column(needed, depth + 1)));
    }
    Result<ColumnPtr> column =
        wanted_ ? entry.reader.rows_at(*wanted_, &siblings) : entry.reader.column(&siblings);
    if (!column && !not_fetched_) {
      if (column.error().cause != base::ErrorCause::kNotFetched)
        return std::move(column).error().in(name);
      not_fetched_ = column.error();
    }
    // The other columns go on, so that the source hears of all that they lack, too.
    return entry.column = column ? *column : Column::nulls(rows());
  }
  // If set, the columns are not to be used.
  const std::optional<Error>& not_fetched() const { return not_fetched_; }

 private:
  struct Entry {
    ChunkReader reader;
    ColumnPtr column;
  };

  Column::Owner owner_;
  Wanted wanted_;
  std::optional<std::size_t> rows_;
  std::optional<Error> not_fetched_;
  std::map<std::string, Entry, std::less<>> entries_;
};

// Where a literal may be, in a column and those that it needs, each once.
class Searching {
 public:
  // In these rows.
  Searching(std::span<const NamedChunk> chunks, Column::Owner owner, Stretch rows)
      : chunks_(chunks), owner_(std::move(owner)), stretch_(rows) {}

  Result<TextHits> hits(const std::string& name, const LiteralQuery& query) {
    found_.clear();
    TextHits* const hits = TRY(find(name, query, 0));
    if (not_fetched_) return *not_fetched_;
    return std::move(*hits);
  }

 private:
  Result<TextHits*> find(const std::string& name, const LiteralQuery& query, std::size_t depth) {
    if (const auto known = found_.find(name); known != found_.end()) return &known->second;
    if (depth > kDepthMax) return corrupt("columns refer to each other in a circle");
    if (base::must_stop()) return stopped_decoding();
    const ChunkReader& reader = *TRY(opened(name));
    std::vector<const TextHits*> siblings;
    for (const std::string& needed : TRY(reader.needs())) {
      siblings.push_back(TRY(find(needed, query, depth + 1)));
    }
    Result<TextHits> hits = reader.text_hits(query, stretch_, siblings);
    // The other columns go on, so that the source hears of all that they lack, too.
    if (!hits && hits.error().cause == base::ErrorCause::kNotFetched) {
      not_fetched_ = hits.error();
      hits = TextHits::all(stretch_.size(), true);
    }
    return &found_.insert_or_assign(name, TRY(std::move(hits))).first->second;
  }

  // Once for all literals: most of what it costs is the checksum.
  Result<const ChunkReader*> opened(const std::string& name) {
    if (const auto known = readers_.find(name); known != readers_.end()) return &known->second;
    ChunkReader reader = TRY(open_chunk(chunks_, name, owner_, rows_));
    if (stretch_.end > *rows_) return corrupt("a column has fewer rows than its group");
    return &readers_.emplace(name, std::move(reader)).first->second;
  }

  std::span<const NamedChunk> chunks_;
  const Column::Owner owner_;
  const Stretch stretch_;
  std::optional<std::size_t> rows_;
  std::map<std::string, ChunkReader> readers_;
  std::map<std::string, TextHits> found_;
  std::optional<Error> not_fetched_;
};

std::string_view longest_word_of(std::string_view text) {
  std::string_view longest;
  for (std::size_t begin = 0, end = 0; begin < text.size(); begin = ++end) {
    while (end < text.size() && base::is_alphanumeric(text[end])) ++end;
    if (end - begin > longest.size()) longest = text.substr(begin, end - begin);
  }
  return longest;
}

// A phrase may lie across any two references with a space between them, which leaves all rows of
// such a template in doubt. One of its words cannot.
Result<> narrow_by_word(Searching& searching, const std::string& name, std::string_view phrase,
                        base::LetterCase letter_case, std::vector<std::uint8_t>& hits) {
  constexpr std::size_t kWordBytesMin = 4;
  constexpr std::size_t kRowsPerDoubtful = 16;  // Fewer are cheap to build.
  const std::string_view word = longest_word_of(phrase);
  if (word.size() < kWordBytesMin || word.size() == phrase.size() ||
      std::ranges::count(hits, kMayHold) * kRowsPerDoubtful <= hits.size())
    return {};
  const TextHits of_word = TRY(searching.hits(name, LiteralQuery(word, letter_case)));
  if (of_word.text.empty())
    hits.clear();
  else
    std::ranges::transform(
        hits, of_word.text, hits.begin(),
        [](std::uint8_t hit, std::uint8_t of_it) { return of_it != 0 ? hit : std::uint8_t{0}; });
  return {};
}

}  // namespace

Result<ChunkReader> open_chunk(const NamedChunk& chunk, Column::Owner owner) {
  const bool checked = chunk.mark != nullptr && chunk.mark->is_good();
  Result<ChunkReader> reader =
      ChunkReader::open(chunk.bytes, std::move(owner), checked, chunk.parsed, chunk.body);
  if (reader && !checked && chunk.mark != nullptr) chunk.mark->set();
  return reader;
}

Result<ChunkReader> open_chunk(std::span<const NamedChunk> chunks, const std::string& name,
                               const Column::Owner& owner, std::optional<std::size_t>& rows) {
  const auto chunk = std::ranges::find(chunks, name, &NamedChunk::name);
  if (chunk == chunks.end()) return corrupt("the column " + name + " is not there");
  ChunkReader reader = TRY(open_chunk(*chunk, owner));
  if (rows.value_or(reader.rows()) != reader.rows())
    return corrupt("the chunks of a row group have different numbers of rows");
  rows = reader.rows();
  return reader;
}

Result<EventBatch> decode_row_group(std::span<const NamedChunk> chunks,
                                    std::span<const std::string> wanted, const Column::Owner& owner,
                                    Wanted rows) {
  Decoding decoding(owner, rows);
  for (const NamedChunk& chunk : chunks) TRY(decoding.add(chunk));
  if (rows && !rows->empty()) LYNXDB_CHECK(rows->back() < decoding.stored_rows());
  EventBatch batch(decoding.rows());
  for (const std::string& name : wanted) {
    if (!decoding.has(name)) continue;
    batch.set(name, TRY(decoding.column(name)));
  }
  if (decoding.not_fetched()) return *decoding.not_fetched();
  return batch;
}

Result<std::vector<std::uint8_t>> literal_hits(
    std::span<const NamedChunk> chunks, const std::string& name,
    std::span<const std::string> literals, std::size_t begin, std::size_t end,
    const Column::Owner& owner, std::span<const std::uint32_t> only, base::LetterCase letter_case) {
  Searching searching(chunks, owner, {begin, end, only});
  if (!std::ranges::contains(chunks, name, &NamedChunk::name)) return std::vector<std::uint8_t>();
  const std::string first = literals.empty() ? std::string() : literals[0];
  TextHits left = TRY(searching.hits(name, LiteralQuery(first, letter_case)));
  for (std::size_t i = 1; i < literals.size() && left.any(); ++i) {
    const TextHits hits = TRY(searching.hits(name, LiteralQuery(literals[i], letter_case)));
    if (!hits.any()) return std::vector<std::uint8_t>();
    for (std::size_t row = 0; row < left.text.size(); ++row) left.text[row] &= hits.text[row];
  }
  if (only.empty()) TRY(narrow_by_word(searching, name, first, letter_case, left.text));
  return std::move(left.text);
}

}  // namespace lynxdb::segment
