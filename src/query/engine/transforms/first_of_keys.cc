#include "query/engine/transforms/first_of_keys.h"

#include <algorithm>
#include <atomic>
#include <numeric>
#include <utility>

#include "query/execution/interrupted.h"
#include "query/expression/nodes/field.h"
#include "query/groups/keys/group_table.h"
#include "query/sort/sort_keys.h"

namespace lynxdb::query {
namespace {

class FirstOfKeys final : public Transform {
 public:
  FirstOfKeys(spl2::DedupCommand dedup, std::vector<spl2::SortKey> order, bool reverses_ties,
              base::Shortcut shortcut)
      : dedup_(std::move(dedup)),
        order_(std::move(order)),
        reverses_ties_(reverses_ties),
        shortcut_(shortcut) {}

  Result<event::EventBatch> apply(event::EventBatch batch) const override {
    if (batch.rows() < 2 || batches_to_wait_.fetch_sub(1, std::memory_order_relaxed) > 0)
      return batch;
    std::vector<event::ColumnPtr> keys;
    for (const std::string& field : dedup_.fields)
      if (!groups_as_dedup(keys.emplace_back(resolve_field(batch, field))->kind())) return batch;
    GroupTable table(keys.size());
    std::vector<std::uint32_t> groups(batch.rows());
    table.assign(keys, 0, groups);
    if (table.size() > batch.rows() / 2 / dedup_.count && !base::is_forced(shortcut_)) {
      if (batch.rows() >= kJudgedRowsMin) batches_to_wait_ = kBatchesBetweenTries;
      return batch;
    }
    std::vector<std::uint32_t> kept =
        order_.empty() || dedup_.count > 1
            ? first_of_each(TRY(in_order(batch)), groups, table.size())
            : best_of_each(batch, groups, table.size());
    std::ranges::sort(kept);
    if (kept.size() < batch.rows()) base::note_taken(shortcut_);
    return batch.take(kept);
  }
  std::string_view command() const override { return "dedup"; }

 private:
  static constexpr std::size_t kJudgedRowsMin = 1024;
  // After a batch in which few keys repeated.
  static constexpr std::int64_t kBatchesBetweenTries = 32;

  // Whether two values of such a column are one group exactly if they are one key.
  static bool groups_as_dedup(event::Kind kind) {
    using event::Kind;
    return kind != Kind::kList && kind != Kind::kMixed && kind != Kind::kFloat &&
           kind != Kind::kTimestamp;
  }

  Result<std::vector<std::uint32_t>> in_order(const event::EventBatch& batch) const {
    std::vector<std::uint32_t> rows(batch.rows());
    std::iota(rows.begin(), rows.end(), 0U);
    if (order_.empty()) return rows;
    if (!reverses_ties_) return SortKeys(batch, order_).sorted_rows(current_cancellation());
    std::ranges::reverse(rows);
    std::vector<std::uint32_t> sorted =
        TRY(SortKeys(batch.take(rows), order_).sorted_rows(current_cancellation()));
    for (std::uint32_t& row : sorted) row = rows[row];
    return sorted;
  }

  std::vector<std::uint32_t> first_of_each(std::span<const std::uint32_t> rows,
                                           std::span<const std::uint32_t> groups,
                                           std::size_t group_count) const {
    std::vector<std::uint32_t> seen(group_count);
    std::vector<std::uint32_t> first;
    for (const std::uint32_t row : rows) {
      if (seen[groups[row]] >= dedup_.count) continue;
      ++seen[groups[row]];
      first.push_back(row);
    }
    return first;
  }

  std::vector<std::uint32_t> best_of_each(const event::EventBatch& batch,
                                          std::span<const std::uint32_t> groups,
                                          std::size_t group_count) const {
    const SortKeys keys(batch, order_);
    std::vector<std::uint32_t> best(group_count, event::kNoRow);
    for (std::uint32_t row = 0; row < groups.size(); ++row) {
      std::uint32_t& known = best[groups[row]];
      if (known == event::kNoRow ||
          SortKeys::compare(keys, row, keys, known) < (reverses_ties_ ? 1 : 0))
        known = row;
    }
    return best;
  }

  const spl2::DedupCommand dedup_;
  const std::vector<spl2::SortKey> order_;
  const bool reverses_ties_;
  const base::Shortcut shortcut_;
  mutable std::atomic<std::int64_t> batches_to_wait_{0};
};

}  // namespace

TransformPtr make_first_of_keys(spl2::DedupCommand dedup, std::vector<spl2::SortKey> order,
                                bool reverses_ties, base::Shortcut shortcut) {
  return std::make_shared<FirstOfKeys>(std::move(dedup), std::move(order), reverses_ties, shortcut);
}

}  // namespace lynxdb::query
