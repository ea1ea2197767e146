// Puts the leads of all families into one short list.
#pragma once

#include "query/engine/leads/lead.h"

namespace lynxdb::query::leads {

// Described, and the best first. Leaves out weak leads and those that repeat a better one, so it
// may be empty. Errors: those of the cancellation.
Result<Leads> ranked_leads(const Timeline& timeline, const Incident& incident,
                           const Cancellation& cancellation);

}  // namespace lynxdb::query::leads
