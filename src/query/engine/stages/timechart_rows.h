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
  std::optional<spl2::TimeSpan> span;  // Null: fitting_span() of the events.
  bool span_given = false;             // By the user: it stays as it is.
  bool span_fitted = false;            // It was found from the events.
  event::TimeZone zone;
  std::uint64_t limit = 10;
  std::optional<std::vector<std::string>> series;  // As in CompileContext.
  bool use_other = true;
  bool use_null = true;
  std::string null_name = "NULL";
  std::string other_name = "OTHER";
  bool fill = true;
  bool long_format = false;
  std::uint64_t bins = 0;  // These four as in TimechartCommand.
  std::int64_t span_min_ns = 0;
  bool fills_range = false;
  bool keeps_partial = true;
  std::optional<std::int64_t> from_ns;  // The range that was searched.
  std::optional<std::int64_t> to_ns;
  bool hints_at_ends = false;
  // Of the query's text, for errors.
  base::TextSpan command_span{};
  base::TextSpan by_span{};
};

inline constexpr std::string_view kUntimedHint = "timechart leaves out rows without _time";

// Keys of the groups: the bucket, and the series if there are two.
OperatorPtr timechart_rows(std::unique_ptr<MergedGroups> groups, const TimechartOptions& options);

}  // namespace lynxdb::query
