#include <utility>

#include "query/engine/operators/operators.h"
#include "query/engine/rows/external_sort.h"
#include "query/engine/rows/ordinal.h"
#include "query/engine/rows/top_rows.h"
#include "query/engine/transforms/field_names.h"

namespace lynxdb::query {
namespace {

class SortOperator final : public Operator {
 public:
  SortOperator(OperatorPtr input, std::vector<spl2::SortKey> keys,
               std::optional<std::uint64_t> limit, Execution& execution, Ties ties)
      : input_(std::move(input)),
        ties_(ties),
        keys_(std::move(keys)),
        limit_(limit),
        execution_(execution),
        sort_(keys_, execution, "sort", 1, FieldOrder::kOfInput) {}

  Result<std::optional<event::EventBatch>> next() override {
    if (limit_ == 0) return std::optional<event::EventBatch>();
    if (input_ != nullptr) {
      TRY(consume());
      input_.reset();
      TRY(sort_.finish());
    }
    std::optional<event::EventBatch> batch = TRY(sort_.next());
    if (batch && ties_ == Ties::kReversed) batch->remove(kOrdinalField);
    if (!batch || !limit_) return batch;
    const std::uint64_t rows = std::min<std::uint64_t>(*limit_, batch->rows());
    *limit_ -= rows;
    return std::optional(batch->slice(0, static_cast<std::size_t>(rows)));
  }

 private:
  Result<std::optional<event::EventBatch>> pull() {
    TRY(execution_.cancellation.check());
    std::optional<event::EventBatch> batch = TRY(input_->next());
    if (batch && ties_ == Ties::kReversed)
      set_ordinals(*batch, kOrdinalField,
                   std::exchange(rows_, rows_ + static_cast<std::int64_t>(batch->rows())));
    if (batch)
      for (const spl2::SortKey& key : keys_) name_field(*batch, key.field);
    return batch;
  }

  Result<> consume() {
    if (limit_) TRY(consume_top());
    while (std::optional<event::EventBatch> batch = TRY(pull())) TRY(sort_.add(*std::move(batch)));
    return {};
  }

  // Until the input ends, or the first rows alone do not fit in memory: then the rest goes the way
  // of a full sort.
  Result<> consume_top() {
    TopRows top(keys_, *limit_, execution_);
    bool fits = true;
    while (fits) {
      const std::optional<event::EventBatch> batch = TRY(pull());
      if (!batch) break;
      fits = top.add(*batch);
    }
    for (event::EventBatch& rows : top.take_candidates()) TRY(sort_.add(rows));
    return {};
  }

  OperatorPtr input_;
  const Ties ties_;
  std::int64_t rows_ = 0;
  std::vector<spl2::SortKey> keys_;
  std::optional<std::uint64_t> limit_;  // Rows still wanted.
  Execution& execution_;
  ExternalSort sort_;
};

}  // namespace

OperatorPtr make_sort(OperatorPtr input, std::vector<spl2::SortKey> keys,
                      std::optional<std::uint64_t> limit, Execution& execution, Ties ties) {
  if (ties == Ties::kReversed) keys.push_back({kOrdinalField, /*descending=*/true, {}});
  return std::make_unique<SortOperator>(std::move(input), std::move(keys), limit, execution, ties);
}

}  // namespace lynxdb::query
