#include "groups/shared_groups.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "groups/keys/value_hash.h"

namespace lynxdb::query {
namespace {

// With less, what each partition needs for itself would count.
constexpr std::size_t kSharingMemoryMin = 64U << 20U;
// Fewer groups would leave the workers waiting for each other.
constexpr std::size_t kSharedGroupsMin = 16;
// A key with so many values is shared if it still brings new ones as fast as it did.
constexpr std::size_t kGrowingValuesMin = 24U << 10U;
// A cold partition stays in the processor's cache, and leaves the memory to others, which then need
// not go to disk at all.
constexpr std::size_t kColdBytesMax = 192U << 10U;
constexpr std::size_t kColdRowsPerGroup = 3;
constexpr std::size_t kSharedBlockBytes = 32U << 10U;

// The rows of a batch from `first` on, by partition.
class PartitionedRows {
 public:
  PartitionedRows(const GroupRows& rows, std::size_t first)
      : rows_(rows), order_(rows.size - first) {
    std::vector<std::uint64_t> hashes(rows.size);
    for (const event::ColumnPtr& key : rows.keys) add_key_hashes(*key, hashes);
    for (std::size_t row = first; row < rows.size; ++row)
      ++borders_[group_partition(hashes[row]) + 1];
    std::partial_sum(borders_.begin(), borders_.end(), borders_.begin());
    auto next = borders_;
    for (std::size_t row = first; row < rows.size; ++row)
      order_[next[group_partition(hashes[row])]++] = static_cast<std::uint32_t>(row);
  }

  bool is_empty(std::size_t p) const { return borders_[p] == borders_[p + 1]; }

  GroupRows of(std::size_t p) {
    GroupRows part =
        rows_.take(std::span(order_).subspan(borders_[p], borders_[p + 1] - borders_[p]));
    for (event::ColumnPtr& column : part.keys) drop_unused_entries(column);
    for (event::ColumnPtr& column : part.arguments) drop_unused_entries(column);
    return part;
  }

