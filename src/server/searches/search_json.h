// A saved search as the API takes and shows it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "consensus/metadata/saved_search.h"
#include "platform/base/result.h"
#include "services/auth/access.h"
#include "services/schedules/scheduler.h"

namespace lynxdb::server {

// `search` with the query, range and view of `body`, and with its name if it has one. The query is
// not parsed. Errors: kParse (no JSON object), kInvalidArgument.
Result<metadata::SavedSearch> read_search_request(std::string_view body,
                                                  metadata::SavedSearch search,
                                                  std::int64_t now_ns);

// `schedule` with the members that `body` has. Clients that know none of them leave it as it is.
Result<catalog::Schedule> read_schedule_request(std::string_view body, catalog::Schedule schedule);

std::string search_json(const metadata::SavedSearch& search, const auth::Access& viewer,
                        const schedules::Scheduler& scheduler);

}  // namespace lynxdb::server
