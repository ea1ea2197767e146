// The body of /services/collector/event: objects one behind the other, or an array of them.
#pragma once

#include <optional>
#include <string_view>

#include "doors/hec/answer.h"
#include "ingest/records.h"

namespace lynxdb::doors::hec {

struct Events {
  // Why reading ended early. As with Splunk, the events before the one at fault are to be stored.
  std::optional<Answer> fault{};
  // Whether the same bytes again can only be a repeat. A program may well log the same thing twice
  // in a millisecond, but not twice across the same two instants.
  bool is_unmistakable = false;
};

// Any bytes. `defaults`: the time and labels of events that have none.
Events read_events(std::string_view body, const ingest::Record& defaults, ingest::Records& records);

}  // namespace lynxdb::doors::hec
