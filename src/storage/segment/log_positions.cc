#include "storage/segment/log_positions.h"

#include <algorithm>
#include <cstdint>
#include <unordered_map>
#include <utility>
#include <vector>

#include "storage/segment/encoding/serial_texts.h"

namespace lynxdb::segment {
namespace {

std::uint64_t id_counter(const event::ColumnPtr* ids, std::size_t row) {
  const event::ValueView id = ids == nullptr ? event::ValueView() : (*ids)->view(row);
  if (id.type() != event::Type::kString) return 0;
  return static_cast<std::uint64_t>(std::max<std::int64_t>(serial_counter(id.as_string()), 0));
}

event::ColumnPtr recoded_offsets(const event::EventBatch& batch, bool packs, bool uses_ids) {
  const event::ColumnPtr* partitions = batch.find(kLogPartition);
  const event::ColumnPtr& offsets = *batch.find(kLogOffset);
  if (partitions == nullptr) return offsets;
  const event::ColumnPtr* ids = uses_ids ? batch.find(event::kId) : nullptr;
  std::unordered_map<std::int64_t, std::uint64_t> lasts;
  auto last = lasts.end();
  std::vector<std::int64_t> recoded(batch.rows());
  event::NullBitmap nulls;
  for (std::size_t row = 0; row < batch.rows(); ++row) {
    const event::ValueView partition = (*partitions)->view(row);
    const event::ValueView given = offsets->view(row);
    if (partition.type() != event::Type::kInt || given.type() != event::Type::kInt) {
      nulls.set(row);
      continue;
    }
    if (last == lasts.end() || last->first != partition.as_int())
      last = lasts.try_emplace(partition.as_int()).first;
    const std::uint64_t counter = id_counter(ids, row);
    const auto number = static_cast<std::uint64_t>(given.as_int());
    const std::uint64_t before = last->second;
    last->second = packs ? number - counter : before - number;
    recoded[row] =
        static_cast<std::int64_t>(packs ? before - last->second : last->second + counter);
  }
  return event::Column::ints(std::move(recoded), std::move(nulls));
}

}  // namespace

bool pack_log_offsets(event::EventBatch& row_group, bool may_use_ids) {
  if (row_group.find(kLogOffset) == nullptr) return false;
  event::ColumnPtr packed = recoded_offsets(row_group, true, false);
  // Reading the ids, too, must save a large step in a quarter of the rows.
  const auto large_steps = [](const event::ColumnPtr& steps) {
    return std::ranges::count_if(steps->int_values(),
                                 [](auto step) { return step < 0 || step > 1; });
  };
  const auto saved_min = static_cast<std::ptrdiff_t>(row_group.rows() / 4);
  bool uses_ids =
      may_use_ids && row_group.find(event::kId) != nullptr && large_steps(packed) > saved_min;
  if (uses_ids) {
    event::ColumnPtr relative = recoded_offsets(row_group, true, true);
    uses_ids = large_steps(relative) + saved_min < large_steps(packed);
    if (uses_ids) packed = std::move(relative);
  }
  row_group.set(kLogOffset, std::move(packed));
  return uses_ids;
}

event::ColumnPtr unpacked_log_offsets(const event::EventBatch& row_group, bool uses_ids) {
  return recoded_offsets(row_group, false, uses_ids);
}

}  // namespace lynxdb::segment
