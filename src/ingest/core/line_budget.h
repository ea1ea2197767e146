// Bounds the memory that a body of lines takes once it is parsed. Each event has a fixed cost, so
// very short lines take many times their size.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string_view>

#include "ingest/core/limits.h"
#include "ingest/core/refusal.h"

namespace lynxdb::ingest {

// Takes this many more bytes of the memory for requests, or returns false.
using ReserveMemory = std::function<bool(std::size_t bytes)>;

// Call before any of `body` is stored. Refuses with kTooLarge if it has too many lines, and with
// kBusy if `reserve`, which may be empty, has no room for them now.
std::optional<Refusal> reserve_for_lines(std::string_view body, const IngestLimits& limits,
                                         const ReserveMemory& reserve);
// The same for a response that may repeat all of `body`, escaped as JSON.
std::optional<Refusal> reserve_for_returning(std::string_view body, const IngestLimits& limits,
                                             const ReserveMemory& reserve);

}  // namespace lynxdb::ingest
