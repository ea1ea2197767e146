// What a command behind a group-by lets it leave out.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace lynxdb::query {

// Only the first `count` rows of a stable sort by `order` will be used: rows that stand behind that
// many others may be left out.
struct FirstRows {
  struct By {
    std::string column;  // Empty: something that the group-by cannot know.
    bool descending = false;
  };
  std::vector<By> order;
  std::uint64_t count = 0;
};

}  // namespace lynxdb::query
