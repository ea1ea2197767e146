// A query's rows in the forms that receivers take.
#pragma once

#include <cstddef>
#include <cstdint>

#include "data/event/time/time_zone.h"
#include "services/notify/message.h"
#include "services/queries/query_result.h"

namespace lynxdb::schedules {

inline constexpr std::uint64_t kReportRowsMax = 10'000;
inline constexpr std::size_t kReportBytesMax = std::size_t{4} << 20U;  // Of each form.

// Fills `report` with as many of the first rows as fit, and says so if any are left out. `zone` is
// that of the times in its table. Errors: kOutOfBudget.
Result<> fill_report(queries::RowPage page, const query::RunningQuery& running,
                     const queries::QueryLimits& limits, const event::TimeZone& zone,
                     notify::Report& report);

}  // namespace lynxdb::schedules
