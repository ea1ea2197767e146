#include "groups/partitioned_rows.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "groups/keys/value_hash.h"

namespace lynxdb::query {

PartitionedRows::PartitionedRows(const GroupRows& rows, std::size_t first, unsigned depth)
    : rows_(rows), order_(rows.size - first) {
  std::vector<std::uint64_t> hashes(rows.size);
  for (const event::ColumnPtr& key : rows.keys) add_key_hashes(*key, hashes);
  if (depth > 0)
    for (std::uint64_t& hash : hashes) hash = base::mix64(hash + depth);
  for (std::size_t row = first; row < rows.size; ++row)
    ++borders_[group_partition(hashes[row]) + 1];
  std::partial_sum(borders_.begin(), borders_.end(), borders_.begin());
  auto next = borders_;
  for (std::size_t row = first; row < rows.size; ++row)
    order_[next[group_partition(hashes[row])]++] = static_cast<std::uint32_t>(row);
}

GroupRows PartitionedRows::of(std::size_t partition) {
  GroupRows part = rows_.take(rows_of(partition));
  for (event::ColumnPtr& column : part.keys) drop_unused_entries(column);
  for (event::ColumnPtr& column : part.arguments) drop_unused_entries(column);
  return part;
}

// Else each partition would keep a note on every entry, for the few rows that it has.
void PartitionedRows::drop_unused_entries(event::ColumnPtr& column) {
  if (!column || column->kind() != event::Kind::kDictionary ||
      column->dictionary()->size() <= column->size())
    return;
  if (new_codes_.size() < column->dictionary()->size())
    new_codes_.resize(column->dictionary()->size(), kNoCode);
  const std::span<const std::uint32_t> old_codes = column->codes();
  const event::NullBitmap& nulls = column->null_bitmap();
  std::vector<std::uint32_t> codes(old_codes.size());
  std::vector<std::uint32_t> used(old_codes.size() + 1);
  std::uint32_t size = 0;
  for (std::size_t row = 0; row < codes.size(); ++row) {
    if (nulls.test(row)) continue;
    used[size] = old_codes[row];
    std::uint32_t& code = new_codes_[old_codes[row]];
    codes[row] = code = std::min(code, size);
    size += code == size ? 1 : 0;
  }
  used.resize(size);
  for (const std::uint32_t entry : used) new_codes_[entry] = kNoCode;
  column = size == 0 ? event::Column::nulls(codes.size())
                     : event::Column::dictionary(std::move(codes),
                                                 event::take(column->dictionary(), used), nulls);
}

}  // namespace lynxdb::query
