// The wide rows of timechart: one per bucket, one column per series (and aggregate).
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/time/time_zone.h"
#include "query/groups/aggregation_partitions.h"

namespace lynxdb::query {

struct TimechartOptions {
  spl2::TimechartCommand command;      // A span that it names stays as it is.
  std::optional<spl2::TimeSpan> span;  // Null: fitting_span() of the events.
  bool span_fitted = false;            // It was found from the events.
  event::TimeZone zone;
  std::optional<std::vector<std::string>> series;  // As in CompileContext.
  std::optional<std::int64_t> from_ns;             // The range that was searched.
  std::optional<std::int64_t> to_ns;
  bool hints_at_ends = false;
  // Of the query's text, for errors.
  base::TextSpan command_span{};
};

inline constexpr std::string_view kUntimedHint = "timechart leaves out rows without _time";

// Keys of the groups: the bucket, and the series if there are two.
OperatorPtr timechart_rows(std::unique_ptr<MergedGroups> groups, const TimechartOptions& options);

}  // namespace lynxdb::query
