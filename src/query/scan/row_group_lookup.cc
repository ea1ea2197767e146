#include "query/scan/row_group_lookup.h"

#include <fmt/format.h>

#include <algorithm>

#include "data/event/label_fields.h"
#include "query/engine/transforms/mask_kernels.h"
#include "query/expression/nodes/computed_fields.h"
#include "storage/segment/chunk_body.h"
#include "storage/segment/chunk_codec.h"
#include "storage/segment/encoding/dictionary_search.h"
#include "storage/segment/encoding/text_hits.h"

namespace lynxdb::scan {
namespace {

using query::RowCondition;
using query::RowMask;

// With fewer rows than one of so many in question, the others are not searched.
constexpr std::size_t kRowsPerSearchedAlone = 4;
constexpr std::uint8_t kSureBit = segment::kHolds ^ segment::kMayHold;

// The chunk that the condition is about; null when it has none, or other fields may stand in.
const segment::ColumnChunk* subject_of(const Unit& unit, const RowCondition& condition) {
  if (event::is_spelling_request(condition.subject) || query::is_computed_field(condition.subject))
    return nullptr;
  for (const std::string& field : condition.fields)
    if (field != condition.subject && (field == event::kIndex || chunk_of(unit, field) != nullptr))
      return nullptr;
  return condition.subject.empty() ? nullptr : chunk_of(unit, condition.subject);
}

// Null unless exactly one chunk is spelled so. `_index` need not have one.
const segment::ColumnChunk* only_chunk_spelled_as(const Unit& unit, std::string_view request) {
  if (event::is_spelled_as(event::kIndex, request)) return nullptr;
  const segment::Footer& footer = unit.reader->footer();
  const segment::ColumnChunk* found = nullptr;
  for (const segment::ColumnChunk& chunk : footer.row_groups[unit.row_group].columns) {
    if (!event::is_spelled_as(footer.columns[chunk.column], request)) continue;
    if (found != nullptr) return nullptr;
    found = &chunk;
  }
  return found;
}

// False: its bounds or its type show that no value of the chunk passes.
bool may_pass(const segment::ColumnChunk& chunk, const RowCondition& condition) {
  if (chunk.mixed) return true;
  if (condition.is_word && chunk.type != event::Type::kString && !condition.literals.empty())
    return std::ranges::any_of(condition.literals, [&](const std::vector<std::string>& set) {
      return set.empty() || segment::LiteralQuery(set.front()).may_be_in(chunk.type);
    });
  if (chunk.min.type() != chunk.type || chunk.max.type() != chunk.type) return true;
  if (chunk.type == event::Type::kString && condition.texts)
    return std::ranges::any_of(*condition.texts, [&](const std::string& text) {
      return segment::has_spelling_within(text, chunk.min.as_string(), chunk.max.as_string());
    });
  return chunk.type != event::Type::kInt || !condition.ints ||
         std::ranges::any_of(*condition.ints, [&](std::int64_t number) {
           return number >= chunk.min.as_int() && number <= chunk.max.as_int();
         });
}

// The distinct strings of a chunk without nulls, or null if it has no dictionary.
Result<event::ColumnPtr> strings_in(const Unit& unit, const segment::ColumnChunk& chunk) {
  if (!chunk.min.is_null() && chunk.min == chunk.max) return event::Column::constant(chunk.min, 1);
  const std::shared_ptr<segment::ByteSource>& source = unit.reader->source();
  const segment::SharedBytes head = TRY(source->read(chunk.bytes.offset, chunk.bytes.size));
  segment::ChunkBody body(source, chunk.body, head);
  const auto reader = segment::ChunkReader::open(head.view, head.owner, false, nullptr,
                                                 body.size() > 0 ? &body : nullptr);
  Result<event::ColumnPtr> entries = reader ? reader->dictionary() : reader.error();
  TRY(source->check());
  if (entries) return entries;
  const std::string& name = unit.reader->footer().columns[chunk.column];
  return std::move(entries).error().in(name).in(fmt::format("row group {}", unit.row_group));
}

void keep_rows(const segment::RowIds& rows, RowMask& mask) {
  std::size_t behind = 0;
  for (const std::uint32_t row : rows) {
    if (row > behind) mask.clear_stretch(behind, row);
    behind = std::size_t{row} + 1;
  }
  mask.clear_stretch(behind, mask.rows());
}

// Takes those out of `rows` that do not hold the literals, and gives those that are sure to.
Result<RowMask> narrow_by_hits(const Unit& unit, segment::ParsedChunks& parsed,
                               const RowCondition& condition, std::span<const std::string> literals,
                               RowMask& rows) {
  if (!rows.any()) return rows;
  const std::size_t begin = rows.begin_row();
  const std::size_t end = rows.end_row();
  const segment::RowIds only =
      rows.count() * kRowsPerSearchedAlone < end - begin ? rows.selected() : segment::RowIds();
  std::vector<std::uint8_t> hits =
      TRY(unit.reader->literal_hits(unit.row_group, condition.subject, literals, begin, end,
                                    &parsed, only, condition.letter_case));
  if (hits.empty()) {
    rows.keep_stretch(0, 0);
    return rows;
  }
  hits.insert(hits.begin(), begin, 0);
  hits.resize(rows.rows());
  query::keep_bits(hits, segment::kMayHold, rows);
  RowMask sure = rows;
  query::keep_bits(hits, kSureBit, sure);
  return sure;
}

// `sets`: as RowCondition::literals.
Result<> settle_by_literals(const Unit& unit, segment::ParsedChunks& parsed,
                            const RowCondition& condition,
                            std::span<const std::vector<std::string>> sets, RowMask& mask,
                            RowMask& passing) {
  RowMask in_doubt(mask.rows(), false);
  TRY(segment::try_each(sets.size(), [&](std::size_t set) -> Result<> {
    RowMask rows = mask;
    const RowMask sure = TRY(narrow_by_hits(unit, parsed, condition, sets[set], rows));
    if (set < condition.deciding_sets) passing.unite(sure);
    in_doubt.unite(rows);
    mask.subtract(passing);
    return {};
  }));
  in_doubt.subtract(passing);
  mask = std::move(in_doubt);
  return {};
}

Result<> narrow_to_texts(const Unit& unit, segment::ParsedChunks& parsed,
                         const segment::ColumnChunk& chunk, const RowCondition& condition,
                         RowMask& mask) {
  // For more, building the strings costs less.
  constexpr std::size_t kSearchedTextsMax = 3;
  const std::vector<std::string>& texts = *condition.texts;
  std::optional<segment::RowIds> rows;
  if (chunk.distinct >= segment::kSearchedEntriesMin)
    rows = TRY(unit.reader->rows_with_texts(unit.row_group, condition.subject, texts, &parsed));
  if (rows) keep_rows(*rows, mask);
  if (rows || has_few_values(unit, chunk) || texts.size() > kSearchedTextsMax) return {};
  std::vector<std::vector<std::string>> sets;
  for (const std::string& text : texts) sets.push_back({text});
  RowMask none(mask.rows(), false);
  return settle_by_literals(unit, parsed, condition, sets, mask, none);
}

Result<> settle_by_opposite(const Unit& unit, segment::ParsedChunks& parsed,
                            const RowCondition& opposite, RowMask& mask, RowMask& passing) {
  RowMask sure = mask;
  RowMask failing(mask.rows(), false);
  rule_out_by_bounds(unit, opposite, mask);
  TRY(settle_by_encoded_text(unit, parsed, opposite, mask, failing));
  sure.subtract(mask);
  sure.subtract(failing);
  passing.unite(sure);
  return {};
}

}  // namespace

const segment::ColumnChunk* chunk_of(const Unit& unit, std::string_view field) {
  const segment::Footer& footer = unit.reader->footer();
  // The segment may have far more columns than this row group.
  for (const segment::ColumnChunk& chunk : footer.row_groups[unit.row_group].columns)
    if (footer.columns[chunk.column] == field) return &chunk;
  return nullptr;
}

bool has_few_values(const Unit& unit, const segment::ColumnChunk& chunk) {
  return chunk.distinct > 0 && chunk.distinct <= (unit.rows - chunk.null_count + 1) / 2;
}

Result<event::EventBatch> value_combinations(const Unit& unit,
                                             std::span<const std::string> fields) {
  // With more, testing them costs a good part of what testing the rows does.
  const std::size_t count_max = std::min<std::size_t>(256, unit.rows / 4);
  std::size_t count = 1;
  std::vector<const segment::ColumnChunk*> chunks;
  for (const std::string& field : fields) {
    const segment::ColumnChunk* chunk = chunk_of(unit, field);
    if (chunk == nullptr) continue;
    count *= chunk->distinct;
    if (chunk->type != event::Type::kString || chunk->mixed || chunk->null_count > 0 ||
        !chunk->needs.empty() || count == 0 || count > count_max)
      return event::EventBatch();
    chunks.push_back(chunk);
  }
  std::vector<event::ColumnPtr> values(chunks.size());
  TRY(segment::try_each(chunks.size(), [&](std::size_t i) -> Result<> {
    values[i] = TRY(strings_in(unit, *chunks[i]));
    return {};
  }));
  event::EventBatch batch(count);
  segment::RowIds picks(count);
  for (std::size_t i = 0, step = 1; i < chunks.size(); step *= values[i++]->size()) {
    if (values[i] == nullptr || values[i]->size() != chunks[i]->distinct)
      return event::EventBatch();
    for (std::size_t row = 0; row < count; ++row)
      picks[row] = static_cast<std::uint32_t>(row / step % values[i]->size());
    batch.set(unit.reader->footer().columns[chunks[i]->column], event::take(values[i], picks));
  }
  return batch;
}

void rule_out_by_bounds(const Unit& unit, const RowCondition& condition, RowMask& mask) {
  const segment::ColumnChunk* chunk = event::is_spelling_request(condition.subject)
                                          ? only_chunk_spelled_as(unit, condition.subject)
                                          : subject_of(unit, condition);
  // A word may also be in an attached field.
  const bool is_alone = !condition.is_word || condition.subject != event::kRaw;
  if (chunk != nullptr && is_alone && !may_pass(*chunk, condition)) mask.keep_stretch(0, 0);
}

Result<> settle_by_encoded_text(const Unit& unit, segment::ParsedChunks& parsed,
                                const RowCondition& condition, RowMask& mask, RowMask& passing) {
  if (condition.literals.empty() && !condition.texts && condition.opposite == nullptr) return {};
  const segment::ColumnChunk* chunk = subject_of(unit, condition);
  if (chunk == nullptr || chunk->type != event::Type::kString) return {};
  // One string in every row, as labels mostly have, is in the footer.
  if (chunk->null_count == 0 && !chunk->min.is_null() && chunk->min == chunk->max) {
    event::EventBatch row(1);
    row.set(condition.subject, event::Column::constant(chunk->min, 1));
    RowMask kept(1, true);
    condition.test->filter(row, kept);
    if (kept.any()) passing.unite(mask);
    mask.keep_stretch(0, 0);
  }
  if (mask.count() <= kRowsToBuild) return {};
  if (condition.opposite != nullptr && chunk->null_count == 0)
    return settle_by_opposite(unit, parsed, *condition.opposite, mask, passing);
  if (!condition.literals.empty())
    return settle_by_literals(unit, parsed, condition, condition.literals, mask, passing);
  return condition.texts ? narrow_to_texts(unit, parsed, *chunk, condition, mask) : Result<>();
}

}  // namespace lynxdb::scan
