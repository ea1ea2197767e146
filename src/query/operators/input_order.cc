#include "query/operators/input_order.h"

#include <map>
#include <utility>

#include "query/operators/operators.h"
#include "query/rows/ordinal.h"

namespace lynxdb::query {
namespace {

// Sorts and spools on the way use the other hidden fields.
const std::string kInputOrdinalField = "input" + kOrdinalField;

class InputNumbers final : public Operator {
 public:
  explicit InputNumbers(OperatorPtr input) : input_(std::move(input)) {}

  Result<std::optional<event::EventBatch>> next() override {
    std::optional<event::EventBatch> batch = TRY(input_->next());
    if (!batch) return batch;
    set_ordinals(*batch, kInputOrdinalField, rows_);
    rows_ += static_cast<std::int64_t>(batch->rows());
    return batch;
  }

 private:
  OperatorPtr input_;
  std::int64_t rows_ = 0;
};

class ChunkNumbers final : public Operator {
 public:
  explicit ChunkNumbers(OperatorPtr input) : input_(std::move(input)) {}

  Result<std::optional<event::EventBatch>> next() override {
    std::optional<event::EventBatch> batch = TRY(input_->next());
    if (!batch || batch->rows() == 0) return batch;
    batch->remove(kInputOrdinalField);
    std::vector<event::Field> fields(batch->fields().begin(), batch->fields().end());
    for (event::Field& field : fields)
      if (field.name == "context_id") field.column = renumbered(*field.column);
    batch->replace_fields(std::move(fields));
    batch->set_ordered(true);
    return batch;
  }

 private:
  event::ColumnPtr renumbered(const event::Column& chunks) {
    std::vector<std::int64_t> ids(chunks.size());
    for (std::size_t row = 0; row < ids.size(); ++row)
      ids[row] = ids_.try_emplace(chunks.view(row).as_int(), std::ssize(ids_) + 1).first->second;
    return event::Column::ints(std::move(ids));
  }

  OperatorPtr input_;
  std::map<std::int64_t, std::int64_t> ids_;  // At most one for each match.
};

}  // namespace

OperatorPtr make_input_numbers(OperatorPtr input) {
  return std::make_unique<InputNumbers>(std::move(input));
}

OperatorPtr make_context_in_input_order(OperatorPtr context, Execution& execution) {
  return std::make_unique<ChunkNumbers>(
      make_sort(std::move(context), {{kInputOrdinalField, false, {}}}, std::nullopt, execution));
}

}  // namespace lynxdb::query
