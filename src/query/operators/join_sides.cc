#include "query/operators/join_sides.h"

#include <algorithm>
#include <array>
#include <deque>
#include <utility>

#include "execution/spill.h"
#include "groups/keys/key_table.h"
#include "query/operators/join_probe.h"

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

class RightWithPartners final : public Operator {
 public:
  RightWithPartners(OperatorPtr input, LeftAhead& left, std::vector<std::string> fields,
                    Execution& execution)
      : input_(std::move(input)), left_(left), fields_(std::move(fields)), execution_(execution) {}

  Result<std::optional<event::EventBatch>> next() override {
    std::optional<event::EventBatch> batch = TRY(input_->next());
    if (!batch) return batch;
    if (rows_ < kManyRows && (rows_ += batch->rows()) >= kManyRows) TRY(find_left_keys());
    if (left_keys_) batch = batch->take(rows_with_partners(*batch));
    return batch;
  }

 private:
  static constexpr std::size_t kManyRows = 64U << 10U;

  Result<> find_left_keys() {
    const std::deque<event::EventBatch>* left = TRY(left_.read_ahead());
    if (left == nullptr) return {};
    KeyTable table(execution_.memory, 0);
    for (const event::EventBatch& batch : *left) {
      TRY(execution_.cancellation.check());
      keys_.encode(key_columns(batch, fields_), batch.rows());
      for (std::size_t row = 0; row < batch.rows(); ++row)
        if (!table.find_or_insert(KeyTable::Key::of(keys_.key(row)))) return {};
    }
    left_keys_.emplace(std::move(table));
    return {};
  }

  // With the first row in any case: the columns of the result are those of all batches.
  std::vector<std::uint32_t> rows_with_partners(const event::EventBatch& batch) {
    keys_.encode(key_columns(batch, fields_), batch.rows());
    std::vector<std::uint32_t> rows;
    std::array<std::uint32_t, kKeysAtOnce> found;
    std::array<KeyTable::Key, kKeysAtOnce> scratch;
    for (std::uint32_t row = 0; row < batch.rows(); ++row) {
      if (row % kKeysAtOnce == 0)
        left_keys_->find(
            keys_, row, std::span(found).first(std::min(kKeysAtOnce, batch.rows() - row)), scratch);
      if (row == 0 || found[row % kKeysAtOnce] != kNoCode) rows.push_back(row);
    }
    return rows;
  }

  const OperatorPtr input_;
  LeftAhead& left_;
  const std::vector<std::string> fields_;
  Execution& execution_;
  std::size_t rows_ = 0;  // Counted up to kManyRows.
  RowKeys keys_;
  std::optional<KeyTable> left_keys_;
};

}  // namespace

JoinSides without_lone_right_rows(JoinSides sides, std::vector<std::string> fields,
                                  Execution& execution) {
  auto left = std::make_unique<LeftAhead>(std::move(sides.left), execution);
  sides.right = std::make_unique<RightWithPartners>(std::move(sides.right), *left,
                                                    std::move(fields), execution);
  sides.left = std::move(left);
  return sides;
}

}  // namespace lynxdb::query
