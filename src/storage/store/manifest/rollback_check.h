// Finds out whether metadata was rolled back, before it is served: by the lineage (lineage.h), or
// by the newest manifest where the bucket has no lineage yet.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "consensus/metadata/metadata_store.h"
#include "storage/store/manifest/lineage.h"
#include "storage/store/manifest/manifest.h"

namespace lynxdb::storage {

struct BucketHistory {
  BucketLineage lineage{};
  std::vector<ManifestInfo> manifests{};      // Of all clusters.
  std::optional<metadata::State> manifest{};  // Read only if there are no links, and if it can be.
};

// Errors: the store's.
Result<BucketHistory> read_history(io::ObjectStore& objects, std::string_view cluster_id);

// Whether `state` can be a later version of `manifest`, going by their segments.
bool continues_manifest(const metadata::State& state, const metadata::State& manifest);

// `state` must hold all that was committed when `history` was read. Changes nothing.
// Errors: kCorruption, it does not descend from that history.
Result<> check_descends(const BucketHistory& history, const metadata::State& state);

// check_descends() for a node that is about to serve. It passes metadata that is already in use
// despite a conflict or an outage, and notes a refusal in the bucket so that it can be claimed.
// Without `history`, it records that the check is outstanding, with the errors of a proposal.
Result<> admit_metadata(io::ObjectStore& objects, const std::optional<BucketHistory>& history,
                        metadata::MetadataStore& metadata);

}  // namespace lynxdb::storage
