// With 256 partitions, a segment's parts are over 95% of its entry, and only live tails need them.
// From feature level 8 on, older segments therefore give them up for a shared OffsetSummary.
#pragma once

#include <cstddef>
#include <vector>

#include "consensus/metadata/state.h"
#include "platform/base/bytes.h"

namespace lynxdb::metadata {

inline constexpr std::size_t kSegmentsWithPartsMax = 1024;
// Beyond this the oldest is dropped. The next one covers its segments too, less tightly.
inline constexpr std::size_t kSummariesMax = 64;

// Once more than kSegmentsWithPartsMax segments have parts, leaves them to the newest half of that
// number. Runs after every command, so all nodes must agree on these constants.
void summarize_old_segments(State& state);

// Malformed bytes make `in` fail.
std::vector<OffsetSummary> read_summaries(base::ByteReader& in);

}  // namespace lynxdb::metadata
