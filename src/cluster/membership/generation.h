// Tells a group that was recovered from one survivor (forced_group.h) from what is left of the
// group before it. Both have the same cluster id, but only the newer generation may run.
//
// The generation is kept in the high bits of the Raft term, so that it reaches every member with
// the log and needs no format of its own.
#pragma once

#include <cstdint>

#include "consensus/raft/types.h"

namespace lynxdb::cluster {

// How often the cluster has been recovered.
using Generation = std::uint64_t;

inline constexpr unsigned kGenerationShift = 40;

inline Generation generation_of(raft::EntryId last) {
  return last.term.value() >> kGenerationShift;
}

inline raft::Term first_term_of(Generation generation) {
  return raft::Term(generation << kGenerationShift);
}

}  // namespace lynxdb::cluster
