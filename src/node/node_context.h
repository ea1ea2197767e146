// What every kind of instance says about itself and does when it stops.
#pragma once

#include <string>
#include <vector>

#include "consensus/metadata/metadata_store.h"
#include "node/instance.h"
#include "node/store_monitor.h"
#include "platform/config/server_config.h"
#include "platform/io/object_store.h"
#include "storage/store/store.h"

namespace lynxdb::node {

std::string host_name();

// Takes the segments of these objects out of the manifest: a person says that their events are
// lost. In an immutable index, the object must be missing or damaged. Errors: kNotFound, kConflict,
// the object store's; the segments before that one are dropped.
Result<> drop_segments(metadata::MetadataStore& metadata, io::ObjectStore& objects,
                       const std::vector<std::string>& object_keys, const Log& log);

// Flushes; uploads get `limit`, what is staged by then waits for the next start. Errors: nothing is
// lost.
Result<> flush_in_time(storage::Store& store, io::ObjectStore& objects, config::Duration limit);

// The last use of `objects` in an orderly stop. Cancels them if they do not answer in time.
void release_lease(storage::Store& store, io::ObjectStore& objects, const base::Log& log);

}  // namespace lynxdb::node
