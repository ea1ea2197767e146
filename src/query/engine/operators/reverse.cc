#include <utility>
#include <vector>

#include "query/engine/operators/operators.h"
#include "query/engine/rows/external_sort.h"
#include "query/engine/rows/from_function.h"
#include "query/engine/rows/ordinal.h"

namespace lynxdb::query {

// Sorts by row number, descending: the sort brings the spilling along.
OperatorPtr make_reverse(OperatorPtr input, Execution& execution) {
  return make_lazy(
      execution, [input = std::move(input), &execution]() mutable -> Result<OperatorPtr> {
        const spl2::SortKey backwards{kOrdinalField, /*descending=*/true, {}};
        auto sort = std::make_unique<ExternalSort>(std::vector{backwards}, execution, "reverse");
        std::int64_t rows = 0;
        while (std::optional<event::EventBatch> batch = TRY(input->next())) {
          number_rows(*batch, kOrdinalField, rows);
          TRY(sort->add(*batch));
        }
        input.reset();
        TRY(sort->finish());
        return without_field(std::move(sort), kOrdinalField);
      });
}

}  // namespace lynxdb::query
