// What a `dedup` can keep of one batch, found beside the source: it then gets few rows, and so does
// a `sort` in front of it.
#pragma once

#include <vector>

#include "platform/base/shortcuts.h"
#include "query/execution/operator.h"
#include "query/spl2/ast.h"

namespace lynxdb::query {

// Keeps at least the first `dedup.count` rows of each key, in their order. `order`: of that sort,
// else empty; it takes equal rows as they come, or the other way round.
TransformPtr make_first_of_keys(spl2::DedupCommand dedup, std::vector<spl2::SortKey> order,
                                bool reverses_ties, base::Shortcut shortcut);

}  // namespace lynxdb::query
