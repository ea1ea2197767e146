// Runs outputlookup and collect for one query. A query without a writer cannot write.
#pragma once

#include <memory>
#include <string>

#include "ingest/core/ingester.h"
#include "query/lookups/table_write.h"
#include "services/tables/lookup_store.h"

namespace lynxdb::tables {

// It refuses keys that may not ingest. `batch_id` is the client's, and may be empty. `store` and
// `ingester` must outlive the writer.
std::shared_ptr<lookups::Writer> make_writer(LookupStore& store, ingest::Ingester& ingester,
                                             Author author, std::string batch_id);

// `caller` is null while keys are off. Errors: kForbidden.
Result<> require_write_permission(const auth::Caller* caller, const spl2::Command& command);

// What the command would change, for messages: "collect adds events to the index 'x'".
std::string write_description(const spl2::Command& command);

}  // namespace lynxdb::tables
