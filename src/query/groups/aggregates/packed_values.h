// A smaller encoding of an exact percentile state, for storing: sorted decimals as runs of equal
// values. A bucket of latencies shrinks from 8 bytes an event to about 2 for each distinct value.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "query/groups/aggregates/aggregate.h"

namespace lynxdb::query {

// Stands where the state otherwise has the number of its values plus one.
inline constexpr std::uint64_t kPackedValuesTag = kGroupValuesMax + 2;

// Leaves a sketch as it is, and values with more than six decimals.
void pack_percentile_state(std::string& state);
// Reads what follows the tag, from any bytes. Errors: kCorruption.
Result<std::vector<double>> unpack_values(std::string_view& bytes);

}  // namespace lynxdb::query
