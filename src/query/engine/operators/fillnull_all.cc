// `fillnull` without fields: every column that any row has, so all rows are read first.
#include <algorithm>
#include <unordered_set>
#include <utility>

#include "data/event/attached_fields.h"
#include "query/engine/operators/operators.h"
#include "query/engine/rows/batch_spool.h"
#include "query/engine/transforms/fill_column.h"
#include "query/execution/budget_error.h"
#include "query/expression/compile.h"

namespace lynxdb::query {
namespace {

class FillnullAllOperator final : public Operator {
 public:
  FillnullAllOperator(OperatorPtr input, event::Value value, bool fills_empty, Execution& execution)
      : input_(std::move(input)),
        value_(std::move(value)),
        fills_empty_(fills_empty),
        execution_(execution),
        spool_(execution, "fillnull") {}

  Result<std::optional<event::EventBatch>> next() override {
    if (input_ != nullptr) TRY(consume());
    TRY(execution_.cancellation.check());
    std::optional<event::EventBatch> batch = TRY(spool_.next());
    if (!batch) return batch;
    // With ids as keys, every row gains the fields of all the others.
    constexpr std::size_t kUncountedCells = 8U << 20U;
    const std::size_t cells =
        batch->rows() * (names_.size() - std::min(names_.size(), batch->field_count()));
    if (!memory_.resize(cells > kUncountedCells ? cells * sizeof(std::string_view) : 0))
      return out_of_memory(execution_.memory, "fillnull");
    fill(*batch);
    return batch;
  }

 private:
  // Columns whose values were all filtered out are there or not depending on how rows were batched.
  bool is_seen(const event::Field& field) const {
    if (field.name == event::kAttachedValues) return false;
    return (field.named && fills_empty_) || field.column->null_count() < field.column->size();
  }

  Result<> consume() {
    while (std::optional<event::EventBatch> batch = TRY(input_->next())) {
      TRY(execution_.cancellation.check());
      for (const event::Field& field : batch->fields())
        if (is_seen(field) && known_.insert(field.name).second) names_.push_back(field.name);
      TRY(spool_.add(*std::move(batch)));
    }
    input_.reset();
    return spool_.finish();
  }

  void fill(event::EventBatch& batch) const {
    const event::ColumnPtr absent = fill_nulls(event::Column::nulls(batch.rows()), value_);
    for (const std::string& name : names_) {
      const event::ColumnPtr* found = batch.find(name);
      batch.set(name, found != nullptr ? fill_nulls(*found, value_) : absent, true);
    }
  }

  OperatorPtr input_;
  event::Value value_;
  const bool fills_empty_;
  Execution& execution_;
  BatchSpool spool_;
  std::vector<std::string> names_;  // In order of appearance.
  std::unordered_set<std::string> known_;
  base::MemoryReservation memory_{execution_.memory};
};

}  // namespace

OperatorPtr make_fillnull_all(OperatorPtr input, const spl2::FillnullCommand& command,
                              Execution& execution) {
  return std::make_unique<FillnullAllOperator>(std::move(input), literal_value(command.value),
                                               command.fills_empty, execution);
}

}  // namespace lynxdb::query
