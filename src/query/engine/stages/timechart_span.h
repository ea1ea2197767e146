// How long the buckets of a timechart are where nobody says so.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <span>

#include "data/event/time/civil.h"
#include "data/event/time/time_zone.h"
#include "query/spl2/ast.h"

namespace lynxdb::query {

// Those that timechart chooses from, ascending.
std::span<const spl2::TimeSpan> timechart_spans();

// In a query of events from `from_ns` to `to_ns`. Null when the events decide: see fitting_span().
std::optional<spl2::TimeSpan> timechart_span(const spl2::TimechartCommand& command,
                                             const std::optional<std::int64_t>& from_ns,
                                             std::int64_t to_ns);

// An event that is further than this from all others has a wrong time: it does not make the buckets
// larger, and there are no empty ones before it.
inline constexpr std::int64_t kAstrayNs = 366 * event::kNsPerDay;

// The smallest one that gives at most 100 buckets from the first event to the last, without
// what is astray. `starts`: of buckets with events, in spans from time_key(). `bins` and
// `span_min_ns` as in TimechartCommand.
spl2::TimeSpan fitting_span(const std::set<std::int64_t>& starts, const event::TimeZone& zone,
                            std::uint64_t bins = 0, std::int64_t span_min_ns = 0);

}  // namespace lynxdb::query
