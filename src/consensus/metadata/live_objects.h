// The one list of the objects that a state refers to: segments, view parts and lookup tables.
// Garbage collection, backups, verification, repairs and rebuilds all use it, so a new kind of
// object is added here.
//
// Every object is described as a segment. View parts have the index "_views", and tables
// "_lookups/NAME". Their ids are hashes of their keys, and lie above those of all segments.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "consensus/metadata/command.h"
#include "consensus/metadata/state.h"

namespace lynxdb::metadata {

enum class ObjectKind : std::uint8_t { kSegment, kViewPart, kLookupTable };

ObjectKind object_kind(std::string_view index);

struct LiveObjects {
  std::vector<SegmentPtr> objects;  // By id, each once.
  // kCorruption if a record is unreadable. Its objects are not listed, so nothing may be deleted.
  Result<> completeness{};

  // Null if there is none.
  SegmentPtr find(SegmentId id) const;
};

LiveObjects live_objects(const State& state);
// All but the segments, for callers that track those incrementally.
LiveObjects record_objects(const State& state);

struct ObjectReplacement {
  std::string key;  // Where the copy must be stored first.
  Command command;  // Is refused if the object's owner has changed since.
};

// Moves an object to a new key that contains `unique`. Errors: kNotFound, kCorruption.
Result<ObjectReplacement> plan_replacement(const State& state, const SegmentEntry& object,
                                           std::string_view unique);

// The commands that give up those of `lost` that are still live. View parts stay listed: without
// one, a view would give wrong answers instead of failing. A retired view is given up as a whole.
std::vector<Command> plan_loss(const State& state, std::span<const SegmentPtr> lost);
// The state after those commands.
Result<State> without_objects(State state, std::span<const SegmentPtr> lost);

}  // namespace lynxdb::metadata
