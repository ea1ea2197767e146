// `run`: SPL2 commands that turn one event into one event.
#include <algorithm>
#include <chrono>
#include <cmath>
#include <optional>
#include <tuple>
#include <utility>

#include "data/event/attached_fields.h"
#include "data/event/batch_codec.h"
#include "data/event/parse/copied_names.h"
#include "data/event/parse/field_edits.h"
#include "data/event/stream_marks.h"
#include "ingest/pipelines/columns.h"
#include "ingest/pipelines/condition.h"
#include "ingest/pipelines/lookup_scope.h"
#include "ingest/pipelines/step.h"
#include "query/engine/run/command_compiler.h"
#include "query/execution/expression_memory.h"
#include "query/execution/spill.h"
#include "query/spl2/traits.h"

namespace lynxdb::pipelines {
namespace {

using event::ColumnPtr;
using event::EventBatch;

constexpr std::size_t kRunMemoryBytes = std::size_t{256} << 20U;
constexpr std::chrono::seconds kRunTimeMax{10};
constexpr std::size_t kRunColumnsMax = 16'384;

// Numbers are epoch seconds. Null where a value cannot be a time.
ColumnPtr as_event_times(const event::Column& column) {
  constexpr double kSecondsMax = 9e9;
  event::ColumnBuilder times;
  for (std::size_t row = 0; row < column.size(); ++row) {
    const event::ValueView value = column.view(row);
    const bool is_int = value.type() == event::Type::kInt;
    const double seconds = is_int ? static_cast<double>(value.as_int()) : value.as_float();
    if (value.type() == event::Type::kTimestamp)
      times.append(value);
    else if ((is_int || value.type() == event::Type::kFloat) && std::abs(seconds) < kSecondsMax)
      times.append_timestamp(std::llround(seconds * 1e6) * 1000);
    else
      times.append_null();
  }
  return times.finish();
}

ColumnPtr as_texts(const ColumnPtr& column) {
  if (column->kind() == event::Kind::kString || column->kind() == event::Kind::kDictionary)
    return event::flatten(column);
  event::ColumnBuilder texts;
  for (std::size_t row = 0; row < column->size(); ++row)
    if (column->is_null(row))
      texts.append_null();
    else
      texts.append_string(event::text(column->view(row)));
  return texts.finish();
}

// The store needs a time and a text for each event, and only `route` may choose its index.
void adopt_field(const event::Field& field, std::span<const std::uint32_t> rows,
                 EventBatch& batch) {
  const std::string_view name = field.name;
  if (name.empty() || name == event::kId || name == event::kIndex || name == event::kAttachedNames)
    return;
  if (name == event::kTime)
    return set_present_rows(batch, name, rows, as_event_times(*field.column));
  if (name == event::kRaw) return set_present_rows(batch, name, rows, as_texts(field.column));
  set_rows(batch, name, rows, is_built_in(name) ? as_texts(field.column) : field.column);
}

// The rows in which the field `name` holds an overridden value of the field `original`.
struct Copy {
  std::string name, original;
  std::size_t original_at;  // In `name`.
  RowMask rows;
};

// Applications have names such as `line.number` and `text_extracted` too, so their origin counts.
std::vector<Copy> copies_in(const EventBatch& batch, const Work& work) {
  std::vector<Copy> copies;
  const event::Column* const names = batch.column(event::kAttachedNames);
  if (names == nullptr) return copies;
  std::optional<event::AttachedFields> attached;
  const std::string of_loki{event::kMarkBegin, static_cast<char>(event::Mark::kClasses)};
  for (const event::Field& field : batch.fields())
    for (const std::string_view original : event::names_before_override(field.name)) {
      if (!attached) attached.emplace(*names);
      const std::string_view prefix(field.name.data(), original.data());
      RowMask rows(batch.rows(), true);
      rows.filter([&](std::size_t row) {
        if (field.column->is_null(row)) return false;
        if (work.renamed_copies.contains(field.name)) return true;
        const bool is_attached = attached->is_attached(field.name, row);
        if (std::ranges::contains(event::kOverriddenPrefixes, prefix)) return is_attached;
        if (!attached->is_attached(original, row)) return false;
        if (prefix == event::kLinePrefix) return !is_attached;
        return is_attached && names->view(row).as_string().contains(of_loki);
      });
      if (rows.any()) copies.push_back({field.name, std::string(original), prefix.size(), rows});
    }
  return copies;
}

// Whether the store can take the batch in the parts that were cut for it as it was received.
bool fits_its_parts(const EventBatch& batch, std::size_t added_bytes, const Work& work) {
  constexpr std::size_t kSurelyFitsBytes = std::size_t{4} << 20U;
  constexpr std::size_t kOnePartBytes = std::size_t{48} << 20U;
  if (batch.field_count() > std::max(kRunColumnsMax, work.received_fields)) return false;
  if (added_bytes < kSurelyFitsBytes) return true;
  const std::size_t bytes_max = std::max(kOnePartBytes, work.received_bytes / 2 * 3);
  if (batch.memory_bytes() <= bytes_max) return true;
  std::string encoded;
  event::encode(batch, encoded);
  return encoded.size() <= bytes_max;
}

std::string run_failure_text(const Error& error) {
  if (error.code == ErrorCode::kOutOfBudget) return "it needs too much memory";
  return error.code == ErrorCode::kTimeout ? "it took too long" : "a command failed";
}

class RunStep final : public Step {
 public:
  RunStep(std::vector<query::TransformPtr> transforms, const Environment& environment)
      : lookups_(environment.lookups),
        transforms_(std::move(transforms)),
        now_ns_(environment.now_ns) {}

