#include "query/groups/shared_groups.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "query/execution/spill.h"
#include "query/groups/partitioned_rows.h"

namespace lynxdb::query {
namespace {

// With less, what each partition needs for itself would count.
constexpr std::size_t kSharingMemoryMin = 64U << 20U;
// Fewer groups would leave the workers waiting for each other.
constexpr std::size_t kSharedGroupsMin = 16;
// A key with so many values is shared if it still brings new ones as fast as it did.
constexpr std::size_t kGrowingValuesMin = 24U << 10U;
// With more rows for each, sharing the rows costs more than merging the groups.
constexpr std::size_t kRowsPerGrowingValueMax = 6;
constexpr double kSparseCombinations = 8;  // Possible ones for each that occurs.
constexpr std::size_t kSharedBlockBytes = 32U << 10U;
// Always groups its rows. As keys spread evenly, the others would make as many groups as it does.
constexpr std::size_t kProbe = 0;
// With fewer rows for each group, grouping them now saves neither memory nor disk.
constexpr std::size_t kRowsPerGroupMin = 3;
// A block is made before the query's memory is asked.
constexpr std::size_t kKeptBlockBytesMax = 2U << 20U;

// Whether `rows` drawn evenly from `population` groups would have shown fewer than `groups`.
bool seem_more_than(std::size_t population, std::size_t groups, std::size_t rows) {
  const auto all = static_cast<double>(population);
  return static_cast<double>(groups) > -all * std::expm1(-static_cast<double>(rows) / all);
}

}  // namespace

std::shared_ptr<SharedGroups> SharedGroups::make(std::shared_ptr<const AggregationSpec> spec,
                                                 Execution& execution, std::size_t workers) {
  if (spec->keys.empty() || execution.memory.limit_bytes() < kSharingMemoryMin) return nullptr;
  const std::size_t resident = resident_bytes_max(execution);
  const Limits limits{.sample_rows = 8U << 10U,
                      .own_values_max = 256U << 10U,
                      .own_bytes_max = std::max<std::size_t>(24U << 20U, resident / 2 / workers),
                      .resident_bytes_max = resident};
  return std::make_shared<SharedGroups>(std::move(spec), execution, limits);
}

SharedGroups::SharedGroups(std::shared_ptr<const AggregationSpec> spec, Execution& execution,
                           Limits limits)
    : spec_(std::move(spec)), execution_(execution), limits_(limits) {
  for (Part& part : parts_) part.held.memory = base::MemoryReservation(execution.memory);
}

bool SharedGroups::wants(const GroupSet& own, std::size_t rows, KeySamples& samples) const {
  if (is_used()) return true;
  std::size_t values = 0;
  double combinations = 1;
  for (std::size_t k = 0; k < own.table().keys(); ++k) {
    values = std::max<std::size_t>(values, own.table().interner(k).size());
    combinations *= own.table().interner(k).size();
  }
  // Fewer than 1 % repeat in the sample if there are 50 times as many values as it has rows.
  const bool hardly_repeats = rows >= limits_.sample_rows && values * 100 > rows * 99;
  // Ids of traces or sessions repeat, but only for a moment.
  KeySample& sample = samples.early;
  if (sample.rows == 0 && values >= kGrowingValuesMin / 4) sample = {rows, values};
  const bool keeps_growing = rows < kRowsPerGrowingValueMax * values &&
                             values >= kGrowingValuesMin && rows >= 3 * sample.rows &&
                             values * sample.rows * 100 > sample.values * rows * 95;
  // Address and browser have few values each, and many pairs. If most pairs occur, a grid holds
  // them cheaply.
  const bool combines_widely =
      own.size() >= limits_.own_values_max / 8 &&
      combinations > static_cast<double>(own.size()) * kSparseCombinations &&
      seem_more_than(limits_.own_values_max, own.size(), rows);
  // A shared row costs twice as much: where most rows now find their group, merging later is
  // cheaper.
  if (values <= limits_.own_values_max / 4 * 3) samples.late = {rows, values};
  const bool has_many_rare = values > limits_.own_values_max &&
                             rows - samples.late.rows <= 2 * (values - samples.late.values);
  // Handing over costs as much for a group as for five rows. Where few rows still bring a new one,
  // it may never be needed.
  const bool has_levelled_off = values > limits_.own_values_max &&
                                rows - samples.late.rows > 4 * (values - samples.late.values);
  const std::size_t bytes_max = limits_.own_bytes_max / 2 * (has_levelled_off ? 3 : 2);
  return hardly_repeats || keeps_growing || combines_widely || has_many_rare ||
         (own.size() >= kSharedGroupsMin && own.memory_bytes() > bytes_max);
}

GroupSet& SharedGroups::groups_of(Part& part) {
  if (!part.held.groups) part.held.groups = std::make_unique<GroupSet>(spec_);
  return *part.held.groups;
}

// Once most groups go to disk anyway, memory saves little. What is then left free makes up for the
// gaps that spilled groups leave in the heap, and holds the files when they are read again.
std::size_t SharedGroups::resident_limit() const {
  const std::size_t most = limits_.resident_bytes_max;
  return spilled_bytes_ > most ? most / 2 : most;
}

Result<> SharedGroups::settle(Part& part, std::unique_lock<std::mutex> lock) {
  const std::size_t before = part.held.memory.bytes();
  const std::size_t bytes =
      part.block_bytes + (part.held.groups ? part.held.groups->memory_bytes() : 0);
  if (bytes == before) return {};
  const std::size_t total = resident_bytes_ + bytes - before;
  // One that was spilled a moment ago would not make room.
  const bool is_surplus = total > resident_limit() && bytes * kGroupPartitions >= total;
  if (!is_surplus && part.held.memory.resize(bytes)) {
    resident_bytes_ += bytes - before;
    return {};
  }
  GroupPartition leaving =
      std::exchange(part.held, {.memory = base::MemoryReservation(execution_.memory)});
  part.block_bytes = 0;
  resident_bytes_ -= before;
  spilled_bytes_ += bytes;
  lock.unlock();
  const std::lock_guard writing(part.file_mutex);
  return move_to_file(leaving, part.file, *spec_, execution_);
}

Result<> SharedGroups::merge(const GroupSet& groups) {
  is_used_ = true;
  std::array<std::string, kGroupPartitions> blocks;
  const auto hand_over = [&](std::size_t p) -> Result<> {
    if (blocks[p].empty()) return {};
    TRY(execution_.cancellation.check());
    Part& part = parts_[p];
    std::unique_lock lock(part.mutex);
    TRY(groups_of(part).merge_encoded(blocks[p]));
    blocks[p].clear();
    return settle(part, std::move(lock));
  };
  for (std::uint32_t group = 0; group < groups.size(); ++group) {
    groups.table().prefetch_beyond(group);
    const std::size_t p = group_partition(groups.table().hash(group));
    groups.encode(group, blocks[p]);
    if (blocks[p].size() >= kSharedBlockBytes) TRY(hand_over(p));
  }
  for (std::size_t p = 0; p < kGroupPartitions; ++p) TRY(hand_over(p));
  return {};
}

// Rows may be far larger than their groups: count(body) keeps nothing of its argument.
bool SharedGroups::should_keep(const GroupRows& rows, std::size_t rows_so_far) const {
  return rows_so_far < probe_groups_ * kRowsPerGroupMin &&
         rows.memory_bytes() <= std::min(kKeptBlockBytesMax, rows.size * probe_group_bytes_);
}

Result<> SharedGroups::keep(std::size_t partition, std::string block) {
  Part& part = parts_[partition];
  std::unique_lock lock(part.mutex);
  part.block_bytes += sizeof(std::string) + block.capacity();
  part.held.blocks.push_back(std::move(block));
  return settle(part, std::move(lock));
}

Result<> SharedGroups::group(Part& part, std::unique_lock<std::mutex> lock, const GroupRows& rows) {
  GroupSet& groups = groups_of(part);
  const std::size_t before = groups.size();
  groups.add(rows, 0, rows.size);
  if (&part == &parts_[kProbe] && groups.size() > before) {
    probe_groups_ += groups.size() - before;
    probe_group_bytes_ = groups.memory_bytes() / groups.size();
  }
  // Keys have begun to repeat. What waits is grouped, as long as memory does not grow by much.
  std::vector<std::string>& blocks = part.held.blocks;
  const std::size_t bytes_max = 2 * part.held.memory.bytes();
  for (; !blocks.empty() && groups.memory_bytes() <= bytes_max; blocks.pop_back()) {
    TRY(execution_.cancellation.check());
    TRY(add_block(blocks.back(), groups));
    part.block_bytes -= sizeof(std::string) + blocks.back().capacity();
  }
  // Groups that were left half made must not be written.
  TRY(execution_.cancellation.check());
  return settle(part, std::move(lock));
}

Result<> SharedGroups::add(const GroupRows& rows, std::size_t first) {
  is_used_ = true;
  PartitionedRows partitioned(rows, first);
  std::string scratch;
  std::vector<std::pair<Part*, GroupRows>> busy;
  // Workers begin far from each other, and come back to a partition that another one has.
  const std::size_t start = turns_++ * (kGroupPartitions * 5 / 8 - 1);
  static_assert(kProbe == 0);
  for (std::size_t step = 0; step < kGroupPartitions; ++step) {
    const std::size_t p = step == 0 ? kProbe : 1 + (start + step) % (kGroupPartitions - 1);
    if (partitioned.size(p) == 0) continue;
    Part& part = parts_[p];
    GroupRows own = partitioned.of(p);
    const std::size_t rows_so_far = part.rows += own.size;
    if (p != kProbe && should_keep(own, rows_so_far))
      TRY(keep(p, block_of_rows(own, *spec_, scratch)));
    else if (std::unique_lock lock(part.mutex, std::try_to_lock); lock)
      TRY(group(part, std::move(lock), own));
    else
      busy.emplace_back(&part, std::move(own));
  }
  for (const auto& [part, own] : busy) TRY(group(*part, std::unique_lock(part->mutex), own));
  return {};
}

Result<std::vector<GroupPartition>> SharedGroups::finish() {
  std::vector<GroupPartition> partitions(kGroupPartitions);
  for (std::size_t p = 0; p < kGroupPartitions; ++p) {
    Part& part = parts_[p];
    partitions[p] = std::move(part.held);
    if (!part.file) continue;
    TRY(part.file->finish());
    partitions[p].files.push_back(std::move(part.file));
  }
  is_used_ = false;
  return partitions;
}

}  // namespace lynxdb::query
