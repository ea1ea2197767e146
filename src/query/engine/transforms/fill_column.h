// Filling nulls, for `fillnull` with and without fields.
#pragma once

#include "data/event/column.h"

namespace lynxdb::query {

// `column` with `value` in place of every null; the same column when there is none.
event::ColumnPtr fill_nulls(const event::ColumnPtr& column, const event::Value& value);

}  // namespace lynxdb::query
