#include <utility>

#include "query/engine/operators/operators.h"
#include "query/engine/rows/external_sort.h"
#include "query/engine/rows/from_function.h"
#include "query/engine/rows/ordinal.h"
#include "query/engine/rows/top_rows.h"
#include "query/engine/transforms/field_names.h"

namespace lynxdb::query {
namespace {

// Reads `input` to its end, and then destroys it.
Result<OperatorPtr> sort_input(OperatorPtr& input, const std::vector<spl2::SortKey>& keys,
                               std::optional<std::uint64_t> limit, Ties ties,
                               Execution& execution) {
  std::int64_t rows = 0;
  bool has_ended = false;
  const auto pull = [&]() -> NextBatch {
    TRY(execution.cancellation.check());
    std::optional<event::EventBatch> batch = TRY(input->next());
    has_ended = !batch;
    if (has_ended) return batch;
    if (ties == Ties::kReversed) number_rows(*batch, kOrdinalField, rows);
    for (const spl2::SortKey& key : keys) name_field(*batch, key.field);
    return batch;
  };
  auto sort = std::make_unique<ExternalSort>(keys, execution, "sort", 1, FieldOrder::kOfInput);
  if (limit) {
    // Until the input ends, or the first rows alone do not fit in memory: then the rest goes the
    // way of a full sort.
    TopRows top(keys, *limit, execution);
    while (const std::optional<event::EventBatch> batch = TRY(pull()))
      if (!top.add(*batch)) break;
    for (const event::EventBatch& candidates : top.take_candidates()) TRY(sort->add(candidates));
  }
  while (!has_ended)
    if (const std::optional<event::EventBatch> batch = TRY(pull())) TRY(sort->add(*batch));
  input.reset();
  TRY(sort->finish());
  return sort;
}

}  // namespace

OperatorPtr make_sort(OperatorPtr input, std::vector<spl2::SortKey> keys,
                      std::optional<std::uint64_t> limit, Execution& execution, Ties ties) {
  if (ties == Ties::kReversed) keys.push_back({kOrdinalField, /*descending=*/true, {}});
  OperatorPtr rows = make_lazy(execution, [=, input = std::move(input), &execution]() mutable {
    return sort_input(input, keys, limit, ties, execution);
  });
  if (ties == Ties::kReversed) rows = without_field(std::move(rows), kOrdinalField);
  return limit ? make_head(std::move(rows), *limit) : std::move(rows);
}

}  // namespace lynxdb::query
