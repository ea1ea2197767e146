// `sort` in all its forms: "f", {"f": "desc"}, {"f": {"order": "desc"}, "g": ...}, or a list.
#pragma once

#include <vector>

#include "query/elastic/json.h"
#include "query/elastic/query/fields.h"

namespace lynxdb::elastic {

struct SortKey {
  Field field;
  bool is_descending = false;
  bool has_missing_first = false;
};

// Errors: kInvalidArgument.
Result<std::vector<SortKey>> read_sort_keys(const Json& sort);

}  // namespace lynxdb::elastic
