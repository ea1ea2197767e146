// Deferred commands and appendpipe: both spool their input, then run other commands on it.
#include <fmt/format.h>

#include <algorithm>
#include <unordered_map>
#include <utility>

#include "data/event/attached_fields.h"
#include "query/engine/operators/nested.h"
#include "query/engine/rows/batch_spool.h"
#include "query/execution/spill.h"
#include "query/expression/nodes/time_value.h"

namespace lynxdb::query {
namespace {

// First add(), then next(). It spills early, because the commands that read it need memory too.
class InputSpool final : public Operator {
 public:
  InputSpool(Execution& execution, std::string command)
      : spool_(execution, std::move(command)),
        execution_(execution),
        bytes_max_(std::min(resident_bytes_max(execution), execution.memory.limit_bytes() / 8)) {}

  Result<> add(const event::EventBatch& batch) {
    TRY(execution_.cancellation.check());
    bytes_ += batch.memory_bytes();
    if (bytes_ > bytes_max_) TRY(spool_.spill_all());
    return spool_.add(batch);
  }

  Result<std::optional<event::EventBatch>> next() override {
    TRY(execution_.cancellation.check());
    if (sequence_ == 0) TRY(spool_.finish());
    std::optional<event::EventBatch> batch = TRY(spool_.next());
    if (batch) batch->set_sequence(sequence_);
    ++sequence_;
    return batch;
  }

 private:
  BatchSpool spool_;
  Execution& execution_;
  const std::size_t bytes_max_;
  std::size_t bytes_ = 0;
  std::uint64_t sequence_ = 0;
};

// Collects InputFacts. They do not depend on how the rows were divided into batches.
class InputSurvey {
 public:
  Result<> add_columns(const event::EventBatch& batch, std::string_view command) {
    for (const event::Field& field : batch.fields()) {
      const bool has_values = field.column->null_count() < batch.rows();
      if (field.name == event::kAttachedValues || (!field.named && !has_values)) continue;
      Seen& seen = columns_[field.name];
      if (field.named && batch.ordered() && !std::exchange(seen.has_place, true))
        placed_.push_back(field.name);
      const event::Kind kind = field.column->kind();
      if (kind != event::Kind::kList && kind != event::Kind::kMixed) continue;
      for (std::size_t row = 0; row < batch.rows(); ++row)
        seen.longest = std::max(seen.longest, field.column->view(row).list_size());
    }
    if (columns_.size() <= kDeferredColumnsMax) return {};
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("{}: the rows have more than {} different fields", command,
                             kDeferredColumnsMax),
                 "select the fields with `fields` first"};
  }

  void add_times(const event::EventBatch& batch) {
    const event::ColumnPtr* column = batch.find(event::kTime);
    if (column == nullptr) return;
    const event::ColumnPtr times = timestamps_of(*column);
    for (std::size_t row = 0; row < batch.rows(); ++row) {
      if (times->is_null(row)) continue;
      const std::int64_t ns = std::min(times->view(row).as_int(), INT64_MAX - 1);
      times_ = {std::min(times_.from_ns.value_or(ns), ns),
                std::max(times_.to_ns.value_or(ns), ns + 1)};
    }
  }

  spl2::TimeBounds times() const { return times_; }

  // The columns of a table keep their order. Fields of events follow, as events print them.
  void describe_columns(spl2::InputFacts& facts) const {
    facts.columns = placed_;
    event::EventBatch others(0);
    for (const auto& [name, seen] : columns_) {
      facts.longest_lists[name] = seen.longest;
      if (!seen.has_place) others.set(name, event::Column::nulls(0));
    }
    for (const std::size_t i : event::print_order(others))
      facts.columns.push_back(others.fields()[i].name);
  }

 private:
  struct Seen {
    bool has_place = false;
    std::size_t longest = 1;
  };