  StepOutcome apply(Work& work, const RowMask& selected) const override {
    // Including a few dropped rows is cheaper than copying every column without them.
    const std::size_t count = selected.count();
    const bool takes_all = count == work.live.count() && 2 * count > work.batch.rows();
    const std::vector<std::uint32_t> rows =
        (takes_all ? RowMask(work.batch.rows(), true) : selected).selected();
    EventBatch input = takes_all ? work.batch : work.batch.take(rows);
    const Result<EventBatch> output = run_with_copies(input, work);
    if (!output) return {.failed = selected, .why = run_failure_text(output.error())};
    EventBatch batch = work.batch;
    std::size_t added_bytes = 0;
    for (const event::Field& field : output->fields()) {
      const ColumnPtr* const before = input.find(field.name);
      if (before != nullptr && *before == field.column) continue;
      added_bytes += field.column->memory_bytes();
      adopt_field(field, rows, batch);
    }
    for (const event::Field& field : input.fields())
      if (!is_built_in(field.name) && output->find(field.name) == nullptr)
        set_rows(batch, field.name, rows, event::Column::nulls(rows.size()));
    if (!fits_its_parts(batch, added_bytes, work))
      return {.failed = selected, .why = "its result is too large to store"};
    work.batch = std::move(batch);
    return {.changed = count};
  }

