#include <algorithm>
#include <utility>

#include "query/engine/operators/operators.h"
#include "query/engine/rows/pieces.h"
#include "query/execution/expression_memory.h"

namespace lynxdb::query {
namespace {

class TransformOperator final : public Operator {
 public:
  TransformOperator(OperatorPtr input, std::vector<TransformPtr> transforms, Execution& execution)
      : input_(std::move(input)),
        transforms_(std::move(transforms)),
        execution_(execution),
        piece_bytes_(std::max(execution.memory.limit_bytes() / 8, kPieceBytesMin)) {}

  Result<std::optional<event::EventBatch>> next() override {
    while (true) {
      TRY(execution_.cancellation.check());
      if (std::optional<event::EventBatch> piece = made_.next()) return piece;
      if (rest_.rows() == 0) {
        std::optional<event::EventBatch> batch = TRY(input_->next());
        if (!batch) return batch;
        rest_ = *std::move(batch);
        row_bytes_ = rest_.memory_bytes() / rest_.rows() + 1;
      }
      event::EventBatch rows = next_piece();
      const std::size_t bytes = rows.rows() * row_bytes_;
      made_.put(TRY(apply_within(transforms_, std::move(rows), execution_, bytes)));
    }
  }

 private:
  static constexpr std::size_t kPieceBytesMin = std::size_t{1} << 20U;

  // Rows can be megabytes each: then only some of the batch, so that what is made of them fits.
  event::EventBatch next_piece() {
    const std::size_t size = std::clamp<std::size_t>(piece_bytes_ / row_bytes_, 1, rest_.rows());
    if (size == rest_.rows()) return std::exchange(rest_, {});
    event::EventBatch piece = rest_.slice(0, size);
    rest_ = rest_.slice(size, rest_.rows() - size);
    return piece;
  }

  OperatorPtr input_;
  std::vector<TransformPtr> transforms_;
  Execution& execution_;
  const std::size_t piece_bytes_;
  event::EventBatch rest_;  // Of the input's last batch.
  std::size_t row_bytes_ = 0;
  Pieces made_;
};

}  // namespace

Result<event::EventBatch> apply_within(const std::vector<TransformPtr>& transforms,
                                       event::EventBatch batch, Execution& execution,
                                       std::size_t bytes_before) {
  ExpressionMemory memory(execution, bytes_before);
  for (const TransformPtr& transform : transforms) {
    if (batch.rows() == 0) break;
    batch = TRY(transform->apply(std::move(batch)));
    TRY(memory.check(transform->command()));
  }
  return batch;
}

OperatorPtr make_transform_operator(OperatorPtr input, std::vector<TransformPtr> transforms,
                                    Execution& execution) {
  if (transforms.empty()) return input;
  return std::make_unique<TransformOperator>(std::move(input), std::move(transforms), execution);
}

}  // namespace lynxdb::query
