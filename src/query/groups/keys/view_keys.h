// Bounds the groups that one event makes in a materialised view. Lists in several keys multiply,
// and unlike a query, a view cannot give up on an event.
#pragma once

#include <cstddef>
#include <string_view>

namespace lynxdb::query {

// The name of the first key in a view's shard text, by which every node recognises it.
inline constexpr std::string_view kViewTimeKey = "_view_time_escaping";
// Every key of the group that takes whatever exceeds a view's limits.
inline constexpr std::string_view kOverflowKey = "(overflow)";
// For an event with lists in several keys.
inline constexpr std::size_t kViewCombinationsMax = 1000;
// For the keys and arguments of all of one event's combinations, even those of a single list.
inline constexpr std::size_t kViewEventBytesMax = std::size_t{32} << 20U;

}  // namespace lynxdb::query
