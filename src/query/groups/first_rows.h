// What the commands behind a group-by let it leave out.
#pragma once

#include <cstdint>
#include <limits>
#include <string>
#include <vector>

#include "query/execution/operator.h"

namespace lynxdb::query {

// Of the rows that `steps` leave, only the first `count` of a stable sort by `order` will be used.
// All others may be left out.
struct FirstRows {
  struct By {
    std::string column;  // Empty: something that the group-by cannot know.
    bool descending = false;
  };
  // A command that works row by row and adds none.
  struct Step {
    TransformPtr transform;
    bool is_filter = false;
  };
  static constexpr std::uint64_t kAll = std::numeric_limits<std::uint64_t>::max();

  std::vector<By> order;
  std::uint64_t count = 0;
  std::vector<Step> steps{};
  // With steps: those of the group-by's columns that they or `order` may read.
  std::vector<std::string> step_columns{};
};

}  // namespace lynxdb::query
