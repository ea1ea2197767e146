#include "query/groups/partitioned_rows.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "platform/base/scatter.h"
#include "query/groups/keys/value_hash.h"

namespace lynxdb::query {

PartitionedRows::PartitionedRows(const GroupRows& rows, std::size_t first, unsigned depth)
    : rows_(rows), order_(rows.size - first) {
  std::vector<std::uint64_t> hashes(rows.size);
  for (const event::ColumnPtr& key : rows.keys) add_key_hashes(*key, hashes);
  if (depth > 0)
    for (std::uint64_t& hash : hashes) hash = base::mix64(hash + depth);
  const auto partition_of = [own = hashes.data() + first](std::size_t i) {
    return group_partition(own[i]);
  };
  std::vector<std::uint32_t> ranks(order_.size());  // Of each row within its partition.
  base::scatter(ranks.size(), partition_of,
                [&, rank = ranks.data()](std::size_t i, std::size_t partition) {
                  rank[i] = static_cast<std::uint32_t>(borders_[partition + 1]++);
                });
  std::partial_sum(borders_.begin(), borders_.end(), borders_.begin());
  base::scatter(
      ranks.size(), [&](std::size_t i) { return borders_[partition_of(i)] + ranks[i]; },
      [first, order = order_.data()](std::size_t i, std::size_t place) {
        order[place] = static_cast<std::uint32_t>(first + i);
      });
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
  std::uint32_t size = 0;
  const auto is_present = [&, any = nulls.any()](std::size_t row) {
    return !any || !nulls.test(row);
  };
  base::scatter(
      codes.size(), [&](std::size_t row) { return old_codes[row]; },
      [&, of_entry = new_codes_.data(), of_row = codes.data()](std::size_t row, std::size_t entry) {
        if (!is_present(row)) return;
        const std::uint32_t code = of_entry[entry];
        of_row[row] = of_entry[entry] = std::min(code, size);
        size += code == kNoCode ? 1 : 0;
      });
  std::vector<std::uint32_t> used(size);
  base::scatter(
      codes.size(), [&](std::size_t row) { return codes[row]; },
      [&, entries = used.data()](std::size_t row, std::size_t code) {
        if (is_present(row)) entries[code] = old_codes[row];
      });
  for (const std::uint32_t entry : used) new_codes_[entry] = kNoCode;
  column = size == 0 ? event::Column::nulls(codes.size())
                     : event::Column::dictionary(std::move(codes),
                                                 event::take(column->dictionary(), used), nulls);
}

}  // namespace lynxdb::query
