#include "query/engine/operators/whole_events.h"

#include <algorithm>
#include <deque>
#include <functional>
#include <unordered_map>
#include <utility>

#include "data/event/packed_fields.h"
#include "platform/base/check.h"
#include "query/engine/operators/transaction_rows.h"
#include "query/engine/rows/from_function.h"
#include "query/execution/allocation_meter.h"
#include "query/execution/scan_memory.h"

namespace lynxdb::query {
namespace {

template <typename Visit>
void for_each_reference(std::string_view cell, const Visit& visit) {
  event::for_each_packed(cell, [&](std::string_view name, event::ValueView value) {
    if (name == event::kRowReference) visit(value.as_int());
  });
}

class WholeEvents final : public Operator {
 public:
  WholeEvents(OperatorPtr input, WholeEventsOptions options, Execution& execution)
      : input_(std::move(input)),
        options_(std::move(options)),
        execution_(execution),
        memory_(batch_reservation(execution)) {
    if (options_.transaction) transaction_.emplace(*options_.transaction);
  }

  Result<std::optional<EventBatch>> next() override {
    while (unpacker_.empty()) {
      if (round_.empty()) TRY(begin_round());
      if (round_.empty()) return std::optional<EventBatch>();
      unpacker_ =
          event::FieldUnpacker(completed(std::move(round_.front())), batch_bytes_max(execution_));
      round_.pop_front();
    }
    TRY(execution_.cancellation.check());
    EventBatch rows = unpacker_.take();
    return std::optional(transaction_ ? transaction_->in_print_order(rows) : std::move(rows));
  }

 private:
  // Takes rows from the input, and fetches what they refer to.
  Result<> begin_round() {
    cells_.clear();
    fetched_.clear();
    memory_.clear();
    const std::size_t bytes_max = batch_bytes_max(execution_);
    std::size_t bytes = 0;
    std::vector<std::int64_t> references;
    while (round_.empty() || (options_.gathers && !references.empty() && bytes < bytes_max)) {
      if (rest_.rows() == 0 && input_ != nullptr) {
        std::optional<EventBatch> batch = TRY(input_->next());
        if (!batch) input_.reset();
        rest_ = std::move(batch).value_or(EventBatch());
        continue;
      }
      if (rest_.rows() == 0) break;
      take_rows(references, bytes, bytes_max);
    }
    if (references.empty()) return {};
    std::ranges::sort(references);
    references.erase(std::ranges::unique(references).begin(), references.end());
    (void)memory_.resize(bytes);  // The round is as large as the pool allowed.
    fetched_ = TRY(unmetered([&] { return (*options_.late.rows)->fetch(references); }));
    for (const event::ColumnPtr& column : fetched_)
      for (const std::string_view cell : column->string_values())
        for_each_reference(cell, [&](std::int64_t reference) { cells_.emplace(reference, cell); });
    return {};
  }

  // Moves at least one row of rest_ to the round.
  void take_rows(std::vector<std::int64_t>& references, std::size_t& bytes, std::size_t bytes_max) {
    const LateRows* const store = options_.late.rows->get();
    const event::ColumnPtr* packed = rest_.find(event::kPackedFields);
    if (store == nullptr || packed == nullptr) {
      bytes += references.empty() ? 0 : rest_.memory_bytes();
      return round_.push_back(std::exchange(rest_, {}));
    }
    // A row is held as it was fetched, and again in its batch.
    const std::size_t row_bytes = 2 * store->row_bytes();
    std::size_t rows = 0;
    while (rows < rest_.rows() && (rows == 0 || bytes < bytes_max))
      for_each_reference(event::packed_cell(**packed, rows++), [&](std::int64_t reference) {
        references.push_back(reference);
        bytes += row_bytes;
      });
    // A few rows must not keep the text of many alive.
    round_.push_back(event::compact(rest_.slice(0, rows)));
    bytes += round_.back().memory_bytes();
    rest_ = rest_.slice(rows, rest_.rows() - rows);
  }

  EventBatch completed(EventBatch batch) {
    const event::ColumnPtr* found = batch.find(event::kPackedFields);
    if (found == nullptr) return batch;
    event::ColumnPtr packed = cells_.empty() ? *found : with_fetched(**found);
    batch.set(event::kPackedFields, transaction_ ? transaction_->merge_packed(*packed) : packed);
    return batch;
  }

  event::ColumnPtr with_fetched(const event::Column& packed) const {
    event::FieldPacker packer(packed.size());
    for (std::size_t row = 0; row < packed.size(); ++row)
      event::for_each_packed(event::packed_cell(packed, row), [&](auto name, auto value) {
        if (name != event::kRowReference) return packer.add(row, name, value);
        const auto cell = cells_.find(value.as_int());
        LYNXDB_CHECK(cell != cells_.end());
        packer.add_cell(row, cell->second);
      });
    return packer.finish();
  }

  OperatorPtr input_;  // Null once it has ended.
  const WholeEventsOptions options_;
  Execution& execution_;
  std::optional<TransactionRows> transaction_;
  EventBatch rest_;  // Of the input's last batch.
  std::deque<EventBatch> round_;
  std::vector<event::ColumnPtr> fetched_;
  std::unordered_map<std::int64_t, std::string_view> cells_;  // Of fetched_, by their references.
  base::MemoryReservation memory_;
  event::FieldUnpacker unpacker_;
};

}  // namespace

OperatorPtr make_whole_events(OperatorPtr input, WholeEventsOptions options, Execution& execution) {
  return std::make_unique<WholeEvents>(std::move(input), std::move(options), execution);
}

TransformPtr make_packing(LateFields late, Packs packs) {
  return make_transform([late = std::move(late), packs](event::EventBatch batch) {
    const auto is_early = [&](std::string_view name) { return late.is_early(name); };
    if (packs == Packs::kAll) return event::pack_fields(std::move(batch), std::not_fn(is_early));
    return batch.ordered() ? batch : event::concat_packing({std::move(batch)}, is_early);
  });
}

}  // namespace lynxdb::query
