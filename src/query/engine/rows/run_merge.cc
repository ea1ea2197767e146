#include "query/engine/rows/run_merge.h"

#include <algorithm>
#include <utility>

#include "query/execution/execution.h"

namespace lynxdb::query {
namespace {

// Rows may be megabytes each: a batch ends when this much was read for it.
constexpr std::size_t kMergedBytes = 8U << 20U;
// Blocks may have no field in common: the merged batch has all of them in every row.
constexpr std::size_t kMergedCells = 4U << 20U;

}  // namespace

Result<std::unique_ptr<RunMerge>> RunMerge::start(std::vector<std::unique_ptr<SpillFile>> runs,
                                                  std::span<const spl2::SortKey> keys,
                                                  FieldOrder field_order) {
  std::unique_ptr<RunMerge> merge(new RunMerge(keys, field_order));
  for (std::unique_ptr<SpillFile>& run : runs) {
    merge->cursors_.push_back({std::move(run), nullptr});
    TRY(merge->load(merge->cursors_.back()));
  }
  for (std::size_t i = 0; i < merge->cursors_.size(); ++i)
    if (merge->cursors_[i].block != nullptr) merge->heap_.push_back(i);
  const auto later = [&](std::size_t a, std::size_t b) { return merge->after(a, b); };
  std::make_heap(merge->heap_.begin(), merge->heap_.end(), later);
  return merge;
}

Result<> RunMerge::load(Cursor& cursor) {
  std::optional<event::EventBatch> rows = TRY(cursor.file->next());
  if (!rows) {
    cursor.block = nullptr;
    return {};
  }
  loaded_bytes_ += rows->memory_bytes();
  cursor.block = std::make_shared<Block>();
  cursor.block->keys = SortKeys(*rows, keys_);
  cursor.block->run = static_cast<std::size_t>(&cursor - cursors_.data());
  cursor.block->rows = *std::move(rows);
  return {};
}

bool RunMerge::after(std::size_t a, std::size_t b) const {
  const Block& x = *cursors_[a].block;
  const Block& y = *cursors_[b].block;
  const int order = SortKeys::compare(x.keys, x.position, y.keys, y.position);
  return order != 0 ? order > 0 : a > b;
}

Result<> RunMerge::pick_rows(std::vector<std::shared_ptr<Block>>& used, std::vector<Pick>& picks) {
  const auto later = [&](std::size_t a, std::size_t b) { return after(a, b); };
  std::size_t fields = 0;
  while (!heap_.empty() && picks.size() < kBatchRows && loaded_bytes_ < kMergedBytes &&
         picks.size() * fields < kMergedCells) {
    std::pop_heap(heap_.begin(), heap_.end(), later);
    Cursor& cursor = cursors_[heap_.back()];
    Block& block = *cursor.block;
    if (block.used_index == kUnused) {
      block.used_index = static_cast<std::uint32_t>(used.size());
      used.push_back(cursor.block);
      fields += block.rows.field_count();
    }
    picks.push_back({block.used_index, block.position++});
    if (block.position == block.rows.rows()) TRY(load(cursor));
    if (cursor.block == nullptr)
      heap_.pop_back();
    else
      std::push_heap(heap_.begin(), heap_.end(), later);
  }
  return {};
}

Result<std::optional<event::EventBatch>> RunMerge::next() {
  if (heap_.empty()) return std::optional<event::EventBatch>();
  std::vector<std::shared_ptr<Block>> used;
  std::vector<Pick> picks;
  loaded_bytes_ = 0;
  TRY(pick_rows(used, picks));

  // Each block gave a run of neighbours: put those behind each other, then bring them into order.
  // Fields stand in the order of the parts.
  std::vector<std::uint32_t> offsets(used.size());
  if (field_order_ == FieldOrder::kOfInput)
    std::sort(used.begin(), used.end(), [](const auto& a, const auto& b) {
      return std::pair(a->run, a->used_index) < std::pair(b->run, b->used_index);
    });
  std::vector<event::EventBatch> parts;
  std::uint32_t rows = 0;
  for (const std::shared_ptr<Block>& block : used) {
    parts.push_back(block->rows.slice(block->taken_from, block->position - block->taken_from));
    // Wraps; added to a row it is right again.
    offsets[block->used_index] = rows - block->taken_from;
    rows += block->position - block->taken_from;
    block->taken_from = block->position;
    block->used_index = kUnused;
  }
  std::vector<std::uint32_t> order;
  order.reserve(picks.size());
  for (const Pick& pick : picks) order.push_back(offsets[pick.block] + pick.row);
  return std::optional(event::concat(parts).take(order));
}

}  // namespace lynxdb::query
