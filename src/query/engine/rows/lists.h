#pragma once

#include "data/event/column.h"

namespace lynxdb::query {

inline bool may_have_lists(const event::ColumnPtr& column) {
  return column->kind() == event::Kind::kList || column->kind() == event::Kind::kMixed;
}

}  // namespace lynxdb::query
