// The commands of a log query:
//   logql_filter SELECTOR STAGES    keeps the events that pass
//   logql_entries SELECTOR STAGES   their final lines and labels; null for events that do not pass
//   logql_fields                    makes a field of each of those labels
#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <functional>
#include "data/event/parse/copied_names.h"
#include "query/engine/logql/arguments.h"
#include "query/engine/logql/entry_reader.h"
#include "query/engine/logql/row_filter.h"
#include "query/engine/logql/scan_conditions.h"
#include "query/engine/logql/translate.h"
#include "query/engine/rows/from_function.h"
#include "query/execution/expression_memory.h"
#include "query/execution/interrupted.h"

namespace lynxdb::query {
namespace {

std::vector<std::uint32_t> rows_passing_stages(const EntryReader& reader,
                                               const event::EventBatch& batch) {
  BatchEntries entries(reader, batch);
  const std::vector<std::uint32_t> classes = entries.classes();
  std::vector<std::optional<bool>> verdicts(classes.size());
  std::vector<std::uint32_t> kept;
  kept.reserve(batch.rows());
  for (std::uint32_t row = 0; row < batch.rows(); ++row) {
    std::optional<bool> own;
    std::optional<bool>& verdict = classes.empty() ? own : verdicts[classes[row]];
    if (!verdict) verdict = !interrupted() && entries.run(row) != nullptr;
    if (*verdict) kept.push_back(row);
  }
  return kept;
}

class LogqlFilterCommand final : public LogqlCommand {
 public:
  LogqlFilterCommand(LogqlArguments given, EntryReader reader)
      : LogqlCommand(std::move(given)), reader_(std::move(reader)) {}

  static Result<LogqlCommandPtr> make(LogqlArguments given) {
    const logql::Pipeline::Output nothing{logql::WantedLabels(std::in_place), false};
    EntryReader reader = TRY(EntryReader::make(given, {.output = nothing}));
    return LogqlCommandPtr(
        std::make_shared<LogqlFilterCommand>(std::move(given), std::move(reader)));
  }

  spl2::Traits traits() const override { return spl2::UsualTraits::kFilter; }
  spl2::FieldUse fields() const override {
    std::vector<std::string> reads = reader_.fields_read();
    return {reads, std::move(reads), spl2::FieldUse::Output::kAdds};
  }
  bool is_repeatable(bool /*has_stored_time*/) const override { return !reader_.reads_clock(); }
  bool is_costly() const override { return true; }
  void revise_filters(std::vector<ScanFilter>& filters) const override {
    if (arguments().texts[0] == "{}") take_line_filters_apart(reader_, filters);
    const std::vector<ScanFilter> implied = filters_implied_by_labels(reader_);
    filters.insert(filters.end() - 1, implied.begin(), implied.end());
  }
  Result<TransformPtr> build_transform(const CompileContext& context) const override {
    return logql_row_filter(std::bind_front(rows_passing_stages, TRY(reader_.at(context.now_ns))));
  }

 private:
  const EntryReader reader_;
};

void append_entries(const EntryReader& reader, bool identifies, const event::EventBatch& batch,
                    std::vector<event::Field>& fields) {
  BatchEntries entries(reader, batch);
  event::ColumnBuilder lines;
  event::ColumnBuilder labels;
  std::string encoded;
  for (std::size_t row = 0; row < batch.rows(); ++row) {
    logql::Entry* const entry = interrupted() ? nullptr : entries.run(row);
    if (entry == nullptr) {
      lines.append_null();
      labels.append_null();
      continue;
    }
    encoded.clear();
    logql::encode_labels(entry->labels, encoded);
    append_made(entry->line, lines);
    append_made(encoded, labels);
  }
  fields.push_back({std::string(event::kRaw), lines.finish(), true});
  fields.push_back({std::string(kLogqlLabels), labels.finish(), true});
  if (!identifies) return;
  std::vector<std::int64_t> identities(batch.rows());
  for (std::size_t row = 0; row < batch.rows(); ++row)
    if (entries.is_pushed(row)) identities[row] = static_cast<std::int64_t>(entries.identity(row));
  fields.push_back({std::string(kLogqlIdentity), event::Column::ints(std::move(identities)), true});
}

class LogqlEntriesCommand final : public LogqlCommand {
 public:
  LogqlEntriesCommand(LogqlArguments given, EntryReader reader)
      : LogqlCommand(std::move(given)), reader_(std::move(reader)) {
    if (arguments().number("stand_ins") != 0) std::erase(kept_, event::kId);
    if (arguments().number("built_ins") == 0) return;
    for (const auto name : {event::kSource, event::kSourcetype, event::kIndex, event::kHost})
      kept_.emplace_back(name);
  }

  static Result<LogqlCommandPtr> make(LogqlArguments given) {
    logql::Pipeline::Output output;
    if (given.number("stand_ins") != 0) output.labels.emplace().emplace("detected_level");
    EntryReader reader = TRY(EntryReader::make(given, {.output = output}));
    return LogqlCommandPtr(
        std::make_shared<LogqlEntriesCommand>(std::move(given), std::move(reader)));
  }

