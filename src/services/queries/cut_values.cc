#include "services/queries/cut_values.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "platform/base/utf8.h"

namespace lynxdb::queries {
namespace {

event::Value whole_characters(std::string_view text, std::size_t bytes) {
  while (bytes > 0 && base::is_continuation(text[bytes])) --bytes;
  return event::Value::string(std::string(text.substr(0, bytes)));
}

// Nullopt: it fits.
std::optional<event::Value> cut_value(const event::Column& column, std::size_t row,
                                      std::size_t room) {
  const event::ValueView value = column.view(row);
  if (value.type() == event::Type::kString && value.as_string().size() > room)
    return whole_characters(value.as_string(), room);
  if (value.type() != event::Type::kList) return std::nullopt;
  const event::Value list = column.value(row);
  std::vector<event::Value> kept;
  for (const event::Value& element : list.as_list()) {
    const std::string text = event::text(element);
    if (std::max<std::size_t>(text.size(), 1) > room) {
      if (room > 0 && element.type() == event::Type::kString)
        kept.push_back(whole_characters(text, room));
      return event::Value::list(std::move(kept));
    }
    room -= std::max<std::size_t>(text.size(), 1);
    kept.push_back(element);
  }
  return std::nullopt;
}

}  // namespace

event::EventBatch cut_values(event::EventBatch batch, std::size_t bytes_max) {
  if (bytes_max == 0) return batch;
  std::vector<event::Field> fields(batch.fields().begin(), batch.fields().end());
  std::vector<std::vector<event::Value>> names;  // Of each row, once there is one.
  for (event::Field& field : fields) {
    if (field.name == event::kId || field.name == event::kIndex || field.name == event::kSource)
      continue;
    std::size_t first = 0;
    while (first < batch.rows() && !cut_value(*field.column, first, bytes_max)) ++first;
    if (first == batch.rows()) continue;
    names.resize(batch.rows());
    event::ColumnBuilder values;
    for (std::size_t row = 0; row < batch.rows(); ++row) {
      const std::optional<event::Value> cut = cut_value(*field.column, row, bytes_max);
      values.append(cut ? event::ValueView(*cut) : field.column->view(row));
      if (cut) names[row].push_back(event::Value::string(field.name));
    }
    field.column = values.finish();
  }
  if (names.empty()) return batch;
  event::ColumnBuilder lists;
  for (std::vector<event::Value>& of_row : names) {
    const event::Value list = event::Value::list(std::move(of_row));
    lists.append(event::ValueView(list));
  }
  batch.replace_fields(std::move(fields));
  batch.set(kCutField, lists.finish());
  return batch;
}

}  // namespace lynxdb::queries
