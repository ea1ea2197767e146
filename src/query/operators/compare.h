// Two answers to one question, side by side.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "query/operators/operators.h"

namespace lynxdb::query {

struct Pairing {
  // Rows with the same values here belong together: the first with the first, and so on.
  std::vector<std::string> keys{};
  // Columns that are 0, not null, where there is no row.
  std::set<std::string> counts{};
  bool all_are_counts = false;
  std::int64_t shift_ns = 0;  // Added to earlier keys that are times.
  // Only `count` is compared, as `previous` and `change`; a pattern that is gone keeps its sample
  // and times.
  bool is_of_patterns = false;
};

// Reads both to their ends, into memory.
Result<OperatorPtr> compare_answers(const OpenPipeline& current, const OpenPipeline& previous,
                                    const Pairing& pairing, Execution& execution);

}  // namespace lynxdb::query
