// makeresults: rows that hold only the time of the query.
#include <algorithm>

#include "query/engine/operators/operators.h"

namespace lynxdb::query {
namespace {

class MakeresultsOperator final : public Operator {
 public:
  MakeresultsOperator(std::uint64_t count, Execution& execution)
      : left_(count), execution_(execution) {}

  Result<std::optional<event::EventBatch>> next() override {
    TRY(execution_.cancellation.check());
    if (left_ == 0) return std::optional<event::EventBatch>();
    event::EventBatch batch(std::min<std::size_t>(left_, kBatchRows));
    left_ -= batch.rows();
    batch.set(event::kTime, event::Column::timestamps(std::vector(batch.rows(), execution_.now_ns)),
              true);
    batch.set_ordered(true);
    batch.set_sequence(sequence_++);
    return std::optional(std::move(batch));
  }

 private:
  std::uint64_t left_;
  Execution& execution_;
  std::uint64_t sequence_ = 0;
};

}  // namespace

OperatorPtr make_makeresults(std::uint64_t count, Execution& execution) {
  return std::make_unique<MakeresultsOperator>(count, execution);
}

}  // namespace lynxdb::query
