#include "query/engine/logql/stored_line.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "data/event/label_fields.h"
#include "query/logql/stages/pipeline.h"
#include "query/logql/stored/label_sources.h"

namespace lynxdb::query {

std::vector<std::string> requests_for(std::span<const event::LineField> fields) {
  std::vector<std::string> requests;
  for (const event::LineField& field : fields)
    if (!field.name.empty())
      requests.push_back(std::string(event::kSpelledAs) + event::spelling_of(field.name));
  return requests;
}

bool is_requested(std::string_view field, std::span<const std::string> requests) {
  return std::ranges::any_of(requests, [field](const std::string& request) {
    return event::is_spelling_request(request) ? event::is_spelled_as(field, request)
                                               : field == request;
  });
}

std::optional<LabelOrigin> origin_of(const std::string& label, std::span<const logql::Stage> stages,
                                     std::span<const std::string> stream_labels) {
  if (!logql::has_only_stored_values(label)) return std::nullopt;
  std::vector<logql::Stage> makers;
  for (const logql::Stage& stage : stages) {
    if (logql::may_change_line(stage) ||
        std::holds_alternative<logql::LabelFormatStage>(stage.node))
      return std::nullopt;
    if (!logql::is_stage_of<logql::LineFilter, logql::LabelFilter>(stage)) makers.push_back(stage);
  }
  logql::Pipeline::Output output{logql::WantedLabels(std::in_place), false};
  output.labels->insert(label);
  const auto pipeline = logql::Pipeline::compile(makers, nullptr, output, 0);
  if (!pipeline) return std::nullopt;
  const std::span<const event::LineField> parsed = (*pipeline)->line_fields();
  if ((*pipeline)->reads_line() && parsed.empty()) return std::nullopt;
  LabelOrigin origin{logql::spelling_requests(label, stream_labels),
                     {parsed.begin(), parsed.end()}};
  for (std::string& request : requests_for(parsed))
    if (std::ranges::count(origin.requests, request) == 0)
      origin.requests.push_back(std::move(request));
  return origin;
}

StoredLine::StoredLine(std::span<const event::LineField> fields, const std::string& request,
                       const event::EventBatch& batch)
    : fields_(fields), places_(fields.size()), values_(fields.size()) {
  if (fields.empty()) return;
  if (const event::ColumnPtr* known = batch.find(request);
      known != nullptr && event::common_kind({known, 1}) == event::Kind::kString)
    notes_ = *known;
  for (std::size_t i = 0; notes_ != nullptr && i < fields.size(); ++i) {
    const std::vector<std::string> requests =
        fields[i].is_path ? std::vector{fields[i].name} : requests_for(fields.subspan(i, 1));
    for (const event::Field& stored : batch.fields())
      if (is_requested(stored.name, requests)) places_[i].columns.push_back(stored.column.get());
  }
}

std::span<const std::optional<std::string_view>> StoredLine::read(std::size_t row,
                                                                  event::Arena& arena) {
  const std::string_view notes = notes_->view(row).as_string();
  const bool has_other_notes = std::exchange(last_notes_, notes) != notes;
  for (std::size_t i = 0; i < fields_.size(); ++i) {
    const auto lacks = [&](std::string_view label) {
      return event::has_line_note(
          notes, event::line_note(fields_[i].syntax, event::LineNote::kAbsent, label));
    };
    Place& place = places_[i];
    if (has_other_notes) place.is_absent = lacks("") || lacks(event::spelling_of(fields_[i].name));
    values_[i].reset();
    if (place.is_absent) continue;
    if (fields_[i].name.empty()) values_[i].emplace();
    for (const event::Column* column : place.columns) {
      const event::ValueView value = column->view(row);
      if (value.is_null() || value.type() == event::Type::kList) continue;
      std::string text;
      if (value.type() != event::Type::kString) event::append_as_in_line(value, text);
      values_[i] = text.empty() ? value.as_string() : arena.copy(text);
    }
  }
  return values_;
}

}  // namespace lynxdb::query
