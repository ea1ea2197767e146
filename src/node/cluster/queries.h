// Queries of the whole cluster's events, asked here, and the parts of others' queries that this
// node does for them.
#pragma once

#include "cluster/route/cluster_reader.h"
#include "node/cache_sweeper.h"
#include "node/cluster/copies.h"
#include "node/cluster/gathering_reader.h"
#include "node/damage_watch.h"
#include "node/object_access.h"
#include "platform/config/server_config.h"
#include "query/distributed/share_runner.h"
#include "query/scan/segment_opener.h"

namespace lynxdb::node {

// Thread-safe. All must outlive it.
class Queries {
 public:
  // Before Copies::serve_others(): the leaders' service gets what runs shares. Copies must have
  // stopped before this goes.
  Queries(const config::ServerConfig& config, ObjectAccess& objects,
          cluster::ClusterMetadata& metadata, Copies& copies);

  queries::EventReader& reader() { return reader_; }
  cluster::ClusterReader& cluster_reader() { return pictures_; }
  const std::shared_ptr<query::QueryPools>& pools() const { return shares_.pools(); }
  scan::SegmentOpener& segments() { return segments_; }

 private:
  scan::SegmentOpener segments_;
  distributed::ShareRunner shares_;
  cluster::ClusterReader pictures_;
  GatheringReader reader_;
  CacheSweeper sweeper_;
  DamageWatch damage_watch_;
};

}  // namespace lynxdb::node
