#include "query/engine/rows/top_rows.h"

#include <algorithm>
#include <utility>

#include "query/execution/spill.h"

namespace lynxdb::query {
namespace {

constexpr std::size_t kMissingBytesAim = 16U << 20U;

// With ids as keys, the fields of rows that lost would otherwise pile up as empty columns.
event::EventBatch kept_candidates(const event::EventBatch& rows) {
  constexpr std::size_t kOrdinaryFieldsMax = 256;
  return event::compact(rows.field_count() > kOrdinaryFieldsMax ? without_empty_fields(rows)
                                                                : rows);
}

}  // namespace

TopRows::TopRows(std::vector<spl2::SortKey> keys, std::uint64_t count, Execution& execution)
    : keys_(std::move(keys)),
      count_(count),
      missing_bytes_max_(std::max(4 * kMissingBytesAim, execution.memory.limit_bytes() / 4)),
      cancellation_(execution.cancellation),
      memory_(execution.memory) {}

bool TopRows::reserve() {
  return memory_.resize(2 * candidate_bytes_ +
                        candidate_rows_ * SortKeys::bytes_per_row(keys_.size()));
}

bool TopRows::add(const event::EventBatch& batch) {
  event::EventBatch rows = better_rows(batch);
  if (rows.rows() == 0) return true;
  rows = kept_candidates(rows);
  missing_.add(rows);
  candidate_rows_ += rows.rows();
  candidate_bytes_ += rows.memory_bytes();
  candidates_.push_back(std::move(rows));
  // Candidates that share few fields are joined early, or else left to the full sort.
  if (missing_.bytes() > missing_bytes_max_) return false;
  if (missing_.bytes() > kMissingBytesAim ||
      candidate_rows_ >= count_ + std::max<std::uint64_t>(count_, kBatchRows))
    reduce();
  if (reserve()) return true;
  reduce();
  return reserve();
}

event::EventBatch TopRows::better_rows(const event::EventBatch& batch) const {
  if (!worst_) return batch;
  const SortKeys keys(batch, keys_);
  std::vector<std::uint32_t> rows;
  for (std::uint32_t row = 0; row < batch.rows(); ++row)
    if (SortKeys::compare(keys, row, *worst_, 0) < 0) rows.push_back(row);
  return rows.size() == batch.rows() ? batch : batch.take(rows);
}

void TopRows::reduce() {
  if (candidate_rows_ <= count_) return;
  const event::EventBatch all = event::concat(candidates_);
  auto order = SortKeys(all, keys_).sorted_rows(cancellation_);
  if (!order) return;
  order->resize(static_cast<std::size_t>(count_));
  const event::EventBatch best = kept_candidates(all.take(*order));
  worst_ = SortKeys(event::compact(best.slice(best.rows() - 1, 1)), keys_);
  candidate_rows_ = best.rows();
  candidate_bytes_ = best.memory_bytes();
  candidates_ = {best};
  missing_ = {};
  missing_.add(best);
}

std::vector<event::EventBatch> TopRows::take_candidates() {
  memory_.clear();
  return std::exchange(candidates_, {});
}

}  // namespace lynxdb::query
