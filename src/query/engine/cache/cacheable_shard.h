// Rewrites the shard part of a query so that its result depends on nothing but the events.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "query/execution/scan_request.h"
#include "query/spl2/ast.h"

namespace lynxdb::query {

struct CacheableShard {
  // The shard text without time bounds, so that a moving range still hits, and with the span of a
  // timechart resolved. It includes the caller's source restrictions.
  std::string text;
  // For events with from <= _time < to, `text` gives the same groups as the original.
  std::int64_t from_ns = 0;
  std::int64_t to_ns = 0;
  std::vector<spl2::Command> commands{};  // Those of `text`.
};

// Nullopt if the scan has no shard text, or its result may depend on the clock or on other state.
std::optional<CacheableShard> cacheable_shard(const ScanRequest& scan, std::int64_t now_ns);

// Whether the command reads neither the clock nor other state. Unlike the cache, it assumes that no
// event has a text such as "-1h" where a time is expected.
bool depends_only_on_events(const spl2::Command& command);

}  // namespace lynxdb::query
