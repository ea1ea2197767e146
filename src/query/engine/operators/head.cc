#include <algorithm>
#include <utility>

#include "query/engine/operators/operators.h"
#include "query/engine/rows/from_function.h"

namespace lynxdb::query {

OperatorPtr make_head(OperatorPtr input, std::uint64_t count) {
  return make_operator([input = std::move(input), left = count]() mutable -> NextBatch {
    if (left == 0) {
      input.reset();  // Stops what runs behind it.
      return std::nullopt;
    }
    std::optional<event::EventBatch> batch = TRY(input->next());
    if (!batch) return batch;
    const std::uint64_t rows = std::min<std::uint64_t>(left, batch->rows());
    left -= rows;
    if (left == 0) input.reset();
    return std::optional(batch->slice(0, static_cast<std::size_t>(rows)));
  });
}

}  // namespace lynxdb::query
