// template() of a whole column.
#pragma once

#include "data/event/column.h"

namespace lynxdb::query {

// A dictionary. Null unless `texts` is a kString column.
event::ColumnPtr templates_of(const event::Column& texts);

}  // namespace lynxdb::query
