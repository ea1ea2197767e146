// What a `dedup` can keep of one batch, found beside the source: it then gets few rows, and so does
// a `sort` in front of it. The same for a `stats` of only `latest` and `earliest`.
#pragma once

#include <string>
#include <vector>

#include "platform/base/shortcuts.h"
#include "query/execution/operator.h"
#include "query/spl2/ast.h"

namespace lynxdb::query {

// Keeps at least the first `dedup.count` rows of each key, in their order. `order`: of that sort,
// else empty; it takes equal rows as they come, or the other way round.
TransformPtr make_first_of_keys(spl2::DedupCommand dedup, std::vector<spl2::SortKey> order,
                                bool reverses_ties, base::Shortcut shortcut);

// The first, or the last, row of a key in which a field has a value.
struct KeyEnd {
  std::string field;
  bool is_last = false;
};

// Keeps at least the first row of each key and the rows that `ends` name, in their order. `keys`
// are stored fields. Of the fields of `ends` it only asks which rows are null.
TransformPtr make_ends_of_keys(std::vector<std::string> keys, std::vector<KeyEnd> ends);

}  // namespace lynxdb::query
