// Brings metadata that a release before the floor stored up to the floor (base/feature_level.h).
//
// The migration is one RaiseFeatureLevel and rewrites nothing else, so a crash leaves either the
// old state or the new one. Pure functions: a running store or cluster proposes the command itself.
#pragma once

#include <cstdint>

#include "consensus/metadata/state.h"
#include "platform/base/result.h"

namespace lynxdb::metadata {

// It has never been given a level, and has flushed nothing. Its logs may still hold events.
bool may_be_new(const State& state);

// For a state that goes on outside of its log, after a restore, a rebuild or a recovery. One below
// the floor counts as upgraded at `now_ns`; any other is unchanged. Errors: kConflict, it is below
// the floor and of no cluster.
Result<State> raised_to_floor(State state, std::int64_t now_ns);

}  // namespace lynxdb::metadata
