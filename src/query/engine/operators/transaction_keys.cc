#include "query/engine/operators/transaction_keys.h"

#include <algorithm>
#include <bit>
#include <vector>

#include "query/execution/spill.h"

namespace lynxdb::query {

TransactionKeys::TransactionKeys(Execution& execution)
    : memory_(std::min(resident_bytes_max(execution) / 2, execution.memory.limit_bytes() / 8),
              &execution.memory),
      table_(memory_, 0) {}

// A key that once had no number must never get one.
std::uint32_t TransactionKeys::number_of(const KeyTable::Key& key) {
  if (is_full_) return table_.find(key).value_or(kNoCode);
  const std::optional<KeyTable::Found> found = table_.find_or_insert(key);
  is_full_ = !found;
  return found ? found->index : kNoCode;
}

std::array<event::ColumnPtr, 2> TransactionKeys::of(std::span<const event::ColumnPtr> columns,
                                                    std::size_t rows) {
  keys_.encode(columns, rows);
  std::vector<std::int64_t> firsts(rows);
  std::vector<std::int64_t> seconds(rows);
  std::array<std::uint32_t, kKeysAtOnce> known;
  std::array<KeyTable::Key, kKeysAtOnce> keys;
  for (std::size_t row = 0; row < rows; ++row) {
    const std::size_t i = row % kKeysAtOnce;
    if (i == 0)
      table_.find(keys_, row, std::span(known).first(std::min(kKeysAtOnce, rows - row)), keys);
    const std::uint32_t number = known[i] != kNoCode ? known[i] : number_of(keys[i]);
    // The high word of a fingerprint ends with a byte that is not 0, unlike a number.
    firsts[row] = number != kNoCode ? number : std::bit_cast<std::int64_t>(keys[i].high);
    seconds[row] = number != kNoCode ? 0 : std::bit_cast<std::int64_t>(keys[i].low);
  }
  return {event::Column::ints(std::move(firsts)), event::Column::ints(std::move(seconds))};
}

}  // namespace lynxdb::query
