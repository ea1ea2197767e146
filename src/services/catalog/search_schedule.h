// The keys `schedule`, `tz` and `notify` of a saved search. services/schedules runs it.
#pragma once

#include <string>
#include <vector>

#include "consensus/metadata/records.h"
#include "services/catalog/document.h"

namespace lynxdb::catalog {

struct Schedule {
  std::string cron{};  // Empty: the search has no schedule.
  std::string zone{};
  std::vector<std::string> notify{};
};

// Errors of both: kInvalidArgument. The first checks only the types of the keys.
Result<Schedule> read_schedule(const Node& document);
Result<> check_schedule(const Schedule& schedule);

// Of a stored search. Empty if it is unreadable.
Schedule schedule_of(const std::string& document);
// The lines to add to metadata::search_document().
std::string schedule_lines(const Schedule& schedule);

}  // namespace lynxdb::catalog
