// What the nodes of a cluster may say and store. A node reads everything up to the level that it
// knows, and writes only what the level of its cluster, which is part of the agreed state, allows:
// so nodes of two versions run side by side. The level rises by one command once all nodes know the
// next one, and never falls. A single node's data directory has a level, too.
//
// Nothing is served below the floor: an older store is raised to it at start. Only decoders, log
// replay, stored query texts and that migration may name a lower level, and scripts/lint checks it.
//
// Whoever adds a command, a field of the state, a version of a format or a rule of the query
// language gives it the next level that no release has (docs/formats/README.md).
#pragma once

#include <cstdint>

#include "platform/base/result.h"

namespace lynxdb::base {

// docs/formats/README.md lists what each level stores.
enum class FeatureLevel : std::uint32_t {
  kFirst = 1,          // 0.1.0, and every state before its first RaiseFeatureLevel.
  kLevels = 2,         // 0.2.0
  kReadableLogs = 3,   // 0.3.0
  kKeys = 4,           // 0.4.0
  kSavedSearches = 5,  // 0.5.0
  kExactCounts = 6,    // 0.6.0 and 0.7.0
  kUpperCaseIds = 7,   // 0.8.0
  kShipperEvents = 8,  // 0.9.0
  kLevel9 = 9,         // 0.10.0
  kLevel10 = 10,       // 0.11.0
  kLevel11 = 11,       // 0.12.0
};

// The level of the latest release, which is the only one that runs beside this version.
inline constexpr FeatureLevel kFloorFeatureLevel = FeatureLevel::kLevel10;
inline constexpr FeatureLevel kNewestFeatureLevel = FeatureLevel::kLevel11;

constexpr std::uint32_t number_of(FeatureLevel level) { return static_cast<std::uint32_t>(level); }

// Whether a node that knows levels up to `known` can belong to a cluster of `level`. Errors:
// kTooNew, in a sentence for whoever runs that node.
Result<> check_known(FeatureLevel level, FeatureLevel known = kNewestFeatureLevel);

}  // namespace lynxdb::base
