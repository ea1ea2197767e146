// How surprising it is that a message has begun or stopped. Unlike rate_change.h, this needs only a
// few events, and it allows for messages that come in clumps.
#pragma once

#include <optional>

#include "query/engine/leads/timeline.h"

namespace lynxdb::query::leads {

struct Edge {
  double time = 0;
  // -ln of its chance: about the number of separate occasions that were expected beyond the edge.
  double surprise = 0;
  bool source_goes_on = false;  // For an end: the service's other messages did not stop with it.
};

// Whether it is before `since` or, without that, in the first third, which is taken for healthy.
inline bool is_too_early(const Timeline& timeline, double time, double since) {
  return time < (since > 0 ? since : timeline.length / 3);
}

// Both are nullopt for an edge that is too early.
// The first event of an error message.
std::optional<Edge> beginning_of(const Timeline& timeline, const Timeline::Stream& stream,
                                 double since);
// The last event of a normal message, if more were clearly to be expected.
std::optional<Edge> end_of(const Timeline& timeline, const Timeline::Stream& stream, double since);

}  // namespace lynxdb::query::leads
