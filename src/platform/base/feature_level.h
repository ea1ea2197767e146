// What the nodes of a cluster may say and store. A node reads everything up to the level that it
// knows, and writes only what the level of its cluster, which is part of the agreed state, allows:
// so nodes of two versions run side by side. The level rises by one command once all nodes know the
// next one, and never falls. A single node's data directory has a level, too.
//
// Whoever adds a command, a field of the state, a version of a format or a rule of the query
// language gives it the next level that no release has (docs/formats/README.md).
#pragma once

#include <cstdint>

#include "platform/base/result.h"

namespace lynxdb::base {

enum class FeatureLevel : std::uint32_t {
  kFirst = 1,  // Of clusters that know no levels.
  // RaiseFeatureLevel; the state and parts of queries name their level. In searches status>=500 is
  // about numbers: a text that is none does not fit.
  kLevels = 2,
  // Parts of queries may name time zones and the field `_level`. Searches find words that JSON
  // writes with escapes. In regular expressions \w knows all letters. Floats keep the fraction
  // digits that they had in text. For max, text that is no number does not count beside other
  // values. Deviations know squares beyond the range of a float. A timechart without a span or a
  // start of its time range takes a span that fits its events.
  kReadableLogs = 3,
  // The state holds API keys. Segments say where their rows stood in the log, which a live tail
  // needs. Nodes read patterns, facets and spotlight, and times such as `@d in Europe/Berlin`.
  kKeys = 4,
  // The state holds saved searches. Nodes know haspattern(), more spellings of `_level`, and its
  // scale in min and max. The function max passes over text that is no number, and sums over ids
  // such as 1234e56. patterns reads `body`, and spotlight compares templates.
  kSavedSearches = 5,
  // dc counts exactly up to a million values, and nodes know estdc.
  kExactCounts = 6,
  // Segments store hexadecimal ids in upper case as bytes, too.
  kUpperCaseIds = 7,
  // New rules for an event's host and for joining lines. Word searches also read the fields that
  // shippers send beside the line.
  kShipperEvents = 8,
  // Release 0.10.0. docs/formats/README.md lists what it adds.
  kLevel9 = 9,
  // Release 0.11.0, likewise.
  kLevel10 = 10,
};

inline constexpr FeatureLevel kNewestFeatureLevel = FeatureLevel::kLevel10;

constexpr std::uint32_t number_of(FeatureLevel level) { return static_cast<std::uint32_t>(level); }

// Whether a node that knows levels up to `known` can belong to a cluster of `level`. Errors:
// kTooNew, in a sentence for whoever runs that node.
Result<> check_known(FeatureLevel level, FeatureLevel known = kNewestFeatureLevel);

}  // namespace lynxdb::base
