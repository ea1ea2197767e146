#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <memory>
#include <numeric>
#include <set>
#include <utility>

#include "query/engine/operators/operators.h"
#include "query/engine/operators/transaction_keys.h"
#include "query/engine/operators/transaction_links.h"
#include "query/engine/operators/transaction_rows.h"
#include "query/engine/rows/external_sort.h"
#include "query/engine/rows/ordinal.h"
#include "query/engine/rows/row_spool.h"
#include "query/engine/transforms/search.h"
#include "query/execution/budget_error.h"
#include "query/execution/expression_memory.h"
#include "query/expression/compile.h"
#include "query/expression/nodes/field.h"
#include "query/expression/nodes/time_value.h"

namespace lynxdb::query {
namespace {

constexpr std::string_view kTransactionCommand = "transaction";
// Half of the memory to bring the events into order, a quarter for the rows, the rest for the one
// transaction that is open.
constexpr std::size_t kEventShare = 2;
constexpr std::size_t kRowShare = 4;
constexpr std::size_t kBuiltBytesMax = 1U << 20U;

// startswith or endswith; null if it is not given.
Result<SearchMatcherPtr> event_condition(
    const std::optional<spl2::TransactionCommand::Condition>& condition,
    const CompileContext& context) {
  if (!condition) return SearchMatcherPtr();
  if (condition->search != nullptr) return make_matcher(*condition->search, context.now_ns);
  return condition_matcher(
      TRY(compile(*condition->expr, context.now_ns, context.upstream_columns)));
}

// Sorts the events by key and time, so that only one transaction is open at a time; sorts the rows
// by time at the end. With rules=splunk it goes back in time, and if events have different sets of
// keys, it first replaces their keys with the numbers that TransactionLinks gives them.
class TransactionOperator final : public Operator {
 public:
  TransactionOperator(OperatorPtr input, const spl2::TransactionCommand& command,
                      SearchMatcherPtr starts, SearchMatcherPtr ends, bool newest_first,
                      Execution& execution)
      : input_(std::move(input)),
        command_(command),
        starts_(std::move(starts)),
        ends_(std::move(ends)),
        execution_(execution),
        newest_first_(newest_first),
        events_(make_event_sort(true, kEventShare)),
        rows_(command_),
        results_({{std::string(event::kTime), false, {}}, {kOrdinalField, false, {}}}, execution,
                 std::string(kTransactionCommand), kRowShare),
        open_memory_(execution.memory) {}

  Result<std::optional<event::EventBatch>> next() override {
    if (input_ != nullptr) {
      TRY(sort_events());
      if (key_masks_.size() > 1) TRY(link_events());
      TRY(group_events());
      TRY(results_.finish());
    }
    const std::optional<event::EventBatch> batch = TRY(results_.next());
    if (!batch) return batch;
    return std::optional(rows_.in_print_order(*batch));
  }

 private:
  // Of events of one time the later one comes first where all come newest first.
  std::unique_ptr<ExternalSort> make_event_sort(bool is_by_key, std::size_t share) const {
    std::vector<spl2::SortKey> keys;
    if (is_by_key) keys = {{kSecondOrdinalField, false, {}}, {kThirdOrdinalField, false, {}}};
    keys.push_back({std::string(event::kTime), command_.as_splunk, {}});
    if (newest_first_ || command_.as_splunk)
      keys.push_back({kOrdinalField, newest_first_ != command_.as_splunk, {}});
    return std::make_unique<ExternalSort>(std::move(keys), execution_,
                                          std::string(kTransactionCommand), share);
  }

  Result<> sort_events() {
    std::int64_t row = 0;
    TransactionKeys keys(execution_);
    while (std::optional<event::EventBatch> batch = TRY(input_->next())) {
      leave_out_keyless(*batch);
      if (batch->rows() == 0) continue;
      number_rows(*batch, kOrdinalField, row);
      const std::array<event::ColumnPtr, 2> words =
          keys.of(resolve_fields(*batch, command_.fields), batch->rows());
      batch->set(kSecondOrdinalField, words[0]);
      batch->set(kThirdOrdinalField, words[1]);
      // rename, rex and stats leave numbers and text there.
      if (const event::ColumnPtr* times = batch->find(event::kTime))
        batch->set(event::kTime, timestamps_of(*times));
      if (command_.as_splunk) survey(*batch);
      TRY(events_->add(*std::move(batch)));
    }
    input_.reset();
    return events_->finish();
  }

  void survey(const event::EventBatch& batch) {
    const event::ColumnPtr times = resolve_field(batch, event::kTime);
    for (std::uint32_t row = 0; row < batch.rows(); ++row)
      if (const auto ns = time_of(*times, row))
        oldest_ns_ = std::min(oldest_ns_.value_or(*ns), *ns);
    if (command_.fields.size() == 1) return;
    const std::vector<event::ColumnPtr> columns = resolve_fields(batch, command_.fields);
    if (columns.size() <= kLinkedKeysMax) {
      for (std::size_t row = 0; row < batch.rows(); ++row)
        key_masks_.insert(key_mask(columns, row));
    } else if (std::ranges::any_of(columns, &event::Column::has_nulls)) {
      execution_.cancellation.fail(
          {ErrorCode::kInvalidArgument,
           fmt::format("transaction links events that lack a key only with up to {} keys",
                       kLinkedKeysMax),
           "use fewer keys, or rules=lynxdb, in which a missing key is a value"});
    }
  }

