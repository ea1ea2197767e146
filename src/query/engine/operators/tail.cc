#include <algorithm>
#include <utility>

#include "query/engine/operators/operators.h"
#include "query/engine/rows/batch_spool.h"
#include "query/engine/rows/from_function.h"

namespace lynxdb::query {
namespace {

OperatorPtr without_first_rows(OperatorPtr input, std::uint64_t skip, Execution& execution) {
  return make_operator([input = std::move(input), skip, &execution]() mutable -> NextBatch {
    while (std::optional<event::EventBatch> batch = TRY(input->next())) {
      TRY(execution.cancellation.check());
      const auto skipped = static_cast<std::size_t>(std::min<std::uint64_t>(skip, batch->rows()));
      skip -= skipped;
      if (skipped < batch->rows()) return batch->slice(skipped, batch->rows() - skipped);
    }
    return std::nullopt;
  });
}

}  // namespace

OperatorPtr make_tail(OperatorPtr input, std::uint64_t count, Execution& execution) {
  return make_lazy(
      execution, [input = std::move(input), count, &execution]() mutable -> Result<OperatorPtr> {
        auto spool = std::make_unique<BatchSpool>(execution, "tail");
        while (std::optional<event::EventBatch> batch = TRY(input->next())) {
          TRY(execution.cancellation.check());
          // Of a batch only its end can be among the last rows: the spool copies what it keeps.
          const auto kept = static_cast<std::size_t>(std::min<std::uint64_t>(count, batch->rows()));
          TRY(spool->add(batch->slice(batch->rows() - kept, kept)));
          spool->drop_front(count);
        }
        input.reset();
        TRY(spool->finish());
        const std::uint64_t skip = spool->rows() - std::min(spool->rows(), count);
        return without_first_rows(std::move(spool), skip, execution);
      });
}

}  // namespace lynxdb::query
