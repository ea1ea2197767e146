// The limits of ingest and of queries, from the configuration.
#pragma once

#include "ingest/core/ingester.h"
#include "platform/config/server_config.h"
#include "services/host/service_parts.h"
#include "services/queries/query_context.h"

namespace lynxdb::services {

// With a `manager`, which must outlive the result, retention follows its grace periods.
ingest::IngestLimits ingest_limits(const config::ServerConfig& config,
                                   indexes::RetentionManager* manager);
queries::QueryLimits query_limits(const config::ServerConfig& config);

}  // namespace lynxdb::services
