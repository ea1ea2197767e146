// One attempt at a claimed tick: runs the query as of that time, with its writes. An attempt may
// follow or overlap another, on any node, and no write happens twice.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "services/auth/authority.h"
#include "services/notify/message.h"
#include "services/queries/query_service.h"
#include "services/schedules/scheduled_search.h"
#include "services/tables/lookup_store.h"

namespace lynxdb::schedules {

// All of it must outlive the runs.
struct RunParts {
  metadata::MetadataStore& metadata;
  auth::Authority& authority;
  queries::QueryService& queries;
  queries::Activities& activities;
  tables::LookupStore& lookups;
  ingest::Ingester& ingester;
};

struct SearchRun {
  ScheduledSearch search;
  RunRights rights;
  std::int64_t tick_ns = 0;

  // The same on every node. It identifies the run's messages and batches.
  std::string id() const { return search.id + "-" + std::to_string(tick_ns); }
};

struct RunResult {
  std::shared_ptr<notify::Report> report = std::make_shared<notify::Report>();
  std::uint64_t rows = 0;
  std::string link{};  // The search, as what follows the web UI's address.
};

// Blocks until `job` is done or cancelled. Errors: those of the query.
Result<RunResult> execute(const RunParts& parts, const SearchRun& run,
                          const std::shared_ptr<queries::QueryJob>& job);

}  // namespace lynxdb::schedules
