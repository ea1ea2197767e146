// The objects that manifests consist of. Private to manifest/.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "storage/store/manifest/manifest.h"

namespace lynxdb::storage {

struct ChainLink {
  io::ObjectInfo object;
  metadata::Version version = 0;
  std::optional<metadata::Version> base{};  // Absent for a snapshot.
};

struct ClusterLinks {
  std::vector<ChainLink> numbered;  // By version.
  std::optional<io::ObjectInfo> latest;
};

// By cluster id. Errors: the store's; kOutOfBudget.
Result<std::map<std::string, ClusterLinks>> list_links(io::ObjectStore& objects);

// The highest version that a snapshot leads to. Each delta must come after its base.
std::optional<ManifestInfo> newest_chain(const std::string& cluster_id,
                                         const std::vector<ChainLink>& links);

}  // namespace lynxdb::storage
