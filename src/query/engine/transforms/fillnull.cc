#include <array>

#include "query/engine/rows/from_function.h"
#include "query/engine/transforms/fill_column.h"
#include "query/engine/transforms/transforms.h"
#include "query/expression/compile.h"
#include "query/expression/nodes/columns.h"
#include "query/expression/nodes/field.h"

namespace lynxdb::query {

event::ColumnPtr fill_nulls(const event::ColumnPtr& column, const event::Value& value) {
  const std::size_t nulls = column->null_count();
  if (nulls == 0) return column;
  if (nulls == column->size()) return event::Column::constant(value, column->size());
  const std::array sources{column, event::Column::constant(value, column->size())};
  const event::Kind kind = column->kind();
  // After a selective filter the dictionary may be larger than the rows that use it.
  const bool has_unused_entries =
      kind == event::Kind::kDictionary && column->dictionary()->size() > column->size();
  if (kind == sources[1]->kind() && kind != event::Kind::kList && !has_unused_entries)
    return choose(sources, column->null_flags());
  event::ColumnBuilder filled;
  for (std::size_t row = 0; row < column->size(); ++row)
    filled.append(column->is_null(row) ? event::ValueView(value) : column->view(row));
  return filled.finish();
}

TransformPtr make_fillnull(const spl2::FillnullCommand& command) {
  return make_transform(
      [value = literal_value(command.value), fields = command.fields](event::EventBatch batch) {
        for (const std::string& field : fields)
          batch.set(field, fill_nulls(resolve_field(batch, field), value), true);
        return batch;
      });
}

}  // namespace lynxdb::query
