// How a query uses the result cache (query/engine/cache/result_cache.h).
#pragma once

#include <cstdint>

namespace lynxdb::query {

// The values are sent to other nodes.
enum class CacheUse : std::uint8_t {
  kOff = 0,
  kWhenRepeated = 1,  // Filling costs time, so a query's first run only notes that it ran.
  kAtOnce = 2,        // For queries that are known to repeat, such as those of a dashboard.
};

}  // namespace lynxdb::query
