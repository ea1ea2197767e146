// Two answers to one question, side by side.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "data/event/time/time_zone.h"
#include "query/engine/operators/operators.h"

namespace lynxdb::query {

// How far apart the two answers are. Whole days are those of the zone, with 23 to 25 hours.
struct TimeShift {
  std::int64_t ns = 0;
  event::TimeZone zone{};

  std::int64_t earlier(std::int64_t time_ns) const { return moved(time_ns, -ns); }
  std::int64_t later(std::int64_t time_ns) const { return moved(time_ns, ns); }

 private:
  std::int64_t moved(std::int64_t time_ns, std::int64_t by_ns) const;
};

struct Pairing {
  // Rows with the same values here belong together: the first with the first, and so on.
  std::vector<std::string> keys{};
  // Columns that are 0, not null, where there is no row.
  std::set<std::string> counts{};
  bool all_are_counts = false;
  TimeShift shift{};  // Added to earlier keys that are times.
  // Only `count` is compared, as `previous` and `change`; a pattern that is gone keeps its sample
  // and times.
  bool is_of_patterns = false;
  // Of a timechart: each side has chosen at most so many series by itself. 0 = all.
  std::uint64_t series_max = 0;
};

// Reads both to their ends, into memory. Null if `series_max` may have cost one side a series.
Result<OperatorPtr> compare_answers(const OpenPipeline& current, const OpenPipeline& previous,
                                    const Pairing& pairing, Execution& execution);

}  // namespace lynxdb::query
