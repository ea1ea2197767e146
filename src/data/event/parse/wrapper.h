// What stands around an event in its line: the header that a container runtime, `kubectl`, Docker
// Compose or a syslog daemon put before it (docs/guide/ingest.md, "Wrapped events").
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "data/event/column.h"
#include "data/event/time/timestamp.h"

namespace lynxdb::event {

// Views with a null data() are absent.
struct Wrapper {
  std::optional<std::int64_t> time_ns;
  std::string_view host;
  std::string_view stream;  // stdout or stderr
  std::string_view pod;
  std::string_view container;
  std::string_view event;  // What is wrapped; it may have a wrapper of its own.
};

// The outermost wrapper of `text`, which is not empty. Nullopt for most lines, after a look at
// their first word. Pieces of a long line are joined in `arena`.
std::optional<Wrapper> unwrap(std::string_view text, const TimestampDefaults& defaults,
                              Arena& arena);

// The same for the name of a container alone: `api-1  | text`, `[pod/api-7d9/api] text`.
std::optional<Wrapper> unwrap_name(std::string_view text);

// The time with nine digits behind the point that `--timestamps` of kubectl and Docker puts before
// each line. Empty when `line` begins otherwise.
std::string_view leading_stamp(std::string_view line);

}  // namespace lynxdb::event
