#include "query/groups/aggregation.h"

#include <algorithm>

#include "platform/base/hash.h"
#include "query/execution/expression_memory.h"
#include "query/groups/aggregation_impl.h"
#include "query/groups/keys/explode_lists.h"
#include "query/groups/merge_turn.h"
#include "query/groups/shared_groups.h"

namespace lynxdb::query {

namespace {

// All unfinished blocks together.
constexpr std::size_t kPendingBytesMax = 1U << 20U;
// Reservations move in steps of this, so that a worker seldom touches the shared counter.
constexpr std::size_t kStepBytes = 4U << 10U;
// Below what ExpressionMemory grants without a reservation, so it works while groups fill the
// budget.
constexpr std::size_t kExplodedPieceBytes = 3U << 20U;

}  // namespace

// --- GroupFiles ----------------------------------------------------------------------------------

GroupFiles::GroupFiles(Execution& execution, const AggregationSpec& spec, unsigned splits)
    : execution_(execution), command_(spec.command), splits_(splits) {
  files_.resize(spec.keys.empty() ? 1 : splits == 0 ? kGroupPartitions : kSplitPartitions);
}

std::size_t GroupFiles::partition_of(const GroupTable& table, std::uint32_t group) const {
  if (files_.size() == 1) return 0;
  const std::uint64_t hash = table.hash(group);
  return splits_ == 0 ? group_partition(hash) : base::mix64(hash + splits_) % files_.size();
}

Result<> GroupFiles::add(const GroupSet& groups) {
  std::vector<std::string> blocks(files_.size());
  std::size_t pending_bytes = 0;
  const auto write = [&](std::size_t partition) -> Result<> {
    pending_bytes -= blocks[partition].size();
    const auto written = append_entries(blocks[partition], files_[partition], execution_.spill);
    if (!written) return Error(written.error()).in(command_);
    return {};
  };
  for (std::uint32_t group = 0; group < groups.size(); ++group) {
    if (group % kBatchRows == 0) TRY(execution_.cancellation.check());
    const std::size_t partition = partition_of(groups.table(), group);
    const std::size_t before = blocks[partition].size();
    groups.encode(group, blocks[partition]);
    pending_bytes += blocks[partition].size() - before;
    if (blocks[partition].size() >= kEntriesBlockBytes) TRY(write(partition));
    if (pending_bytes < kPendingBytesMax) continue;
    for (std::size_t i = 0; i < files_.size(); ++i) TRY(write(i));
  }
  for (std::size_t i = 0; i < files_.size(); ++i) TRY(write(i));
  return {};
}

Result<std::vector<std::unique_ptr<SpillFile>>> GroupFiles::finish() {
  for (const auto& file : files_)
    if (file) TRY(file->finish());
  return std::move(files_);
}

// --- PartialAggregation --------------------------------------------------------------------------

Result<> PartialAggregation::Impl::settle() {
  const std::size_t bytes = (groups->memory_bytes() / kStepBytes + 1) * kStepBytes;
  if (bytes == memory.bytes() || memory.resize(bytes)) return {};
  return spill();
}

Result<> PartialAggregation::Impl::spill() {
  if (!spilled()) files = std::make_unique<GroupFiles>(execution, *spec, 0);
  TRY(files->add(*groups));
  groups = std::make_unique<GroupSet>(spec);
  memory.clear();
  return {};
}

Result<> PartialAggregation::Impl::share(SharedGroups& with) {
  TRY(with.merge(*groups));
  groups = std::make_unique<GroupSet>(spec);
  memory.clear();
  return {};
}

Result<> PartialAggregation::Impl::add(const event::EventBatch& batch) {
  GroupInputs inputs(*spec, batch);
  if (!may_explode(inputs.keys)) return add(GroupRows(*spec, std::move(inputs)));
  // Lists multiply the rows, so take a few events at a time, and spill in between.
  for (std::size_t begin = 0, end = 0; begin < inputs.size; begin = end) {
    end = explodable_end(inputs.keys, inputs.arguments, begin, kExplodedPieceBytes);
    // Events that fill a piece alone add up in the batch's scope, so that a query with many of them
    // is refused at once instead of running into its timeout. A view must not give up.
    std::optional<ExpressionMemory> made;
    if (end - begin > 1 || spec->overflows) made.emplace(execution);
    TRY(add(GroupRows(*spec, inputs.slice(begin, end))));
    TRY(made ? made->check(spec->command) : execution.cancellation.check());
    TRY(settle());
  }
  return {};
}

Result<> PartialAggregation::Impl::add(const GroupRows& rows) {
  std::size_t done = 0;
  while (done < rows.size && !(shared && shared->wants(*groups, own_rows, samples))) {
    const std::size_t sampled = shared ? shared->limits().sample_rows : 0;
    const std::size_t count =
        std::min(rows.size - done, own_rows < sampled ? sampled - own_rows : rows.size);
    groups->add(rows, done, done + count);
    done += count;
    own_rows += count;
  }
  if (done == rows.size) return {};
  // Groups that were left half made must not be read.
  TRY(execution.cancellation.check());
  if (groups->size() > 0) TRY(share(*shared));
  return shared->add(rows, done);
}

PartialAggregation::PartialAggregation(std::shared_ptr<const AggregationSpec> spec,
                                       Execution& execution, std::shared_ptr<SharedGroups> shared)
    : impl_(std::make_unique<Impl>(std::move(spec), execution)) {
  impl_->shared = std::move(shared);
}

PartialAggregation::~PartialAggregation() = default;

Result<> PartialAggregation::consume(const event::EventBatch& batch) {
  TRY(impl_->execution.cancellation.check());
  if (batch.rows() == 0) return {};
  ExpressionMemory made(impl_->execution);
  if (!impl_->spec->prepare)
    TRY(impl_->add(batch));
  else
    for (const event::EventBatch& rows : impl_->spec->prepare(batch)) TRY(impl_->add(rows));
  TRY(made.check(impl_->spec->command));
  return impl_->settle();
}

Result<> PartialAggregation::merge_encoded(std::string_view groups) {
  const MergeTurn turn(impl_->execution);
  TRY(impl_->execution.cancellation.check());
  TRY(impl_->groups->merge_encoded(groups));
  return impl_->settle();
}

AggregationParts make_parts(const std::shared_ptr<const AggregationSpec>& spec,
                            Execution& execution, std::size_t workers) {
  const std::shared_ptr<SharedGroups> shared = SharedGroups::make(spec, execution, workers);
  AggregationParts parts;
  for (std::size_t i = 0; i < workers; ++i)
    parts.push_back(std::make_unique<PartialAggregation>(spec, execution, shared));
  return parts;
}

}  // namespace lynxdb::query