  std::unordered_map<std::string, Seen> columns_;
  std::vector<std::string> placed_;
  spl2::TimeBounds times_;
};

Result<std::vector<spl2::Command>> expansion_of(const spl2::Command& command,
                                                const spl2::InputFacts& facts) {
  std::vector<spl2::Command> commands =
      TRY(spl2::expand_deferred(std::get<spl2::DeferredCommand>(command.node), facts));
  for (spl2::Command& each : commands) each.span = command.span;
  return commands;
}

class DeferredOperator final : public Operator {
 public:
  DeferredOperator(OperatorPtr input, spl2::Command command, spl2::TimeBounds searched,
                   ContinuePipeline run, Execution& execution)
      : rows_(std::move(input)),
        command_(std::move(command)),
        searched_(searched),
        run_(std::move(run)),
        execution_(execution) {}

  Result<std::optional<event::EventBatch>> next() override {
    if (!std::exchange(is_expanded_, true)) {
      if (Result<> done = expand(); !done) {
        Error error = std::move(done).error();
        if (error.code == ErrorCode::kInvalidArgument && !error.span) error.span = command_.span;
        return error;
      }
    }
    return rows_->next();
  }

 private:
  Result<> expand() {
    const auto& deferred = std::get<spl2::DeferredCommand>(command_.node);
    spl2::InputFacts facts{.searched = searched_, .now_ns = execution_.now_ns};
    const bool reads_times = deferred.needs.times && !searched_.from_ns;
    facts.times = {searched_.from_ns, searched_.to_ns.value_or(execution_.now_ns)};
    if (deferred.needs.columns || reads_times) {
      const InputSurvey survey = TRY(spool(deferred.needs.columns, reads_times));
      survey.describe_columns(facts);
      if (reads_times) facts.times = survey.times();
    }
    const std::vector<spl2::Command> commands = TRY(expansion_of(command_, facts));
    rows_ = TRY(run_(std::move(rows_), commands));
    return {};
  }

  Result<InputSurvey> spool(bool reads_columns, bool reads_times) {
    InputSurvey survey;
    auto spool = std::make_unique<InputSpool>(execution_, command_.name);
    while (const std::optional<event::EventBatch> batch = TRY(rows_->next())) {
      if (reads_columns) TRY(survey.add_columns(*batch, command_.name));
      if (reads_times) survey.add_times(*batch);
      TRY(spool->add(*batch));
    }
    rows_ = std::move(spool);
    return survey;
  }

  OperatorPtr rows_;
  const spl2::Command command_;
  const spl2::TimeBounds searched_;
  const ContinuePipeline run_;
  Execution& execution_;
  bool is_expanded_ = false;
};

// Passes its rows on, and keeps a copy.
class SpoolingTee final : public Operator {
 public:
  SpoolingTee(OperatorPtr input, InputSpool& copy) : input_(std::move(input)), copy_(copy) {}

  Result<std::optional<event::EventBatch>> next() override {
    std::optional<event::EventBatch> batch = TRY(input_->next());
    if (batch) TRY(copy_.add(*batch));
    return batch;
  }

 private:
  OperatorPtr input_;
  InputSpool& copy_;
};

}  // namespace

OperatorPtr make_deferred_command(OperatorPtr input, const spl2::Command& command,
                                  spl2::TimeBounds searched, ContinuePipeline run,
                                  Execution& execution) {
  return std::make_unique<DeferredOperator>(std::move(input), command, searched, std::move(run),
                                            execution);
}

Result<std::vector<spl2::Command>> expand_for_rows(const spl2::Command& command, Operator& rows) {
  InputSurvey survey;
  while (const std::optional<event::EventBatch> batch = TRY(rows.next()))
    TRY(survey.add_columns(*batch, command.name));
  spl2::InputFacts facts;
  survey.describe_columns(facts);
  return expansion_of(command, facts);
}

OperatorPtr make_appendpipe(OperatorPtr input, const spl2::AppendpipeCommand& command,
                            ContinuePipeline run, Execution& execution) {
  auto spool = std::make_unique<InputSpool>(execution, "appendpipe");
  auto tee = std::make_unique<SpoolingTee>(std::move(input), *spool);
  const auto copy = std::make_shared<OperatorPtr>(std::move(spool));
  return make_append(
      std::move(tee),
      [copy, run = std::move(run), sub = command.sub] {
        return run(std::move(*copy), sub->commands);
      },
      execution);
}

}  // namespace lynxdb::query
