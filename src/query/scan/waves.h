// A scan that goes newest first may be over after a few rows. Where it takes a request to open a
// segment, it is planned in waves: stretches of time with more and more segments, each opened when
// the one before has been read.
#pragma once

#include <cstdint>
#include <functional>
#include <limits>
#include <vector>

#include "consensus/metadata/state.h"
#include "platform/base/result.h"
#include "query/execution/operator.h"
#include "query/scan/unit.h"

namespace lynxdb::scan {

inline constexpr TimeRange kAllTime{std::numeric_limits<std::int64_t>::min(),
                                    std::numeric_limits<std::int64_t>::max()};

// Newest first; together they are kAllTime. A single one where `segments` are few.
std::vector<TimeRange> cut_into_waves(const std::vector<metadata::SegmentPtr>& segments);

// The batches of slice N are numbered from N times this. Most slices have one.
inline constexpr std::uint64_t kSequencesPerSlice = std::uint64_t{1} << 24U;

struct Wave {
  query::SourcePtr source;
  // Before the first batch is asked for; counts the slices. Ends soon after source->stop().
  std::function<Result<std::uint64_t>()> plan;
};

// The batches of all waves, numbered through. The first wave is planned here. Errors: its plan's.
Result<query::SourcePtr> open_in_waves(std::vector<TimeRange> times,
                                       std::function<Wave(const TimeRange&)> make);

}  // namespace lynxdb::scan
