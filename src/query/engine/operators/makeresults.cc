// makeresults: rows that hold only the time of the query.
#include <algorithm>

#include "query/engine/operators/operators.h"
#include "query/engine/rows/from_function.h"

namespace lynxdb::query {

OperatorPtr make_makeresults(std::uint64_t count, Execution& execution) {
  return make_operator(
      [left = count, sequence = std::uint64_t{0}, &execution]() mutable -> NextBatch {
        TRY(execution.cancellation.check());
        if (left == 0) return std::nullopt;
        event::EventBatch batch(std::min<std::size_t>(left, kBatchRows));
        left -= batch.rows();
        batch.set(event::kTime,
                  event::Column::timestamps(std::vector(batch.rows(), execution.now_ns)), true);
        batch.set_ordered(true);
        batch.set_sequence(sequence++);
        return std::optional(std::move(batch));
      });
}

}  // namespace lynxdb::query