 private:
  // Removes, changes and renames the copies of overridden values as the commands do their fields.
  Result<EventBatch> run_with_copies(EventBatch& input, Work& work) const {
    std::vector<Copy> copies = copies_in(input, work);
    // A field that was overridden with null gets a column, so that its removal shows.
    for (const Copy& copy : copies)
      if (input.find(copy.original) == nullptr && !event::alias_target(copy.original))
        input.set(copy.original, event::Column::nulls(input.rows()));
    const EventBatch output = TRY(run(input));
    EventBatch result = output;
    std::vector<std::tuple<std::string, std::vector<std::uint32_t>, ColumnPtr>> moved;
    for (Copy& copy : copies) {
      const ColumnPtr* const before = input.find(copy.original);
      const event::Column* const after = output.column(copy.original);
      // Commands that remove, list or change the copy itself have the last word.
      if (before == nullptr || (after == nullptr && output.ordered())) continue;
      const bool is_same = after == before->get();
      if (is_same && !output.fields()[*output.index_of(copy.original)].named) continue;
      const ColumnPtr& all = *input.find(copy.name);
      copy.rows.filter(
          [&](std::size_t i) { return have_same_text(all->view(i), output.cell(copy.name, i)); });
      const std::vector<std::uint32_t> rows = copy.rows.selected();
      const ColumnPtr values = event::take(all, rows);
      EventBatch again;  // What the commands make of the copy's values in place of the field's.
      if (after != nullptr && !rows.empty()) {
        again = input.take(rows);
        again.set(copy.original, values);
        again = TRY(run(std::move(again)));
      }
      event::ColumnBuilder changed;
      for (std::size_t i = 0; i < rows.size(); ++i) {
        const event::ValueView made = again.cell(copy.original, i);
        const bool repeats_field = have_same_text(made, output.cell(copy.original, rows[i]));
        changed.append(repeats_field ? event::ValueView() : made);
      }
      set_rows(result, copy.name, rows, changed.finish());
      const auto renamed = std::ranges::find(output.fields(), *before, &event::Field::column);
      if (is_same || renamed == output.fields().end()) continue;
      std::string& name = copy.name.replace(copy.original_at, copy.original.size(), renamed->name);
      if (!std::ranges::contains(event::names_before_override(name), renamed->name))
        name = renamed->name + std::string(event::kOverriddenMetadataSuffix);
      work.renamed_copies.insert(name);
      moved.emplace_back(name, rows, values);  // Written last, because two fields may swap names.
    }
    for (const auto& [name, rows, values] : moved) set_rows(result, name, rows, values);
    return result;
  }

  Result<EventBatch> run(EventBatch batch) const {
    const std::size_t rows = batch.rows();
    query::SpillSpace no_disk("", 0);
    query::Execution execution(kRunMemoryBytes, no_disk);
    execution.now_ns = now_ns_;
    execution.cancellation.set_deadline(std::chrono::steady_clock::now() + kRunTimeMax);
    query::ExpressionMemory memory(execution);
    for (const query::TransformPtr& transform : transforms_) {
      batch = TRY(transform->apply(std::move(batch)));
      TRY(memory.check(transform->command()));
      if (batch.rows() != rows) return Error{ErrorCode::kInvalidArgument, "the row count changed"};
    }
    return batch;
  }

  const std::shared_ptr<LookupScope> lookups_;
  const std::vector<query::TransformPtr> transforms_;
  const std::int64_t now_ns_;
};

Result<> check_row_wise(const spl2::Command& command) {
  const spl2::Traits traits = spl2::traits_of(command);
  if (traits.filters())
    return Error{ErrorCode::kInvalidArgument, "'" + command.name + "' removes events",
                 "use a `drop` step"};
  if (!query::is_transform(command) || !traits.keeps_row_count() || traits.writes())
    return Error{ErrorCode::kInvalidArgument,
                 "'" + command.name + "' does not turn each event into exactly one event",
                 "use commands such as eval, rex, rename, fields, unpack_json and lookup"};
  const auto* const eval = std::get_if<spl2::EvalCommand>(&command.node);
  if (eval == nullptr) return {};
  for (const auto& assignment : eval->assignments)
    if (assignment.field == event::kIndex || assignment.field == event::kId)
      return Error{ErrorCode::kInvalidArgument, "a pipeline cannot assign " + assignment.field,
                   assignment.field == event::kIndex ? "use a `route` step" : "use another name"};
  return {};
}

}  // namespace

Result<StepPtr> make_run_step(const std::string& commands, const Environment& environment) {
  query::CompileContext context;
  context.now_ns = environment.now_ns;
  std::vector<query::TransformPtr> transforms;
  const spl2::Query parsed = TRY(parse_commands(commands, environment.zone_name));
  for (const spl2::Command& command : parsed.main->commands) {
    TRY(check_row_wise(command));
    const bool needs_table = spl2::looks_up_rows(command);
    if (needs_table && environment.only_checks) continue;
    if (needs_table && environment.lookups != nullptr) {
      environment.lookups->is_used = true;
      context.lookups = &environment.lookups->session;
    }
    transforms.push_back(TRY(query::compile_transform(command, context)));
  }
  return StepPtr(std::make_unique<RunStep>(std::move(transforms), environment));
}

}  // namespace lynxdb::pipelines
