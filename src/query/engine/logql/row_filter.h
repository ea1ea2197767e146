// The transform of a LogQL command that only drops rows.
#pragma once

#include <utility>

#include "query/engine/rows/from_function.h"

namespace lynxdb::query {

// `passing(batch)` gives the numbers of the rows to keep, in order. Several threads call it at
// once.
inline TransformPtr logql_row_filter(auto passing) {
  return make_transform("LogQL", [passing](event::EventBatch batch) {
    const auto kept = passing(batch);
    return kept.size() == batch.rows() ? std::move(batch) : batch.take(kept);
  });
}

}  // namespace lynxdb::query
