// A saved search that has a schedule, and the rights that it runs with.
#pragma once

#include <string>

#include "consensus/metadata/saved_search.h"
#include "services/auth/authority.h"
#include "services/catalog/cron.h"
#include "services/catalog/search_schedule.h"

namespace lynxdb::schedules {

struct ScheduledSearch : metadata::SavedSearch {
  catalog::Schedule schedule;
  Result<catalog::Cron> cron;  // A node may lack the zone.
  metadata::RecordPtr record;
};

// Errors: kNotFound (`record` is null or has no schedule), kCorruption.
Result<ScheduledSearch> read_scheduled(const metadata::RecordPtr& record);

// It reads as an alert rule of the same author would, and writes as the author.
struct RunRights {
  metadata::ApiKeyPtr author{};  // Null: it was saved without a key.
  std::string reads{};           // See auth::rule_reads().
};

// Errors: kForbidden, if the author may no longer run it.
Result<RunRights> rights_of(const ScheduledSearch& search, const auth::Authority& authority);

}  // namespace lynxdb::schedules
