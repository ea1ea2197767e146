#include "query/engine/logql/entry_reader.h"

#include <algorithm>
#include <string_view>
#include <utility>
#include <variant>

#include "data/event/attached_fields.h"
#include "data/event/line_envelope.h"
#include "query/engine/logql/row_classes.h"
#include "query/execution/interrupted.h"
#include "query/logql/syntax/parser.h"

namespace lynxdb::query {
namespace {

constexpr std::size_t kEntryArenaBytesMax = std::size_t{1} << 20U;

// Names that begin with \x01 are the scan's own, such as the position of a row.
bool differs_in_every_row(std::string_view field) {
  return field == event::kTime || field == event::kRaw || field == event::kId ||
         (field.starts_with('\x01') && field != event::kAttachedNames);
}

std::vector<std::string> fields_of_labels(const logql::EventLabels& labels,
                                          const logql::Pipeline& pipeline) {
  std::vector<std::string> fields = labels.fields();
  for (std::string& request : requests_for(pipeline.line_fields()))
    if (std::ranges::count(fields, request) == 0) fields.push_back(std::move(request));
  return fields;
}

}  // namespace

Result<EntryReader> EntryReader::make(const LogqlArguments& arguments, Options options) {
  std::vector<logql::Matcher> selector = TRY(logql::parse_selector(arguments.texts[0], true));
  const auto parts = std::make_shared<Parts>();
  parts->stages = TRY(logql::parse_stages(arguments.texts[1]));
  parts->options = std::move(options);
  parts->has_templates = std::ranges::any_of(
      parts->stages, logql::is_stage_of<logql::LineFormatStage, logql::LabelFormatStage>);
  EntryReader reader;
  reader.parts_ = parts;
  reader = TRY(reader.at(0));
  parts->stream_labels = arguments.value_or("labels", logql::default_stream_labels());
  TRY(find_unwrapped_fields(selector, *parts));
  parts->labels = logql::EventLabels::make({.selector = std::move(selector),
                                            .wanted = reader.pipeline_->labels_read(),
                                            .stream_labels = parts->stream_labels,
                                            .only_stream_labels = parts->options.only_stream_labels,
                                            .identifies = arguments.number("identify") != 0});
  parts->label_fields = fields_of_labels(*parts->labels, *reader.pipeline_);
  if (!reader.line_fields().empty())
    parts->known_lines_request =
        event::known_lines_request(event::doubts_about(reader.line_fields()));
  return reader;
}

Result<> EntryReader::find_unwrapped_fields(const std::vector<logql::Matcher>& selector,
                                            Parts& parts) {
  const auto drops_by_value = [](const logql::Stage& stage) {
    const auto* const list = std::get_if<logql::LabelListStage>(&stage.node);
    return list != nullptr && !list->matchers.empty();
  };
  const std::optional<logql::Unwrap>& unwrap = parts.options.unwrap;
  if (!unwrap || unwrap->conversion != logql::Unwrap::Conversion::kNumber ||
      std::ranges::any_of(parts.stages, drops_by_value))
    return {};
  std::vector<logql::Stage> stages = parts.stages;
  for (const logql::LabelFilter& filter : unwrap->filters) stages.push_back({.node = filter});
  const auto rest = TRY(logql::Pipeline::compile(stages, nullptr, parts.options.output, 0));
  auto origin = origin_of(unwrap->label, parts.stages, parts.stream_labels);
  if (!origin || !rest->labels_read()) return {};
  parts.unwrapped_fields = std::move(origin->requests);
  parts.other_fields = fields_of_labels(
      *logql::EventLabels::make({selector, rest->labels_read(), parts.stream_labels}), *rest);
  return {};
}

Result<EntryReader> EntryReader::at(std::int64_t now_ns) const {
  EntryReader reader = *this;
  if (pipeline_ != nullptr && !reads_clock()) return reader;
  const Options& options = parts_->options;
  reader.pipeline_ = TRY(logql::Pipeline::compile(
      parts_->stages, options.unwrap ? &*options.unwrap : nullptr, options.output, now_ns));
  return reader;
}

std::vector<std::string> EntryReader::fields_read() const {
  std::vector<std::string> reads = parts_->label_fields;
  if (pipeline_->reads_line()) reads.emplace_back(event::kRaw);
  if (parts_->has_templates) reads.emplace_back(event::kTime);
  return reads;
}

bool EntryReader::stages_read_only_labels() const {
  const auto ignores_line = logql::is_stage_of<logql::LabelFilter, logql::LabelListStage>;
  return !parts_->options.unwrap && !parts_->has_templates &&
         (!pipeline_->reads_line() || !line_fields().empty() ||
          std::ranges::all_of(parts_->stages, ignores_line));
}

BatchEntries::BatchEntries(const EntryReader& reader, const event::EventBatch& batch)
    : reader_(reader),
      batch_(batch),
      labels_(reader.parts_->labels->of(batch)),
      stored_line_(reader.line_fields(), reader.known_lines_request(), batch),
      reads_line_(reader.pipeline_->reads_line() && batch.find(event::kRaw) != nullptr &&
                  !stored_line_.knows_all()) {
  if (const event::ColumnPtr* times = batch.find(event::kTime)) {
    times_ = times->get();
    has_plain_times_ = times_->kind() == event::Kind::kTimestamp && !times_->has_nulls();
  }
  const auto is_source = [&](const event::Field& field) {
    return is_requested(field.name, reader.parts_->unwrapped_fields);
  };
  if (reads_line_ || std::ranges::count_if(batch.fields(), is_source) != 1) return;
  const event::Field& source = *std::ranges::find_if(batch.fields(), is_source);
  const event::Kind kind = source.column->kind();
  const auto is_plain = [](const event::Value& value) {
    return value.is_null() || plain_number(value);
  };
  if ((kind == event::Kind::kInt || kind == event::Kind::kFloat ||
       (kind == event::Kind::kMixed &&
        std::ranges::all_of(source.column->mixed_values(), is_plain))) &&
      !is_requested(source.name, reader.parts_->other_fields) &&
      std::ranges::count(batch.fields(), source.column, &event::Field::column) == 1)
    unwrapped_ = source.column.get();
}

bool BatchEntries::needs_lines() {
  if (reader_.line_fields().empty() || stored_line_.knows_all()) return false;
  for (std::size_t row = 0; row < batch_.rows(); ++row)
    if (!stored_line_.knows(row) && labels_->matches_selector(row)) return true;
  return false;
}

logql::Entry* BatchEntries::run(std::size_t row) {
  if (!labels_->matches_selector(row)) return nullptr;
  // One line can keep a template busy for many milliseconds.
  if (reader_.parts_->has_templates && interrupted_now()) return nullptr;
  if (arena_.memory_bytes() > kEntryArenaBytesMax) arena_ = event::Arena();
  labels_->read(row, entry_.labels);
  entry_.time_ns = time_of(row).value_or(0);
  const bool is_stored = stored_line_.knows(row);
  entry_.line_fields = is_stored ? stored_line_.read(row, arena_) : entry_.line_fields.first(0);
  entry_.line = reads_line_ && !is_stored ? labels_->line(row, arena_) : std::string_view();
  entry_.envelope = {};
  if (entry_.line.starts_with('{') && labels_->may_be_envelope(row))
    if (const auto inner = event::line_in_envelope(entry_.line, arena_))
      entry_.envelope = std::exchange(entry_.line, *inner);
  return reader_.pipeline_->run(entry_, arena_) ? &entry_ : nullptr;
}

std::vector<std::uint32_t> BatchEntries::classes() const {
  if (reads_line_ || reader_.parts_->has_templates) return {};
  // A request for labels also brings fields that it does not name.
  std::vector<const event::Column*> columns;
  for (const event::Field& field : batch_.fields())
    if (!differs_in_every_row(field.name) ||
        std::ranges::count(reader_.parts_->label_fields, field.name) > 0)
      columns.push_back(field.column.get());
  event::ColumnPtr is_missing;
  if (std::erase(columns, unwrapped_) > 0 && unwrapped_->has_nulls()) {
    is_missing = event::Column::bools(unwrapped_->null_flags());
    columns.push_back(is_missing.get());
  }
  return row_classes(columns, batch_.rows());
}

}  // namespace lynxdb::query