  Result<> link_events() {
    const std::unique_ptr<ExternalSort> by_time = make_event_sort(false, kRowShare);
    while (const std::optional<event::EventBatch> batch = TRY(events_->next()))
      TRY(by_time->add(*batch));
    events_ = make_event_sort(true, kRowShare);
    TRY(by_time->finish());
    TransactionLinks links(command_, key_masks_, execution_);
    while (std::optional<event::EventBatch> batch = TRY(by_time->next())) {
      TRY(execution_.cancellation.check());
      const std::vector<event::ColumnPtr> keys = resolve_fields(*batch, command_.fields);
      const RowMask starts = TRY(rows_of(starts_, *batch));
      const RowMask ends = TRY(rows_of(ends_, *batch));
      const event::ColumnPtr times = resolve_field(*batch, event::kTime);
      std::vector<std::int64_t> numbers(batch->rows());
      for (std::uint32_t row = 0; row < numbers.size(); ++row)
        numbers[row] =
            TRY(links.assign({keys, row, time_of(*times, row), starts.test(row), ends.test(row)}));
      const event::ColumnPtr column = event::Column::ints(std::move(numbers));
      batch->set(kSecondOrdinalField, column);
      batch->set(kThirdOrdinalField, column);
      TRY(events_->add(*batch));
    }
    return events_->finish();
  }

  Result<RowMask> rows_of(const SearchMatcherPtr& condition, const event::EventBatch& batch) const {
    RowMask rows(batch.rows(), condition != nullptr);
    if (condition == nullptr) return rows;
    ExpressionMemory made(execution_);
    condition->filter(batch, rows);
    TRY(made.check(kTransactionCommand));
    return rows;
  }

  // Events that have none of the fields have nothing in common.
  void leave_out_keyless(event::EventBatch& batch) const {
    const std::vector<event::ColumnPtr> columns = resolve_fields(batch, command_.fields);
    if (!std::ranges::all_of(columns, &event::Column::has_nulls)) return;
    std::vector<std::uint32_t> rows;
    for (std::uint32_t row = 0; row < batch.rows(); ++row)
      if (std::ranges::any_of(columns, [&](const auto& column) { return !column->is_null(row); }))
        rows.push_back(row);
    if (rows.size() == batch.rows()) return;
    execution_.hints.add(fmt::format("transaction leaves out events without {}",
                                     fmt::join(command_.fields, " and ")));
    batch = batch.take(rows);
  }

  Result<> group_events() {
    while (std::optional<event::EventBatch> batch = TRY(events_->next())) {
      TRY(execution_.cancellation.check());
      if (command_.as_splunk)
        TRY(group_backwards(*batch));
      else
        TRY(group_batch(std::make_shared<const event::EventBatch>(*std::move(batch))));
    }
    if (!open_.empty()) TRY(command_.as_splunk ? close_backwards(false) : close(!ends_));
    return flush_rows();
  }

  // Reverses the batch and walks it from its end, so that its ranges are in time order.
  Result<> group_backwards(const event::EventBatch& sorted) {
    std::vector<std::uint32_t> order(sorted.rows());
    std::iota(order.rbegin(), order.rend(), 0U);
    const auto batch = std::make_shared<const event::EventBatch>(sorted.take(order));
    const RowMask starts = TRY(rows_of(starts_, *batch));
    const RowMask ends = TRY(rows_of(ends_, *batch));
    const std::span<const std::int64_t> highs = (*batch->find(kSecondOrdinalField))->int_values();
    const std::span<const std::int64_t> lows = (*batch->find(kThirdOrdinalField))->int_values();
    const event::ColumnPtr times = resolve_field(*batch, event::kTime);
    for (const std::uint32_t row : order) {
      const std::pair key(highs[row], lows[row]);
      const std::optional<std::int64_t> ns = time_of(*times, row);
      if (!open_.empty() &&
          (key != open_key_ || ends.test(row) || is_full_before(command_, summary_, ns)))
        TRY(close_backwards(false));
      if (open_.empty()) {
        open_key_ = key;
        has_end_ = ends.test(row);
      }
      if (!open_.empty() && open_.back().batch == batch)
        open_.back().begin = row;
      else
        open_.push_back({batch, row, row + 1});
      add_earlier_event(summary_, ns);
      if (starts.test(row)) TRY(close_backwards(true));
    }
    return hold_open_events();
  }

  // Without an end condition, a limit also closes it if any event is too old to join.
  Result<> close_backwards(bool has_start) {
    const bool is_closed = ends_ ? has_end_ && (has_start || !starts_)
                                 : has_start || is_full_before(command_, summary_, oldest_ns_);
    if (starts_ && !is_closed && !command_.keeps_unstarted) {
      forget_open();
      return {};
    }
    std::ranges::reverse(open_);
    return close(is_closed);
  }

