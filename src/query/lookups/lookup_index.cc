#include "query/lookups/lookup_index.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <unordered_map>
#include <utility>

#include "platform/base/text_hash.h"
#include "query/execution/budget_error.h"
#include "query/execution/parallel_tasks.h"
#include "query/lookups/table_cache.h"

namespace lynxdb::lookups {
namespace {

Error index_too_large(const base::MemoryBudget& budget) {
  Error error = query::out_of_memory(budget, "lookup");
  error.suggestion = "name fewer columns after OUTPUT, use a smaller table, or raise the limit";
  return error;
}

// Codes for a column of few distinct strings: they take a fraction of the memory, and both copying
// and grouping them miss the processor's cache less often.
event::ColumnPtr with_dictionary(event::ColumnPtr column) {
  constexpr std::size_t kEntriesMax = 1024;
  if (column->kind() != event::Kind::kString || column->size() < 4 * kEntriesMax) return column;
  std::unordered_map<std::string_view, std::uint32_t, base::TextHash> known;
  event::ColumnBuilder entries;
  std::vector<std::uint32_t> codes(column->size());
  for (std::size_t row = 0; row < codes.size(); ++row) {
    if (column->is_null(row)) continue;
    const auto [found, is_new] = known.try_emplace(column->string_values()[row], known.size());
    if (known.size() > kEntriesMax) return column;
    if (is_new) entries.append_string(found->first);
    codes[row] = found->second;
  }
  if (known.empty()) return column;
  return event::Column::dictionary(std::move(codes), entries.finish(), column->null_bitmap());
}

class IndexBuilder {
 public:
  IndexBuilder(const Table& table, const IndexSpec& spec, query::Execution& execution)
      : table_(table),
        spec_(spec),
        execution_(execution),
        keys_(table.blocks()),
        parts_(table.blocks()),
        memory_(table.blocks()) {
    std::set<std::size_t> kept(spec.outputs.begin(), spec.outputs.end());
    for (std::size_t i = 0; i < spec.keys.size(); ++i)
      if (is_pattern(spec.modes[i])) kept.insert(spec.keys[i]);
    for (const std::size_t column : kept) pieces_[column].resize(table.blocks());
    kept.insert(spec.keys.begin(), spec.keys.end());
    read_.assign(kept.begin(), kept.end());
  }

  Result<std::shared_ptr<const LookupIndex>> build() {
    TRY(query::run_tasks(table_.blocks(), execution_,
                         std::bind_front(&IndexBuilder::read_block, this)));
    auto index = std::make_shared<LookupIndex>();
    base::MemoryReservation slots(execution_.memory);
    index->memory_bytes = TRY(reserve_slots(slots));
    std::vector<std::vector<event::ColumnPtr>*> columns;
    for (auto& [column, pieces] : pieces_) columns.push_back(&pieces);
    TRY(query::run_tasks(1 + columns.size(), execution_, [&](std::size_t task) -> Result<> {
      if (task > 0) return join_pieces(*columns[task - 1]);
      index->matcher.keys = KeyTable(std::move(keys_));
      return {};
    }));
    for (const auto* column : columns) index->memory_bytes += column->front()->memory_bytes();
    for (const std::size_t column : spec_.outputs)
      index->outputs.push_back(pieces_[column].front());
    index->matcher.modes = spec_.modes;
    for (std::set<FixedPart>& parts : parts_) index->matcher.parts.merge(parts);
    for (std::size_t i = 0; i < spec_.keys.size(); ++i)
      index->matcher.patterns.push_back(is_pattern(spec_.modes[i]) ? pieces_[spec_.keys[i]].front()
                                                                   : nullptr);
    return std::shared_ptr<const LookupIndex>(std::move(index));
  }

 private:
  Result<> read_block(std::size_t block) {
    const event::EventBatch batch = TRY(table_.read(block, read_));
    const auto column_at = [&](std::size_t column) {
      return *batch.find(table_.columns()[column]);
    };
    std::vector<event::ColumnPtr> keys;
    for (const std::size_t column : spec_.keys) keys.push_back(column_at(column));
    keys_[block] = encode_keys(spec_.modes, keys, parts_[block]);
    std::size_t bytes = sizeof(std::uint32_t) * keys_[block].words.size();
    for (auto& [column, pieces] : pieces_) {
      // A stored table's strings would keep the keys' bytes alive, too.
      pieces[block] =
          table_.version().empty() ? column_at(column) : event::compact(column_at(column));
      bytes += pieces[block]->memory_bytes();
    }
    memory_[block] = base::MemoryReservation(execution_.memory);
    if (!memory_[block].resize(bytes)) return index_too_large(execution_.memory);
    return {};
  }

  // Gives the size of the whole hash table.
  Result<std::size_t> reserve_slots(base::MemoryReservation& slots) const {
    std::size_t keys = 0;
    std::size_t words = 0;
    std::size_t rows = 0;
    for (const KeyBlock& block : keys_) {
      keys += block.keys;
      words += block.words.size();
      rows += block.rows;
    }
    if (std::max(words, rows) >= event::kNoRow)
      return Error{ErrorCode::kOutOfBudget, "lookup: the table's keys exceed 16 GB"};
    if (!slots.resize(KeyTable::slot_bytes(keys))) return index_too_large(execution_.memory);
    return slots.bytes() + (sizeof(std::uint32_t) * words);
  }

  // Leaves the whole column as the only piece.
  Result<> join_pieces(std::vector<event::ColumnPtr>& pieces) const {
    std::set<event::Kind> kinds;
    std::size_t rows = 0;
    for (const event::ColumnPtr& piece : pieces) {
      if (piece->kind() != event::Kind::kNull) kinds.insert(piece->kind());
      rows += piece->size();
    }
    const bool is_mixed = kinds.size() > 1 || kinds.contains(event::Kind::kMixed);
    base::MemoryReservation copy(execution_.memory);
    if (!copy.resize(rows * (is_mixed ? sizeof(event::Value) : sizeof(std::string_view))))
      return index_too_large(execution_.memory);
    const event::ColumnPtr whole = rows == 0 ? event::Column::nulls(0) : event::concat(pieces);
    pieces.clear();
    pieces.push_back(with_dictionary(whole));
    // A column that was cut short must not reach the cache.
    return execution_.cancellation.check();
  }

  const Table& table_;
  const IndexSpec& spec_;
  query::Execution& execution_;
  std::vector<std::size_t> read_;
  // These have an element for each block.
  std::vector<KeyBlock> keys_;
  std::vector<std::set<FixedPart>> parts_;
  std::vector<base::MemoryReservation> memory_;
  std::map<std::size_t, std::vector<event::ColumnPtr>> pieces_;  // By column.
};

}  // namespace

Result<std::shared_ptr<const LookupIndex>> load_index(const Table& table, const IndexSpec& spec,
                                                      query::Execution& execution,
                                                      base::MemoryReservation& memory) {
  const std::string version = table.version();
  std::string key = fmt::format("{} {} {} ", version, spec.keys, spec.outputs);
  for (const MatchMode mode : spec.modes) key += std::to_string(static_cast<int>(mode));
  TableCache& cache = TableCache::of_process();
  auto index = version.empty() ? nullptr : cache.find<LookupIndex>(key);
  if (index == nullptr) {
    index = TRY(IndexBuilder(table, spec, execution).build());
    if (!version.empty()) cache.add(key, index, index->memory_bytes);
  }
  if (!memory.resize(memory.bytes() + index->memory_bytes))
    return index_too_large(execution.memory);
  return index;
}

}  // namespace lynxdb::lookups
