#include "storage/segment/log_positions.h"

#include <cstdint>
#include <unordered_map>

namespace lynxdb::segment {
namespace {

void recode_offsets(event::EventBatch& batch, bool packs) {
  const event::ColumnPtr* partitions = batch.find(kLogPartition);
  const event::ColumnPtr* offsets = batch.find(kLogOffset);
  if (partitions == nullptr || offsets == nullptr) return;
  std::unordered_map<std::int64_t, std::uint64_t> last_offsets;
  event::ColumnBuilder recoded;
  for (std::size_t row = 0; row < batch.rows(); ++row) {
    const event::ValueView partition = (*partitions)->view(row);
    const event::ValueView given = (*offsets)->view(row);
    if (partition.type() != event::Type::kInt || given.type() != event::Type::kInt) {
      recoded.append_null();
      continue;
    }
    std::uint64_t& last = last_offsets[partition.as_int()];
    const std::uint64_t difference = last - static_cast<std::uint64_t>(given.as_int());
    recoded.append_int(static_cast<std::int64_t>(difference));
    last = packs ? static_cast<std::uint64_t>(given.as_int()) : difference;
  }
  batch.set(kLogOffset, recoded.finish());
}

}  // namespace

void pack_log_offsets(event::EventBatch& row_group) { recode_offsets(row_group, true); }
void unpack_log_offsets(event::EventBatch& row_group) { recode_offsets(row_group, false); }

}  // namespace lynxdb::segment
