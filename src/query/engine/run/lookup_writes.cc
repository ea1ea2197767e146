// The writing half of LookupSession.
#include <fmt/format.h>

#include <utility>

#include "query/engine/commands/view_commands.h"
#include "query/engine/operators/operators.h"
#include "query/engine/rows/batch_store.h"
#include "query/engine/rows/from_function.h"
#include "query/engine/run/lookup_session.h"
#include "query/execution/allocation_meter.h"

namespace lynxdb::query {
namespace {

OperatorPtr stored_rows(std::shared_ptr<BatchStore> store) {
  return make_operator([rows = BatchStore::open(std::move(store))] { return rows->next(); });
}

// It leaves most of the memory to the commands around it and to the write itself.
Result<std::shared_ptr<BatchStore>> hold_rows(Operator& rows, Execution& execution) {
  auto store = std::make_shared<BatchStore>(execution, execution.memory.limit_bytes() / 8);
  TRY(store->fill(rows));
  return store;
}

}  // namespace

Result<> LookupSession::check_write(const spl2::Command& command) {
  if (const ViewCommand* view = as_view_command(command)) return misplaced_view_command(*view);
  if (writer_ != nullptr) return writer_->check(command);
  return Error{
      ErrorCode::kInvalidArgument,
      fmt::format("{} writes data, so it runs only with lynxdb query or POST /api/v1/query",
                  command.name),
      "", command.span};
}

Result<OperatorPtr> LookupSession::write(const spl2::Command& command, OperatorPtr input,
                                         const std::optional<std::vector<std::string>>& columns) {
  TRY(check_write(command));
  const auto* output = std::get_if<spl2::OutputLookupCommand>(&command.node);
  const std::string key_field = output != nullptr ? output->key_field : "";
  lookups::WrittenRows rows;
  // Counts the rows that pass and collects their columns.
  const OperatorPtr watched = make_operator([&]() -> NextBatch {
    std::optional<event::EventBatch> batch = TRY(input->next());
    if (!batch) return batch;
    rows.count += batch->rows();
    // Beyond the limit it only matters that there are too many.
    if (rows.columns.size() <= lookups::kColumnsMax)
      lookups::add_column_names(*batch, rows.columns, key_field);
    return batch;
  });
  const std::shared_ptr<BatchStore> store = TRY(hold_rows(*watched, execution_));
  if (columns) {
    rows.columns = *columns;
    std::erase_if(rows.columns, [&](const std::string& name) {
      return !lookups::is_table_column(name) && name != key_field;
    });
  }
  rows.open = [store] { return BatchStore::open(store); };
  writes_.push_back({command, std::move(rows)});
  return stored_rows(store);
}

OperatorPtr LookupSession::commit_before(OperatorPtr rows) {
  const auto open =
      [this, all = std::make_shared<OperatorPtr>(std::move(rows))]() -> Result<OperatorPtr> {
    std::shared_ptr<BatchStore> result = TRY(hold_rows(**all, execution_));
    all->reset();
    TRY(commit());
    return stored_rows(std::move(result));
  };
  return make_deferred(open, execution_);
}

Result<> LookupSession::commit() {
  // The writes need no lookup's memory.
  indexes_.clear();
  tables_by_name_.clear();
  memory_.clear();
  TRY(execution_.cancellation.check());
  const MeterScope suspended(nullptr);  // What is written belongs to the store.
  const std::vector<PendingWrite> writes = std::exchange(writes_, {});
  for (const PendingWrite& write : writes) {
    const auto& node = write.command.node;
    const auto* output = std::get_if<spl2::OutputLookupCommand>(&node);
    Result<> done = output != nullptr ? writer_->write_table(*output, write.rows, execution_)
                                      : writer_->collect(std::get<spl2::CollectCommand>(node),
                                                         write.rows, execution_);
    if (!done && &write != writes.data())
      done.error().message += " (the query's earlier writes are stored)";
    TRY(std::move(done));
  }
  return {};
}

}  // namespace lynxdb::query
