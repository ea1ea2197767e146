#include <utility>

#include "query/engine/rows/from_function.h"
#include "query/engine/transforms/transforms.h"

namespace lynxdb::query {

TransformPtr make_where(ExpressionPtr condition) {
  return make_transform("where", [condition = std::move(condition)](event::EventBatch batch) {
    const std::vector<std::uint32_t> rows = matching_rows(*condition, batch);
    if (rows.size() == batch.rows()) return batch;
    return batch.take(rows);
  });
}

}  // namespace lynxdb::query
