// Checks and explains a request to change the replication factor or min_isr.
#pragma once

#include <string>

#include "consensus/metadata/replication_policy.h"
#include "platform/base/result.h"
#include "server/cluster/cluster_admin.h"

namespace lynxdb::node {

// Fills in the values that `wish` leaves unchanged. Errors: kConflict with too few ingest nodes,
// kInvalidArgument if min_isr would exceed the factor.
Result<metadata::ReplicationPolicy> requested_policy(const metadata::State& state,
                                                     const server::ClusterWish& wish);

// What changes, when, and which failures the cluster then tolerates.
std::string describe_replication_change(const metadata::State& before, const metadata::State& after,
                                        bool dry_run);

}  // namespace lynxdb::node
