#include "query/engine/operators/join_sides.h"

#include <algorithm>
#include <atomic>
#include <deque>
#include <utility>

#include "platform/base/shortcuts.h"
#include "query/engine/operators/key_filter.h"
#include "query/engine/rows/from_function.h"
#include "query/execution/spill.h"

namespace lynxdb::query {
namespace {

class LeftAhead final : public Operator {
 public:
  LeftAhead(OperatorPtr input, Execution& execution)
      : input_(std::move(input)), execution_(execution), memory_(execution.memory) {}

  // All rows; null if they are too many.
  Result<const std::deque<event::EventBatch>*> read_ahead() {
    const std::size_t bytes_max =
        std::min(resident_bytes_max(execution_) / 4, execution_.memory.limit_bytes() / 16);
    while (const std::optional<event::EventBatch> batch = TRY(input_->next())) {
      TRY(execution_.cancellation.check());
      bytes_ += ahead_.emplace_back(event::compact(*batch)).memory_bytes();
      if (!memory_.resize(bytes_) || bytes_ > bytes_max) return nullptr;
    }
    input_.reset();
    return &ahead_;
  }

  Result<std::optional<event::EventBatch>> next() override {
    if (ahead_.empty()) {
      memory_.clear();
      return input_ != nullptr ? input_->next() : std::optional<event::EventBatch>();
    }
    event::EventBatch first = std::move(ahead_.front());
    ahead_.pop_front();
    return std::optional(std::move(first));
  }

 private:
  OperatorPtr input_;  // Null once all of it is ahead_.
  Execution& execution_;
  std::deque<event::EventBatch> ahead_;
  std::size_t bytes_ = 0;
  base::MemoryReservation memory_;
};

// Keeps all rows until it has the keys of the left side.
class PartnerFilter final : public Transform {
 public:
  explicit PartnerFilter(Execution& execution) : memory_(execution.memory) {}

  Result<event::EventBatch> apply(event::EventBatch batch) const override {
    if (!has_keys_ || batch.rows() == 0) return batch;
    std::vector<std::uint32_t> rows = keys_->passing_rows(batch);
    if (rows.size() == batch.rows()) return batch;
    base::note_taken(base::Shortcut::kJoinFilter);
    // The columns of the result are those of all batches.
    if (rows.empty()) rows.push_back(0);
    return batch.take(rows);
  }
  std::string_view command() const override { return "join"; }

  // Once at most.
  void learn(const std::deque<event::EventBatch>& left, const std::vector<std::string>& fields) {
    std::size_t rows = 0;
    for (const event::EventBatch& batch : left) rows += batch.rows();
    keys_.emplace(fields, rows);
    if (!memory_.resize(keys_->memory_bytes())) return keys_.reset();
    for (const event::EventBatch& batch : left) keys_->add(batch);
    has_keys_ = true;
  }

 private:
  std::optional<KeyFilter> keys_;
  std::atomic<bool> has_keys_{false};
  base::MemoryReservation memory_;
};

}  // namespace

Result<JoinSides> without_lone_right_rows(OperatorPtr left, const OpenRightSide& open_right,
                                          std::vector<std::string> fields, bool is_read_whole,
                                          Execution& execution) {
  if (!base::is_enabled(base::Shortcut::kJoinFilter))
    return JoinSides{std::move(left), TRY(open_right(nullptr))};
  auto ahead = std::make_unique<LeftAhead>(std::move(left), execution);
  const auto filter = std::make_shared<PartnerFilter>(execution);
  OperatorPtr input = TRY(open_right(filter));
  const std::size_t many_rows =
      base::threshold_of(base::Shortcut::kJoinFilter, is_read_whole ? 16U << 10U : 64U << 10U);
  std::size_t rows = 0;  // Counted up to that.
  OperatorPtr right = make_operator([=, input = std::move(input), fields = std::move(fields),
                                     &other = *ahead]() mutable -> NextBatch {
    std::optional<event::EventBatch> batch = TRY(input->next());
    if (!batch) return batch;
    if (rows < many_rows && (rows += batch->rows()) >= many_rows) {
      const std::deque<event::EventBatch>* all = TRY(other.read_ahead());
      if (all != nullptr) filter->learn(*all, fields);
    }
    // The workers were ahead when the keys came.
    return TRY(filter->apply(*std::move(batch)));
  });
  return JoinSides{std::move(ahead), std::move(right)};
}

}  // namespace lynxdb::query
