// The keys `schedule`, `tz` and `notify` of a saved search. services/schedules runs it.
#pragma once

#include <string>
#include <vector>

#include "consensus/metadata/api_key.h"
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

// A schedule outlasts its author's session, so a person's rights are kept in Record::attributes.
// The first does nothing for other keys, and the second then returns null.
void append_person(const metadata::ApiKeyPtr& author, std::string& attributes);
metadata::ApiKeyPtr person_of(const metadata::Record& search);

}  // namespace lynxdb::catalog
