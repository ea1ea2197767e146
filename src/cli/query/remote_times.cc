#include "cli/query/remote_times.h"

#include <algorithm>
#include <optional>
#include <variant>

#include "cli/terminal/local_times.h"
#include "data/event/column.h"
#include "data/event/time/timestamp.h"

namespace lynxdb::cli {
namespace {

// Visits the commands in order.
struct TimestampTracker {
  std::set<std::string> columns{std::string(event::kTime)};

  bool is_time(const spl2::ExprPtr& expr) const {
    if (expr == nullptr) return false;
    if (expr->kind == spl2::ExprKind::kField) return columns.contains(expr->name);
    if (expr->name == "strftime" || expr->name == "tostring") return false;
    for (const std::string_view name : {"now", "time", "strptime", "time_bucket", "relative_time"})
      if (expr->name == name) return true;
    return std::ranges::any_of(expr->args, [this](const auto& arg) { return is_time(arg); });
  }
  void note(const std::string& name, bool holds_time) {
    if (holds_time)
      columns.insert(name);
    else if (name != event::kTime)
      columns.erase(name);
  }

  void operator()(const spl2::EvalCommand& eval) {
    for (const auto& assignment : eval.assignments)
      note(assignment.field, is_time(assignment.expr));
  }
  void operator()(const spl2::RenameCommand& rename) {
    for (const auto& pair : rename.pairs) note(pair.to, columns.contains(pair.from));
  }
  void operator()(const spl2::BinCommand& bin) {
    note(bin.output.empty() ? bin.field : bin.output, bin.time_span.has_value());
  }
  void operator()(const auto& command) {
    if constexpr (requires { command.aggregates.front().argument; })
      for (const spl2::Aggregate& aggregate : command.aggregates)
        note(aggregate.output,
             aggregate.function.ends_with("_time") || is_time(aggregate.argument));
    if constexpr (requires { command.by.front().expr; })
      for (const spl2::ByKey& key : command.by) note(key.output, is_time(key.expr));
  }
};

std::optional<std::int64_t> printed_timestamp(event::ValueView value) {
  if (value.type() != event::Type::kString) return std::nullopt;
  const std::optional<std::int64_t> ns = event::parse_timestamp(value.as_string(), {});
  if (ns && event::text(event::ValueView::timestamp(*ns)) == value.as_string()) return ns;
  return std::nullopt;
}

}  // namespace

std::set<std::string> timestamp_columns(const spl2::Pipeline& pipeline) {
  TimestampTracker tracker;
  for (const spl2::Command& command : pipeline.commands) std::visit(tracker, command.node);
  return tracker.columns;
}

event::EventBatch localise_columns(const event::EventBatch& batch,
                                   const std::set<std::string>& columns,
                                   const event::TimeZone& zone) {
  event::EventBatch local = batch;
  for (const event::Field& field : batch.fields()) {
    if (!columns.contains(field.name)) continue;
    event::ColumnBuilder values;
    for (std::size_t row = 0; row < batch.rows(); ++row) {
      const event::ValueView value = field.column->view(row);
      const std::optional<std::int64_t> ns = printed_timestamp(value);
      values.append(ns ? event::ValueView::string(local_time(*ns, zone)) : value);
    }
    local.set(field.name, values.finish(), field.named);
  }
  return local;
}

}  // namespace lynxdb::cli
