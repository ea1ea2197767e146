// What a node's services stand on: its store, its metadata and, in a cluster, the other nodes.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "consensus/metadata/metadata_store.h"
#include "ingest/core/event_sink.h"
#include "ingest/core/index_limit.h"
#include "platform/base/clock.h"
#include "platform/base/log.h"
#include "platform/base/problems.h"
#include "platform/io/object_store.h"
#include "platform/retention/now.h"
#include "services/auth/root_key.h"
#include "services/host/flush.h"
#include "services/messages/change_barrier.h"
#include "services/messages/messenger.h"
#include "services/queries/event_reader.h"

namespace lynxdb::query {
struct QueryPools;
}

namespace lynxdb::deletes {
class Eraser;
}  // namespace lynxdb::deletes
namespace lynxdb::indexes {
class RetentionManager;
}  // namespace lynxdb::indexes
namespace lynxdb::scan {
class SegmentOpener;
}  // namespace lynxdb::scan

namespace lynxdb::services {

// All of it must outlive the services. The sink must have answered or dropped every append before
// they are destroyed.
struct ServiceParts {
  ingest::EventSink& sink;
  queries::EventReader& reader;
  metadata::MetadataStore& metadata;
  const base::Clock& clock = base::real_clock();
  std::string node_name{};
  base::Log log = [](base::Severity, std::string_view) {};
  auth::RootKeyOptions root_key{};

  // Tests without segments leave these out.
  io::ObjectStore* objects = nullptr;
  scan::SegmentOpener* segments = nullptr;
  FlushAll flush{};
  indexes::RetentionManager* retention = nullptr;  // Null: the configuration applies at once.
  deletes::Eraser* eraser = nullptr;               // Started with the services.
  base::Problems* problems = nullptr;
  ingest::IndexLimit* index_limit = nullptr;  // That of the sink.

  // A single server leaves these out.
  std::function<bool()> catch_up{};  // Brings the metadata up to date, or fails within seconds.
  std::function<bool()> leads_metadata{};
  messages::Transport transport{};
  messages::ListLivePeers live_peers{};
  std::shared_ptr<query::QueryPools> query_pools{};

  // The time for deadlines.
  lynxdb::retention::Now now() const;
};

}  // namespace lynxdb::services
