// Searches the earlier versions of a cluster's manifest that the object store still has.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "storage/store/manifest/manifest_links.h"

namespace lynxdb::storage {

// For one thread and one task: it lists the versions once, and keeps one in memory.
class ManifestArchive {
 public:
  ManifestArchive(io::ObjectStore& objects, std::string cluster_id)
      : objects_(objects), cluster_id_(std::move(cluster_id)) {}

  // The newest version from before `segment` was committed. Null if there is none, or it is
  // damaged. Errors: the store's.
  Result<metadata::StatePtr> before(metadata::SegmentId segment);

 private:
  // What the first `count` links lead to; null if that is unreadable.
  Result<metadata::StatePtr> read(std::size_t count);

  io::ObjectStore& objects_;
  std::string cluster_id_;
  bool is_listed_ = false;
  std::vector<ChainLink> links_;
  std::map<std::size_t, metadata::SegmentId> next_ids_;  // By count.
  std::pair<std::size_t, metadata::StatePtr> last_read_;
};

}  // namespace lynxdb::storage
