// Reads the newest intact manifest of a cluster, and finds out what it lacks.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "storage/store/manifest/manifest.h"

namespace lynxdb::storage {

struct RecoveredManifest {
  ManifestInfo info;                       // `has_gap`: a newer version exists, but cannot be read.
  std::optional<metadata::State> state{};  // Absent if no snapshot is intact.
  std::vector<std::string> damaged{};      // What is wrong with each object that was passed over.
};

// One for each cluster that has manifest objects, or only for `cluster_id`. Damage is not an error.
// Errors: the store's; kTooNew.
Result<std::vector<RecoveredManifest>> recover_manifests(io::ObjectStore& objects,
                                                         std::string_view cluster_id = {});

// How many events were flushed after `state`, going by the log offsets in the footers of its
// cluster's segments that it does not list. This reveals a newer manifest that left no trace.
// Reads the newest few thousand of `unlisted`. Errors: the store's.
Result<std::uint64_t> events_flushed_after(io::ObjectStore& objects, const metadata::State& state,
                                           std::vector<io::ObjectInfo> unlisted);

}  // namespace lynxdb::storage
