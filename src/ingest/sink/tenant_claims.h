// Stores a batch once for each tenant, although its id is a hash of content without the tenant.
//
// The id cannot change, or a retry from before feature level 10 would be missed. So the tenant goes
// into the checksum, and a part that conflicts tries the next of these:
//   1. the id with the tenant's checksum;
//   2. the id with the plain checksum, as feature level 9 stored it;
//   3. an id of the tenant's own.
// Each partition's leader decides who holds the id, so attempts may be concurrent.
#pragma once

#include "ingest/sink/store_sink.h"

namespace lynxdb::ingest {

// Wraps `append`, which must outlive the answers, for a batch with IngestBatch::shared_id. A part
// fails with kOverloaded if no worker can take its next try.
AppendParts claiming_for_tenant(const AppendParts& append, const IngestBatch& batch);

}  // namespace lynxdb::ingest
