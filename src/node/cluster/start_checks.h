// What a node of a cluster looks at when it starts, before others count on it: mistakes in its
// configuration, and metadata, logs and segments that do not belong together.
#pragma once

#include "cluster/membership/metadata_engine.h"
#include "node/cluster/copies.h"
#include "node/cluster/node_log.h"
#include "node/cluster/peers.h"
#include "node/object_store_check.h"
#include "platform/config/server_config.h"
#include "platform/io/object_store.h"

namespace lynxdb::node {

// Nodes that were started alone at first, each a cluster of its own.
void warn_of_strangers(const config::ServerConfig& config, cluster::MetadataEngine& metadata,
                       const metadata::State& state, const NodeLog& log);
// Settings that had an effect when the cluster was created, and have none now.
void warn_of_fixed(const config::ServerConfig& config, const metadata::State& state,
                   const NodeLog& log);

// Errors: the metadata was set back, or the object store is not that of the cluster. Nodes that
// start at once are compared later, too; a store that is away keeps no node away.
Result<> check_objects(io::ObjectStore& objects, const ObjectStoreCheck& check,
                       cluster::MetadataEngine& metadata, Copies& copies, Peers& peers,
                       const NodeLog& log);

}  // namespace lynxdb::node
