// The difference between two states of one cluster, as far as a rebuild needs it: segments,
// offsets, keys, saved searches and records, but no nodes or replicas. Feature level 8 and later.
// See docs/formats/bucket.md.
#pragma once

#include <string>
#include <string_view>

#include "consensus/metadata/state.h"
#include "platform/base/result.h"

namespace lynxdb::metadata {

// Whether a rebuild from either would give the same cluster. Ignores when keys were last used.
bool rebuilds_alike(const State& before, const State& after);

std::string encode_delta(const State& before, const State& after);

// Does not visit the unchanged segments, so call find_fault() after the last delta.
// Errors: kCorruption, kTooNew.
Result<State> apply_delta(const State& before, std::string_view bytes);

}  // namespace lynxdb::metadata
