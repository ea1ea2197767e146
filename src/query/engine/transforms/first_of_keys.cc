#include "query/engine/transforms/first_of_keys.h"

#include <algorithm>
#include <atomic>
#include <utility>

#include "query/execution/interrupted.h"
#include "query/expression/nodes/field.h"
#include "query/groups/keys/group_table.h"
#include "query/sort/sort_keys.h"

namespace lynxdb::query {
namespace {

constexpr std::size_t kJudgedRowsMin = 1024;
// After a batch in which few keys repeated.
constexpr std::int64_t kBatchesBetweenTries = 32;

// Whether two values of such a column are one group exactly if they are one key.
bool groups_as_dedup(event::Kind kind) {
  using event::Kind;
  return kind != Kind::kList && kind != Kind::kMixed && kind != Kind::kFloat &&
         kind != Kind::kTimestamp;
}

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
  Result<std::vector<std::uint32_t>> in_order(const event::EventBatch& batch) const {
    std::vector<std::uint32_t> rows = row_numbers(batch.rows());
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

class EndsOfKeys final : public Transform {
 public:
  EndsOfKeys(std::vector<std::string> keys, std::vector<KeyEnd> ends)
      : keys_(std::move(keys)), ends_(std::move(ends)) {}

  Result<event::EventBatch> apply(event::EventBatch batch) const override {
    if (batch.rows() < 2 || has_stand_ins(batch) ||
        batches_to_wait_.fetch_sub(1, std::memory_order_relaxed) > 0)
      return batch;
    std::vector<event::ColumnPtr> keys;
    for (const std::string& field : keys_)
      if (const event::ColumnPtr* key = batch.find(field))
        if (!groups_as_dedup(keys.emplace_back(*key)->kind())) return batch;
    GroupTable table(keys.size());
    std::vector<std::uint32_t> groups(batch.rows());
    if (!keys.empty()) table.assign(keys, 0, groups);
    if (table.size() > batch.rows() / 2 && !base::is_forced(base::Shortcut::kScanDedup)) {
      if (batch.rows() >= kJudgedRowsMin) batches_to_wait_ = kBatchesBetweenTries;
      return batch;
    }
    // A group exists even if none of its rows has a value.
    std::vector<std::uint32_t> kept;
    add_ends(nullptr, false, groups, table.size(), kept);
    for (const KeyEnd& end : ends_)
      if (const event::ColumnPtr* values = batch.find(end.field))
        add_ends(values->get(), end.is_last, groups, table.size(), kept);
    std::ranges::sort(kept);
    kept.erase(std::unique(kept.begin(), kept.end()), kept.end());
    if (kept.size() < batch.rows()) base::note_taken(base::Shortcut::kScanDedup);
    return batch.take(kept);
  }
  std::string_view command() const override { return "stats"; }

 private:
  // Where `a.b` is null, its value may be in the JSON text of `a`.
  bool has_stand_ins(const event::EventBatch& batch) const {
    for (const KeyEnd& end : ends_)
      for (const std::string& field : stored_fields_of(end.field))
        if (field != end.field && batch.find(field) != nullptr) return true;
    return false;
  }

  // `values`: null if every row counts.
  static void add_ends(const event::Column* values, bool is_last,
                       std::span<const std::uint32_t> groups, std::size_t group_count,
                       std::vector<std::uint32_t>& kept) {
    std::vector<bool> is_found(group_count);
    for (std::size_t step = 0; step < groups.size() && group_count > 0; ++step) {
      const std::size_t row = is_last ? groups.size() - 1 - step : step;
      if (is_found[groups[row]] || (values != nullptr && values->is_null(row))) continue;
      is_found[groups[row]] = true;
      --group_count;
      kept.push_back(static_cast<std::uint32_t>(row));
    }
  }

  const std::vector<std::string> keys_;
  const std::vector<KeyEnd> ends_;
  mutable std::atomic<std::int64_t> batches_to_wait_{0};
};

}  // namespace

TransformPtr make_ends_of_keys(std::vector<std::string> keys, std::vector<KeyEnd> ends) {
  return std::make_shared<EndsOfKeys>(std::move(keys), std::move(ends));
}

TransformPtr make_first_of_keys(spl2::DedupCommand dedup, std::vector<spl2::SortKey> order,
                                bool reverses_ties, base::Shortcut shortcut) {
  return std::make_shared<FirstOfKeys>(std::move(dedup), std::move(order), reverses_ties, shortcut);
}

}  // namespace lynxdb::query
