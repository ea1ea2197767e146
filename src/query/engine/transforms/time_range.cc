#include "query/engine/rows/from_function.h"
#include "query/engine/transforms/row_mask.h"
#include "query/engine/transforms/transforms.h"

namespace lynxdb::query {

TransformPtr make_time_range(std::int64_t from_ns, std::int64_t to_ns) {
  return make_transform([from_ns, to_ns](event::EventBatch batch) {
    const event::ColumnPtr* time = batch.find(event::kTime);
    if (time == nullptr) return batch.take({});
    RowMask mask(batch.rows(), true);
    const event::Column& column = **time;
    mask.filter([&](std::size_t row) {
      const event::ValueView value = column.view(row);
      return value.type() == event::Type::kTimestamp && value.as_int() >= from_ns &&
             value.as_int() < to_ns;
    });
    if (mask.count() == batch.rows()) return batch;
    return batch.take(mask.selected());
  });
}

}  // namespace lynxdb::query
