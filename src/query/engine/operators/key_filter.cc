#include "query/engine/operators/key_filter.h"

#include <bit>
#include <utility>

#include "query/engine/operators/join_probe.h"
#include "query/engine/rows/lists.h"
#include "query/engine/rows/row_spool.h"
#include "query/groups/keys/value_hash.h"

namespace lynxdb::query {
namespace {

constexpr std::size_t kKeysPerWordMax = 3;
// A batch may be a small part of the rows that share a dictionary.
constexpr std::size_t kEntriesPerRowMax = 16;

// All in one word: one trip to memory.
std::uint64_t bits_of_key(std::uint64_t hash) {
  std::uint64_t bits = 0;
  for (unsigned i = 0; i < 4; ++i) bits |= std::uint64_t{1} << ((hash >> (8 + 6 * i)) & 63U);
  return bits;
}

event::ColumnPtr lists_as_texts(const event::ColumnPtr& column) {
  if (!may_have_lists(column)) return column;
  event::ColumnBuilder texts;
  for (std::size_t row = 0; row < column->size(); ++row) {
    event::ValueView value = column->view(row);
    if (value.type() == event::Type::kList && value.list_size() == 1) value = value.list_at(0);
    if (value.is_null())
      texts.append_null();
    else
      texts.append_string(event::text(value));
  }
  return texts.finish();
}

std::vector<std::uint64_t> hashes_of_keys(std::span<const event::ColumnPtr> columns,
                                          std::size_t rows) {
  std::vector<std::uint64_t> hashes(rows);
  for (const event::ColumnPtr& column : columns) add_key_hashes(*lists_as_texts(column), hashes);
  return hashes;
}

}  // namespace

KeyFilter::KeyFilter(std::vector<std::string> fields, std::size_t rows)
    : fields_(std::move(fields)), words_(std::bit_ceil(rows / kKeysPerWordMax + 1)) {}

void KeyFilter::add(const event::EventBatch& batch) {
  for (const std::uint64_t hash : hashes_of_keys(resolve_fields(batch, fields_), batch.rows()))
    words_[word_of(hash)] |= bits_of_key(hash);
}

bool KeyFilter::has(std::uint64_t hash) const {
  return (~words_[word_of(hash)] & bits_of_key(hash)) == 0;
}

std::vector<std::uint32_t> KeyFilter::passing_rows(const event::EventBatch& batch) const {
  const std::vector<event::ColumnPtr> columns = resolve_fields(batch, fields_);
  std::vector<std::uint32_t> rows(batch.rows());
  std::size_t size = 0;
  const auto keep_if = [&](std::size_t row, bool passes) {
    rows[size] = static_cast<std::uint32_t>(row);
    size += passes ? 1 : 0;
  };
  if (columns.size() == 1 && columns[0]->kind() == event::Kind::kDictionary &&
      columns[0]->dictionary()->size() <= kEntriesPerRowMax * batch.rows()) {
    const std::span<const std::string_view> entries = columns[0]->dictionary()->string_values();
    const std::span<const std::uint32_t> codes = columns[0]->codes();
    const event::NullBitmap& nulls = columns[0]->null_bitmap();
    std::vector<std::uint8_t> passes(entries.size());  // At first: whether a row has the entry.
    nulls.for_each_present(codes.size(), [&](std::size_t row) { passes[codes[row]] = 1; });
    for (std::size_t i = 0; i < entries.size(); ++i)
      if (passes[i] != 0) passes[i] = has(with_key_hash(0, value_hash(entries[i]))) ? 1 : 0;
    nulls.for_each_present(codes.size(),
                           [&](std::size_t row) { keep_if(row, passes[codes[row]] != 0); });
  } else {
    const std::vector<std::uint64_t> hashes = hashes_of_keys(columns, batch.rows());
    for (std::size_t row = 0; row < hashes.size(); ++row) keep_if(row, has(hashes[row]));
  }
  rows.resize(size);
  return rows;
}

}  // namespace lynxdb::query
