#include "query/engine/operators/format.h"

#include <fmt/format.h>

#include <string>
#include <utility>
#include <vector>

#include "data/event/time/civil.h"
#include "query/engine/rows/from_function.h"
#include "query/execution/budget_error.h"
#include "query/expression/nodes/field.h"

namespace lynxdb::query {
namespace {

// A column, and its name in the search text.
using FormattedColumn = std::pair<std::string, event::ColumnPtr>;

std::vector<FormattedColumn> formatted_columns(const event::EventBatch& batch,
                                               const spl2::FormatCommand& command) {
  std::vector<FormattedColumn> columns;
  const auto add = [&](const std::string& name, event::ColumnPtr column) {
    columns.emplace_back(name == "search" || name == "query" ? "" : name, std::move(column));
  };
  for (const auto& each : command.returned) add(each.name, resolve_field(batch, each.field));
  if (!columns.empty()) return columns;
  for (const std::size_t index : event::print_order(batch)) {
    const event::Field& field = batch.fields()[index];
    // Names below the space are the store's own.
    if (!field.name.empty() && field.name.front() != '_' &&
        static_cast<unsigned char>(field.name.front()) >= ' ')
      add(field.name, field.column);
  }
  return columns;
}

spl2::Literal subsearch_literal(event::ValueView value) {
  switch (value.type()) {
    case event::Type::kBool:
      return value.as_bool();
    case event::Type::kInt:
      return value.as_int();
    case event::Type::kFloat:
      return value.as_float();
    case event::Type::kTimestamp: {
      const std::int64_t seconds = value.as_int() / event::kNsPerSecond;
      const std::int64_t ns = value.as_int() % event::kNsPerSecond;
      if (ns == 0) return seconds;
      return static_cast<double>(seconds) + (static_cast<double>(ns) / event::kNsPerSecond);
    }
    default:
      return event::text(value);
  }
}

// Adds the size of the row to `bytes`.
spl2::SubsearchRow subsearch_row(const std::vector<FormattedColumn>& columns, std::size_t row,
                                 std::size_t& bytes) {
  spl2::SubsearchRow cells;
  for (const auto& [name, column] : columns) {
    const event::ValueView value = column->view(row);
    if (value.is_null()) continue;
    const bool is_list = value.type() == event::Type::kList;
    spl2::SubsearchCell cell{name, {}};
    for (std::size_t i = 0; i < (is_list ? value.list_size() : 1); ++i) {
      cell.values.push_back(subsearch_literal(is_list ? value.list_at(i) : value));
      const auto* text = std::get_if<std::string>(&cell.values.back());
      bytes += sizeof(spl2::Literal) + name.size() + (text != nullptr ? text->size() : 0);
    }
    cells.push_back(std::move(cell));
  }
  return cells;
}

Error subsearch_too_large(const std::string& limit) {
  return {ErrorCode::kInvalidArgument, "a subsearch or format can take at most " + limit,
          "reduce its rows with dedup or stats, or use join or lookup"};
}

}  // namespace

Result<spl2::SubsearchRows> read_subsearch_rows(Operator& input, const spl2::FormatCommand& command,
                                                Execution& execution) {
  spl2::SubsearchRows rows;
  base::MemoryReservation memory(execution.memory);
  std::size_t bytes = 0;
  std::uint64_t left = command.rows_max == 0 ? UINT64_MAX : command.rows_max;
  while (left > 0) {
    TRY(execution.cancellation.check());
    const std::optional<event::EventBatch> batch = TRY(input.next());
    if (!batch) break;
    const std::vector<FormattedColumn> columns = formatted_columns(*batch, command);
    for (std::size_t row = 0; row < batch->rows() && left > 0; ++row, --left) {
      spl2::SubsearchRow cells = subsearch_row(columns, row, bytes);
      if (!cells.empty()) rows.push_back(std::move(cells));
      if (rows.size() > spl2::kSubsearchRowsMax)
        return subsearch_too_large(fmt::format("{} rows", spl2::kSubsearchRowsMax));
      if (bytes > spl2::kSubsearchBytesMax)
        return subsearch_too_large(fmt::format("{} MB", spl2::kSubsearchBytesMax >> 20U));
    }
    if (!memory.resize(bytes)) return out_of_memory(execution.memory, "format");
  }
  return rows;
}

OperatorPtr make_format(OperatorPtr input, const spl2::FormatCommand& command,
                        Execution& execution) {
  return make_operator([unread = std::move(input), command, &execution]() mutable -> NextBatch {
    const OperatorPtr rest = std::move(unread);
    if (rest == nullptr) return std::nullopt;
    const spl2::SubsearchRows rows = TRY(read_subsearch_rows(*rest, command, execution));
    event::ColumnBuilder text;
    text.append(event::Value::string(spl2::formatted_text(rows, command)));
    event::EventBatch batch(1);
    batch.set("search", text.finish(), true);
    batch.set_ordered(true);
    return std::optional(std::move(batch));
  });
}

}  // namespace lynxdb::query
