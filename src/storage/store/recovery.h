// What a node knows when it starts: the metadata, the dedup snapshot, staged segments that are
// complete, and the log above them.
#pragma once

#include <memory>

#include "consensus/metadata/metadata_store.h"
#include "platform/base/result.h"
#include "platform/io/file.h"
#include "storage/store/live_uploads.h"
#include "storage/store/options.h"
#include "storage/store/staging.h"
#include "storage/store/tail.h"
#include "storage/store/wal/wal.h"

namespace lynxdb::storage {

struct Recovered {
  PartitionLogs partitions;
  AdoptedStaging staging;
  LiveUploads uploads;  // With those of what is staged.
  std::unique_ptr<Wal> wal;
  std::unique_ptr<Parking> parking;
};

std::string wal_directory(const StoreOptions& options);

// On a single node: creates the cluster when there is none yet. Errors: as Store::open.
Result<> ensure_cluster(const StoreOptions& options, io::FileSystem& files,
                        io::ObjectStore& objects, metadata::MetadataStore& metadata);

// The cluster exists. Memory: the events that are not staged, in a cluster no more than half of
// what memory may hold, and one record. A single node's metadata ends up at the floor
// or above (base/feature_level.h); a cluster's must be there already. Errors: as Store::open.
Result<Recovered> recover(const StoreOptions& options, io::FileSystem& files,
                          metadata::MetadataStore& metadata);

}  // namespace lynxdb::storage
