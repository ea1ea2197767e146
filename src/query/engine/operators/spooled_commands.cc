// Deferred commands and appendpipe: both spool their input, then run other commands on it.
#include <fmt/format.h>

#include <algorithm>
#include <unordered_map>
#include <utility>

#include "data/event/attached_fields.h"
#include "query/engine/operators/nested.h"
#include "query/engine/rows/batch_spool.h"
#include "query/engine/rows/from_function.h"
#include "query/execution/error_place.h"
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

// Replaces `rows` with a spool of them if the command needs to know them.
Result<spl2::InputFacts> facts_of_input(OperatorPtr& rows, const spl2::Command& command,
                                        spl2::TimeBounds searched, Execution& execution) {
  const spl2::InputNeeds& needs = std::get<spl2::DeferredCommand>(command.node).needs;
  spl2::InputFacts facts{.searched = searched, .now_ns = execution.now_ns};
  const bool reads_times = needs.times && !searched.from_ns;
  facts.times = {searched.from_ns, searched.to_ns.value_or(execution.now_ns)};
  if (!needs.columns && !reads_times) return facts;
  InputSurvey survey;
  auto spool = std::make_unique<InputSpool>(execution, command.name);
  while (const std::optional<event::EventBatch> batch = TRY(rows->next())) {
    if (needs.columns) TRY(survey.add_columns(*batch, command.name));
    if (reads_times) survey.add_times(*batch);
    TRY(spool->add(*batch));
  }
  rows = std::move(spool);
  survey.describe_columns(facts);
  if (reads_times) facts.times = survey.times();
  return facts;
}

}  // namespace

OperatorPtr make_deferred_command(OperatorPtr input, const spl2::Command& command,
                                  spl2::TimeBounds searched, ContinuePipeline run,
                                  Execution& execution) {
  auto expand = [rows = std::move(input), command, searched, run = std::move(run),
                 &execution]() mutable -> Result<OperatorPtr> {
    const spl2::InputFacts facts = TRY(facts_of_input(rows, command, searched, execution));
    const std::vector<spl2::Command> commands = TRY(expansion_of(command, facts));
    return run(std::move(rows), commands);
  };
  return make_lazy(execution, [expand = std::move(expand), span = command.span]() mutable {
    return placed(expand(), span);
  });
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
  // Passes its rows on, and keeps a copy.
  OperatorPtr tee = make_operator([input = std::move(input), &kept = *spool]() -> NextBatch {
    std::optional<event::EventBatch> batch = TRY(input->next());
    if (batch) TRY(kept.add(*batch));
    return batch;
  });
  const auto copy = std::make_shared<OperatorPtr>(std::move(spool));
  return make_append(
      std::move(tee),
      [copy, run = std::move(run), sub = command.sub] {
        return run(std::move(*copy), sub->commands);
      },
      execution);
}

}  // namespace lynxdb::query
