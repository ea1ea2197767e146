#include "data/event/parse/export_corrections.h"

#include <algorithm>

#include "data/event/attached_fields.h"
#include "data/event/parse/export_names.h"
#include "data/event/parse/message_level.h"

namespace lynxdb::event {

bool has_level_in_other_message(const EventBatch& batch, const TimestampDefaults& defaults) {
  for (const std::string_view name : kOtherMessages) {
    const ColumnPtr* const column = batch.find(name);
    if (column == nullptr) continue;
    Arena arena;
    for (std::size_t row = 0; row < batch.rows(); ++row) {
      const ValueView value = (*column)->view(row);
      if (value.type() == Type::kString &&
          !level_of_message({.raw = value.as_string()}, defaults, arena).empty())
        return true;
    }
  }
  return false;
}

void add_differences(const EventBatch& frozen, std::size_t first_row, const EventBatch& read,
                     FieldCorrections& corrections) {
  const std::size_t rows = std::min(read.rows(), frozen.rows() - first_row);
  for (const Field& field : read.fields()) {
    const std::string_view name = field.name;
    if (name == kRaw || name == kIndex || name == kSource || name == kAttachedNames) continue;
    const ColumnPtr* const column = frozen.find(name);
    for (std::size_t row = 0; row < rows; ++row) {
      const ValueView value = field.column->view(row);
      if (value.is_null()) continue;
      if (column == nullptr || !have_same_text(value, (*column)->view(first_row + row)))
        corrections.set(first_row + row, name, value);
    }
  }
}

}  // namespace lynxdb::event
