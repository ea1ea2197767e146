// The whole cluster as the place where the server reads events.
#pragma once

#include <chrono>
#include <memory>

#include "cluster/route/cluster_reader.h"
#include "platform/config/server_config.h"
#include "query/distributed/nodes.h"
#include "query/scan/segment_opener.h"
#include "services/queries/event_reader.h"
#include "storage/store/store.h"

namespace lynxdb::node {

// Thread-safe. All must outlive it.
class GatheringReader final : public queries::EventReader {
 public:
  GatheringReader(cluster::ClusterReader& reader, storage::Store& store,
                  scan::SegmentOpener& segments, const config::ServerConfig& config);

  Result<std::shared_ptr<queries::QueryView>> view() override { return view_with({}); }
  Result<std::shared_ptr<queries::QueryView>> view_with(
      const queries::ViewOptions& options) override;
  base::FeatureLevel feature_level() const override { return store_.feature_level(); }
  query::ResultCache* result_cache() override { return &segments_.results(); }
  scan::SegmentOpener* segment_opener() override { return &segments_; }

 private:
  cluster::ClusterReader& reader_;
  storage::Store& store_;
  scan::SegmentOpener& segments_;
  distributed::ClusterNodes nodes_;
  const std::string own_name_;
  const std::chrono::milliseconds timeout_;
};

}  // namespace lynxdb::node