 private:
  // Else each partition would keep a note on every entry, for the few rows that it has.
  void drop_unused_entries(event::ColumnPtr& column) {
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

  const GroupRows& rows_;
  std::vector<std::uint32_t> order_;
  std::array<std::uint32_t, kGroupPartitions + 1> borders_{};  // Within order_.
  std::vector<std::uint32_t> new_codes_;                       // All kNoCode between calls.
};

}  // namespace

std::size_t resident_group_bytes_max(const Execution& execution) {
  return std::max<std::size_t>(160U << 20U, execution.memory.limit_bytes() / 8);
}

std::shared_ptr<SharedGroups> SharedGroups::make(std::shared_ptr<const AggregationSpec> spec,
                                                 Execution& execution, std::size_t workers) {
  if (spec->keys.empty() || execution.memory.limit_bytes() < kSharingMemoryMin) return nullptr;
  const std::size_t resident = resident_group_bytes_max(execution);
  const Limits limits{.sample_rows = 8U << 10U,
                      .own_values_max = 256U << 10U,
                      .own_bytes_max = std::max<std::size_t>(24U << 20U, resident / 2 / workers),
                      .resident_bytes_max = resident};
  return std::make_shared<SharedGroups>(std::move(spec), execution, limits);
}

SharedGroups::SharedGroups(std::shared_ptr<const AggregationSpec> spec, Execution& execution,
                           Limits limits)
    : spec_(std::move(spec)), execution_(execution), limits_(limits) {
  for (Part& part : parts_) part.memory = base::MemoryReservation(execution.memory);
}

bool SharedGroups::wants(const GroupSet& own, std::size_t rows, KeySample& sample) const {
  if (is_used()) return true;
  std::size_t values = 0;
  for (std::size_t k = 0; k < own.table().keys(); ++k)
    values = std::max<std::size_t>(values, own.table().interner(k).size());
  // Fewer than 1 % repeat in the sample if there are 50 times as many values as it has rows.
  const bool hardly_repeats = rows >= limits_.sample_rows && values * 100 > rows * 99;
  // Ids of traces or sessions repeat, but only for a moment.
  if (sample.rows == 0 && values >= kGrowingValuesMin / 4) sample = {rows, values};
  const bool keeps_growing = values >= kGrowingValuesMin && rows >= 3 * sample.rows &&
                             values * sample.rows * 100 > sample.values * rows * 95;
  return hardly_repeats || keeps_growing || values > limits_.own_values_max ||
         (own.size() >= kSharedGroupsMin && own.memory_bytes() > limits_.own_bytes_max);
}

Result<> SharedGroups::settle(Part& part) {
  const std::size_t before = part.memory.bytes();
  const std::size_t bytes = part.groups->memory_bytes();
  if (bytes == before) return {};
  const std::size_t total = resident_bytes_ + bytes - before;
  // One that was spilled a moment ago would not make room.
  const bool is_surplus = total > limits_.resident_bytes_max && bytes * kGroupPartitions >= total;
  if (!is_surplus && !(part.is_cold && bytes > kColdBytesMax) && part.memory.resize(bytes)) {
    resident_bytes_ += bytes - before;
    return {};
  }
  TRY(append_groups(*part.groups, part.file, execution_));
  part.is_cold = std::exchange(part.rows, 0) < part.groups->size() * kColdRowsPerGroup;
  part.groups.reset();
  part.memory.clear();
  resident_bytes_ -= before;
  return {};
}

Result<> SharedGroups::merge(const GroupSet& groups) {
  is_used_ = true;
  std::array<std::string, kGroupPartitions> blocks;
  const auto hand_over = [&](std::size_t p) -> Result<> {
    if (blocks[p].empty()) return {};
    TRY(execution_.cancellation.check());
    Part& part = parts_[p];
    const std::lock_guard lock(part.mutex);
    if (!part.groups) part.groups = std::make_unique<GroupSet>(spec_);
    TRY(part.groups->merge_encoded(blocks[p]));
    blocks[p].clear();
    return settle(part);
  };
  for (std::uint32_t group = 0; group < groups.size(); ++group) {
    const std::size_t p = group_partition(groups.table().hash(group));
    groups.encode(group, blocks[p]);
    if (blocks[p].size() >= kSharedBlockBytes) TRY(hand_over(p));
  }
  for (std::size_t p = 0; p < kGroupPartitions; ++p) TRY(hand_over(p));
  return {};
}

Result<> SharedGroups::add(const GroupRows& rows, std::size_t first) {
  is_used_ = true;
  PartitionedRows partitioned(rows, first);
  // Workers begin far from each other, and come back to a partition that another one has.
  const std::size_t start = turns_++ * (kGroupPartitions * 5 / 8 - 1);
  std::array<bool, kGroupPartitions> done{};
  for (const bool waits : {false, false, true}) {
    for (std::size_t step = 0; step < kGroupPartitions; ++step) {
      const std::size_t p = (start + step) % kGroupPartitions;
      if (done[p] || partitioned.is_empty(p)) continue;
      Part& part = parts_[p];
      std::unique_lock lock(part.mutex, std::try_to_lock);
      if (!lock && !waits) continue;
      if (!lock) lock.lock();
      if (!part.groups) part.groups = std::make_unique<GroupSet>(spec_);
      const GroupRows own = partitioned.of(p);
      part.groups->add(own, 0, own.size);
      part.rows += own.size;
      TRY(settle(part));
      done[p] = true;
    }
  }
  return {};
}

Result<std::vector<GroupPartition>> SharedGroups::finish() {
  std::vector<GroupPartition> partitions(kGroupPartitions);
  for (std::size_t p = 0; p < kGroupPartitions; ++p) {
    Part& part = parts_[p];
    partitions[p].groups = std::move(part.groups);
    partitions[p].memory = std::move(part.memory);
    if (!part.file) continue;
    TRY(part.file->finish());
    partitions[p].files.push_back(std::move(part.file));
  }
  is_used_ = false;
  return partitions;
}

}  // namespace lynxdb::query
