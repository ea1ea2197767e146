// The events of an oracle case in a store: two segments with small row groups, and unflushed
// events.
#pragma once

#include "query/engine/run/query_options.h"
#include "tests/oracle/event_generator.h"

namespace lynxdb::oracle {

// The result owns the store.
query::OpenSource store_events(const Events& events, Random& random,
                               std::size_t row_group_rows_min = 2);

// As a store returns them: newest first, and of equal times the one that arrived later.
Rows in_stored_order(Rows rows);

}  // namespace lynxdb::oracle
