// A view's rows as they are stored: one for each group, newest bucket first. Their columns are
// `_time`, the keys, the states (query::state_field), the number of events and each measure's
// value.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/event_batch.h"
#include "query/groups/keys/view_keys.h"
#include "query/views/layout.h"

namespace lynxdb::views {

using Rows = event::EventBatch;

inline constexpr std::string_view kEventsField = "_events#";
using query::kOverflowKey;

std::string key_field(std::size_t key);
std::string value_field(const Layout& layout, std::size_t measure);
// The stored column behind one of Layout::columns.
std::string stored_field(const Layout& layout, const std::string& column);

// The same as queries see it, which for a key is without escapes (overflow_escape.h).
event::ColumnPtr shown_column(const Rows& rows, std::string_view field);
std::span<const std::int64_t> bucket_times(const Rows& rows);
std::map<std::int64_t, std::uint64_t> events_by_bucket(const Rows& rows);
std::uint64_t total_events(const Rows& rows);
Rows overflow_rows(const Rows& rows);

Rows rows_in(const Rows& rows, TimeRange range);
// `keeps` is asked once for each bucket.
Rows filter_buckets(const Rows& rows, const std::function<bool(std::int64_t)>& keeps);
// Concatenates and sorts them, without merging any groups.
Rows interleave(std::vector<Rows> batches);

}  // namespace lynxdb::views
