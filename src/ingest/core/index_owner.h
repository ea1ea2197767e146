// The limit on indexes, and whose share of it the new indexes of a request count against.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>

namespace lynxdb::ingest {

inline constexpr std::size_t kIndexesMax = 1000;

struct IndexOwner {
  std::string tenant{};
  // Empty unless the sender is restricted to certain indexes. Those count as its own.
  std::function<bool(std::string_view index)> is_bound_to{};
};

}  // namespace lynxdb::ingest
