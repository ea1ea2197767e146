// The body of /services/collector/event: objects one behind the other, or an array of them.
#pragma once

#include <optional>
#include <string_view>

#include "ingest/core/records.h"
#include "ingest/protocols/hec/answer.h"

namespace lynxdb::protocols::hec {

struct Events {
  // The JSON is broken (the events before that are to be stored), or no event is valid. An invalid
  // event among valid ones is only refused in the records.
  std::optional<Answer> fault{};
  // Whether the same bytes again can only be a repeat. See BatchTimes.
  bool is_unmistakable = false;
  bool has_objects = false;  // Some `event` is a shipper's document rather than a line.
};

// Any bytes. `defaults`: the time and labels of events that have none.
Events read_events(std::string_view body, const ingest::Record& defaults, ingest::Records& records);

}  // namespace lynxdb::protocols::hec
