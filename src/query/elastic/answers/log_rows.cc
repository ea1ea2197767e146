#include "query/elastic/answers/log_rows.h"

#include "query/elastic/query/fields.h"
#include "query/spl2/expressions/level_scale.h"

namespace lynxdb::elastic {
namespace {

void move_aside(Document& document, std::string_view name) {
  const auto found = document.find(name);
  if (found == document.end()) return;
  document.emplace(std::string(kOriginalPrefix).append(name), found->second);
  document.erase(found);
}

bool has_trailing_zero(event::ValueView value) {
  if (value.type() != event::Type::kFloat || value.fraction_digits() == 0) return false;
  return event::text(value).ends_with('0');
}

}  // namespace

void adapt_to_log_row(Document& document) {
  const auto normalised = document.find(spl2::kLevelField);
  for (const std::string_view name : kPanelColumns)
    if (name != kShownLevelField) move_aside(document, name);
  const auto written = document.find(kShownLevelField);
  if (normalised == document.end() || written == document.end() ||
      event::text(written->second) == event::text(normalised->second))
    return;
  move_aside(document, kShownLevelField);
  document.emplace(kShownLevelField, normalised->second);
}

void add_spelled_fields(const event::EventBatch& batch, FieldNames& names) {
  for (const event::Field& field : batch.fields())
    for (std::size_t row = 0; row < batch.rows(); ++row)
      if (has_trailing_zero(field.column->view(row))) names.emplace(field.name);
}

}  // namespace lynxdb::elastic