  spl2::Traits traits() const override { return spl2::UsualTraits::kSetsFields; }
  spl2::FieldUse fields() const override {
    std::vector<std::string> reads = reader_.fields_read();
    reads.insert(reads.end(), kept_.begin(), kept_.end());
    std::vector<std::string> writes = kept_;
    writes.emplace_back(event::kRaw);
    writes.emplace_back(kLogqlLabels);
    if (identifies()) writes.emplace_back(kLogqlIdentity);
    return {reads, std::move(reads), spl2::FieldUse::Output::kFixed, std::move(writes)};
  }
  bool takes_stand_ins() const override { return arguments().number("stand_ins") != 0; }
  // So that the scan can pick the rows of `sort _time | head N`.
  bool may_change(const FieldSet& read) const override {
    return read.all() ||
           std::ranges::any_of(read.names(), [](auto& name) { return name != event::kTime; });
  }
  bool is_repeatable(bool /*has_stored_time*/) const override { return !reader_.reads_clock(); }
  bool is_costly() const override { return true; }
  Result<TransformPtr> build_transform(const CompileContext& context) const override {
    const EntryReader reader = TRY(reader_.at(context.now_ns));
    return make_transform("LogQL",
                          [reader, kept = kept_, has_ids = identifies()](event::EventBatch batch) {
                            std::vector<event::Field> made;
                            for (const std::string& name : kept)
                              made.push_back({name, batch.column_or_nulls(name), true});
                            append_entries(reader, has_ids, batch, made);
                            batch.replace_fields(std::move(made));
                            batch.set_ordered(true);
                            return batch;
                          });
  }

 private:
  bool identifies() const { return arguments().number("identify") != 0; }

  const EntryReader reader_;
  std::vector<std::string> kept_{std::string(event::kTime), std::string(event::kId)};
};

using LabelColumns = std::map<std::string_view, event::ColumnBuilder>;

Result<LabelColumns> label_columns(const event::ColumnPtr& encoded) {
  LabelColumns columns;
  for (std::size_t row = 0; row < encoded->size() && !interrupted(); ++row) {
    const event::ValueView text = encoded->view(row);
    if (text.type() != event::Type::kString) continue;
    const std::optional<logql::Labels> labels = logql::decode_labels(text.as_string());
    if (!labels)
      return Error{ErrorCode::kInvalidArgument, "logql_fields cannot decode the labels of a row"};
    for (const logql::Label& label : *labels) {
      const auto [column, is_new] = columns.try_emplace(label.name);
      if (is_new && !take_expression_memory(encoded->size() * sizeof(std::string_view)))
        return LabelColumns();
      if (is_new) column->second.add_owner(encoded);
      column->second.append_nulls(row - column->second.size());
      column->second.append_borrowed_string(label.value);
    }
  }
  return columns;
}

event::ColumnPtr values_or_else(event::ColumnPtr values, const event::ColumnPtr* others) {
  if (others == nullptr || !values->has_nulls()) return values;
  event::ColumnBuilder both;
  for (std::size_t row = 0; row < values->size(); ++row)
    both.append((values->is_null(row) ? *others : values)->view(row));
  return both.finish();
}

Result<event::EventBatch> labels_as_fields(event::EventBatch batch) {
  const event::ColumnPtr* const found = batch.find(kLogqlLabels);
  if (found == nullptr) return batch;
  const event::ColumnPtr encoded = *found;
  batch.remove(kLogqlLabels);
  std::vector<event::Field> fields;
  for (const event::Field& field : batch.fields()) fields.push_back({field.name, field.column});
  batch.replace_fields(std::move(fields));
  batch.set_ordered(false);
  LabelColumns columns = TRY(label_columns(encoded));
  for (auto& [name, values] : columns) {
    values.append_nulls(batch.rows() - values.size());
    const bool is_taken = name != event::kHost && batch.find(name) != nullptr;
    const std::string field =
        std::string(name).append(is_taken ? event::kOverriddenMetadataSuffix : "");
    batch.set(field, values_or_else(values.finish(), batch.find(field)));
  }
  return batch;
}

class LogqlFieldsCommand final : public LogqlCommand {
 public:
  using LogqlCommand::LogqlCommand;

  spl2::Traits traits() const override { return spl2::UsualTraits::kSetsFields; }
  bool is_repeatable(bool /*has_stored_time*/) const override { return true; }
  Result<TransformPtr> build_transform(const CompileContext& /*context*/) const override {
    return make_transform("LogQL", labels_as_fields);
  }
};

bool parse_logql_log_command(spl2::Context& context, std::string_view word,
                             std::vector<spl2::Command>& commands) {
  if (word == "logql_filter")
    return parse_logql_command(context, word, 2, {"labels", "level"}, LogqlFilterCommand::make,
                               commands);
  if (word == "logql_fields")
    return parse_logql_command(context, word, 0, {}, make_plain_command<LogqlFieldsCommand>,
                               commands);
  return parse_logql_command(context, word, 2, {"labels", "level", "built_ins", "identify"},
                             LogqlEntriesCommand::make, commands);
}

}  // namespace

Result<> allow_stand_ins(spl2::Query& query) {
  spl2::Pipeline pipeline = *query.main;
  auto& last = std::get<spl2::DescriptorCommand>(pipeline.commands.back().node).descriptor;
  LogqlArguments given = dynamic_cast<const LogqlEntriesCommand&>(*last).arguments();
  given.options["stand_ins"] = std::int64_t{1};
  last = TRY(LogqlEntriesCommand::make(std::move(given)));
  query.main = std::make_shared<const spl2::Pipeline>(std::move(pipeline));
  return {};
}

extern constexpr CommandWords kLogqlLogWords = {
    {"logql_filter", parse_logql_log_command, false, "SELECTOR STAGES", R"("{}" "|= `k=v`")",
     "keeps the events that pass a LogQL query"},
    {"logql_entries", parse_logql_log_command, false, "SELECTOR STAGES", R"("{}" "| logfmt")",
     "returns the lines and labels of a LogQL query"},
    {"logql_fields", parse_logql_log_command, false, "", "", "turns LogQL labels into fields"},
};

}  // namespace lynxdb::query
