// Puts the leads of all families into one short list.
#pragma once

#include "query/engine/leads/lead.h"

namespace lynxdb::query::leads {

// A list for each incident, or a single one if there are none. Its leads are described, and the
// best comes first. The first list also has the plain changes from `since` on that go with no
// incident, marked as weak. Leaves out doubtful leads and those that repeat a better one, so a list
// may be empty. Errors: those of the cancellation.
Result<std::vector<Leads>> ranked_leads(const Timeline& timeline,
                                        std::span<const Incident> incidents, double since,
                                        const Cancellation& cancellation);

}  // namespace lynxdb::query::leads
