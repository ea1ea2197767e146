// `append` and `multisearch`: pipelines one after the other.
#include <utility>

#include "query/engine/operators/operators.h"
#include "query/engine/rows/from_function.h"

namespace lynxdb::query {
namespace {

// Opens each pipeline when the one before it is done, so that only one holds memory. Batches are
// numbered anew.
OperatorPtr in_sequence(OperatorPtr first, std::vector<OpenPipeline> others, Execution& execution) {
  return make_operator([current = std::move(first), others = std::move(others), &execution,
                        opened = std::size_t{0},
                        sequence = std::uint64_t{0}]() mutable -> NextBatch {
    for (;; current.reset()) {
      TRY(execution.cancellation.check());
      if (current == nullptr) {
        if (opened == others.size()) return std::optional<event::EventBatch>();
        current = TRY(others[opened++]());
      }
      if (std::optional<event::EventBatch> batch = TRY(current->next())) {
        batch->set_sequence(sequence++);
        return batch;
      }
    }
  });
}

}  // namespace

OperatorPtr make_append(OperatorPtr input, OpenPipeline sub, Execution& execution) {
  return in_sequence(std::move(input), {std::move(sub)}, execution);
}

OperatorPtr make_multisearch(std::vector<OpenPipeline> subs, Execution& execution) {
  return in_sequence(nullptr, std::move(subs), execution);
}

}  // namespace lynxdb::query
