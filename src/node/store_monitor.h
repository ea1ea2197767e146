// What the storage engine says about itself, in the server's words.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "consensus/metadata/metadata_store.h"
#include "node/object_store_check.h"
#include "node/unflushed_events.h"
#include "platform/base/problems.h"
#include "platform/io/disk_space.h"
#include "platform/io/object_store.h"
#include "platform/io/range_cache.h"
#include "query/scan/segment_opener.h"
#include "server/metrics/store_status.h"
#include "services/indexes/retention_manager.h"
#include "storage/store/store.h"

namespace lynxdb::node {

// Thread-safe. The store outlives it.
class StoreMonitor final : public server::StoreMonitor {
 public:
  struct Sources {
    std::function<Result<io::DiskSpace>()> disk;      // Of the data directory; may be empty.
    io::ObjectStore* objects = nullptr;               // Where it is a service; else null.
    const ObjectStoreCheck* objects_check = nullptr;  // Where it is not the data directory.
    io::RangeCache* cache = nullptr;                  // Of its objects; else null.
    const scan::SegmentOpener* segments = nullptr;    // What queries read.
    indexes::RetentionManager* retention = nullptr;   // Null: everything is kept.
    base::Problems* problems = nullptr;               // The node's; null: only the store's count.
    const metadata::MetadataStore* metadata = nullptr;
    std::string node_name{};               // Of a single server.
    std::function<bool()> has_metadata{};  // Empty: always.
  };

  // What `sources` names outlives it.
  StoreMonitor(storage::Store& store, Sources sources);

  // See indexes::RetentionManager. Both need Sources::retention.
  std::string retention_text() const;
  std::string retention_disagreement() const;

  server::StoreStatus status() const override;
  // With `unflushed` in place of what this node itself has in no committed segment.
  server::StoreStatus status(const storage::ReadView& view, const UnflushedEvents& unflushed) const;
  storage::ReadView read_view() const { return store_.read_view(); }
  server::Health health() const override;
  // Whether the store accepts events, whatever other problems the node has.
  server::Health own_health() const;
  // As a single server shows them: trouble() and node_problems().
  std::vector<server::ClusterProblem> problems() const override;
  // What all components of this node report.
  std::vector<base::Problem> node_problems() const { return problems_.current(); }
  std::optional<storage::Trouble> trouble() const { return store_.trouble(); }
  storage::DiskHealth disk_health() const { return store_.disk_health(); }
  void write_metrics(metrics::MetricsText& out) const override;

 private:
  // The lasting problems of the store, on a single server and in a cluster.
  void check(std::vector<base::Problem>& out) const;
  std::optional<base::Problem> object_store_problem(const storage::StoreStats& stats) const;
  std::string upload_problem(const storage::StoreStats& stats) const;
  // Of a segment that queries fail on; empty: there is none.
  std::string damage() const;

  storage::Store& store_;
  const Sources sources_;
  base::Problems own_problems_;
  base::Problems& problems_;
  const base::Problems::Registration registration_;
};

}  // namespace lynxdb::node
