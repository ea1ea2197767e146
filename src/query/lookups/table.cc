#include "query/lookups/table.h"

#include <fmt/format.h>

#include <numeric>
#include <unordered_set>
#include <utility>

#include "platform/base/index_name.h"
#include "query/execution/budget_error.h"

namespace lynxdb::lookups {
namespace {

class RowsTable final : public Table {
 public:
  explicit RowsTable(base::MemoryBudget& budget) : memory_(budget) {}

  // False if the budget has no room for it.
  bool add(const event::EventBatch& batch) {
    std::vector<std::string> own;
    add_column_names(batch, own);
    add_column_names(batch, names_);
    batches_.push_back(event::compact(with_columns(batch, own)));
    return memory_.resize(memory_.bytes() + batches_.back().memory_bytes());
  }

  const std::vector<std::string>& columns() const override { return names_; }
  std::size_t blocks() const override { return batches_.size(); }
  Result<event::EventBatch> read(std::size_t block,
                                 std::span<const std::size_t> columns) const override {
    std::vector<std::string> names;
    for (const std::size_t column : columns) names.push_back(names_[column]);
    return with_columns(batches_[block], names);
  }

 private:
  base::MemoryReservation memory_;
  std::vector<std::string> names_;
  std::vector<event::EventBatch> batches_;
};

}  // namespace

std::vector<std::size_t> Table::all_columns() const {
  std::vector<std::size_t> all(columns().size());
  std::iota(all.begin(), all.end(), std::size_t{0});
  return all;
}

Result<TablePtr> Tables::open_version(const std::string& /*version*/) {
  return Error{ErrorCode::kInvalidArgument, "stored lookup tables are not available here"};
}

Result<std::string> Tables::geoip_file() const {
  return Error{ErrorCode::kInvalidArgument, "iplocation needs a GeoIP database",
               "name a MaxMind City database with geoip.city_file, or --geoip FILE in pipe mode"};
}

Result<std::string> table_name(std::string_view written) {
  std::string_view name = written;
  for (const std::string_view ending : {".csv.gz", ".csv"}) {
    if (!name.ends_with(ending)) continue;
    name.remove_suffix(ending.size());
    break;
  }
  if (base::is_index_name(name)) return std::string(name);
  return Error{ErrorCode::kInvalidArgument, fmt::format("invalid table name '{}'", written),
               "use up to 128 letters, digits, _, . and -, without a directory"};
}

Result<TablePtr> table_of_rows(query::Source& rows, query::Execution& execution) {
  auto table = std::make_shared<RowsTable>(execution.memory);
  while (const std::optional<event::EventBatch> batch = TRY(rows.next())) {
    TRY(execution.cancellation.check());
    if (!table->add(*batch)) return query::out_of_memory(execution.memory, "lookup");
  }
  return TablePtr(std::move(table));
}

bool is_table_column(std::string_view name) {
  return name == event::kTime || !(name.starts_with('_') || name.starts_with('\x01'));
}

void add_column_names(const event::EventBatch& batch, std::vector<std::string>& names,
                      std::string_view also) {
  const std::unordered_set<std::string> known(names.begin(), names.end());
  for (const std::size_t at : event::print_order(batch)) {
    const event::Field& field = batch.fields()[at];
    if ((is_table_column(field.name) || field.name == also) && !known.contains(field.name) &&
        (field.named || field.column->null_count() < batch.rows()))
      names.push_back(field.name);
  }
}

event::EventBatch with_columns(const event::EventBatch& batch, std::span<const std::string> names) {
  std::vector<event::Field> fields;
  for (const std::string& name : names) fields.push_back({name, batch.column_or_nulls(name), true});
  event::EventBatch result(batch.rows());
  result.replace_fields(std::move(fields));
  result.set_ordered(true);
  return result;
}

}  // namespace lynxdb::lookups