  Result<> group_batch(const std::shared_ptr<const event::EventBatch>& batch) {
    const RowMask starts = TRY(rows_of(starts_, *batch));
    const RowMask ends = TRY(rows_of(ends_, *batch));
    const std::span<const std::int64_t> highs = (*batch->find(kSecondOrdinalField))->int_values();
    const std::span<const std::int64_t> lows = (*batch->find(kThirdOrdinalField))->int_values();
    const event::ColumnPtr times = resolve_field(*batch, event::kTime);
    for (std::uint32_t row = 0; row < batch->rows(); ++row) {
      const std::pair key(highs[row], lows[row]);
      const std::optional<std::int64_t> ns = time_of(*times, row);
      const bool begins = starts.test(row);
      const bool is_left_out = starts_ && !begins && !command_.keeps_unstarted;
      if (!open_.empty() && (key != open_key_ || begins || is_full(ns))) {
        const bool goes_on = key == open_key_;
        TRY(close(!ends_));
        if (!goes_on && is_left_out) continue;
      } else if (open_.empty() && is_left_out) {
        continue;
      }
      if (open_.empty()) {
        open_key_ = key;
        lacks_start_ = command_.keeps_unstarted && !begins;
      }
      add_event(batch, row, ns);
      if (ends.test(row)) TRY(close(true));
    }
    return hold_open_events();
  }

  static std::optional<std::int64_t> time_of(const event::Column& times, std::uint32_t row) {
    const event::ValueView time = times.view(row);
    if (time.type() != event::Type::kTimestamp) return std::nullopt;
    return time.as_int();
  }

  // Whether an event at that time must begin a transaction of its own.
  bool is_full(std::optional<std::int64_t> ns) const {
    if (summary_.events >= command_.maxevents) return true;
    if (!ns || !summary_.first_ns) return false;
    return is_further_back(*summary_.first_ns, *ns, command_.maxspan_ns) ||
           is_further_back(*summary_.last_ns, *ns, command_.maxpause_ns);
  }

  void add_event(const std::shared_ptr<const event::EventBatch>& batch, std::uint32_t row,
                 std::optional<std::int64_t> ns) {
    if (!open_.empty() && open_.back().batch == batch && open_.back().end == row)
      ++open_.back().end;
    else
      open_.push_back({batch, row, row + 1});
    if (!summary_.first_ns) summary_.first_ns = ns;
    if (ns) summary_.last_ns = ns;
    ++summary_.events;
  }

  Result<> close(bool closed) {
    summary_.closed = closed && !lacks_start_;
    rows_.add(open_, summary_);
    forget_open();
    if (rows_.rows() >= kBatchRows || rows_.memory_bytes() >= kBuiltBytesMax) return flush_rows();
    return {};
  }

  void forget_open() {
    open_.clear();
    summary_ = {};
    open_memory_.clear();
  }

  Result<> flush_rows() {
    if (rows_.rows() == 0) return {};
    return results_.add(rows_.take());
  }

  // The open transaction goes on in the next batch: its events stay, but not the whole batch.
  Result<> hold_open_events() {
    if (open_.empty()) return {};
    EventRange& last = open_.back();
    auto kept = std::make_shared<const event::EventBatch>(
        event::compact(last.batch->slice(last.begin, last.end - last.begin)));
    last = {kept, 0, static_cast<std::uint32_t>(kept->rows())};
    if (!open_memory_.resize(open_memory_.bytes() + kept->memory_bytes()))
      return out_of_memory(execution_.memory, kTransactionCommand);
    return {};
  }

  OperatorPtr input_;
  const spl2::TransactionCommand command_;
  const SearchMatcherPtr starts_;
  const SearchMatcherPtr ends_;
  Execution& execution_;
  const bool newest_first_;

  // Of all events, with rules=splunk.
  std::set<KeyMask> key_masks_;
  std::optional<std::int64_t> oldest_ns_;

  std::unique_ptr<ExternalSort> events_;
  TransactionRows rows_;
  ExternalSort results_;

  // The open transaction; none when there are no events.
  std::vector<EventRange> open_;
  std::pair<std::int64_t, std::int64_t> open_key_;
  bool lacks_start_ = false;
  bool has_end_ = false;
  TransactionSummary summary_;
  base::MemoryReservation open_memory_;
};

}  // namespace

Result<OperatorPtr> make_transaction(OperatorPtr input, const spl2::TransactionCommand& command,
                                     const CompileContext& context, Execution& execution) {
  auto starts = TRY(event_condition(command.startswith, context));
  auto ends = TRY(event_condition(command.endswith, context));
  return OperatorPtr(std::make_unique<TransactionOperator>(std::move(input), command,
                                                           std::move(starts), std::move(ends),
                                                           context.newest_first, execution));
}

}  // namespace lynxdb::query
