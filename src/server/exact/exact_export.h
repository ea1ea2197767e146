// The query side of an exact export (data/input/exact_format.h).
#pragma once

#include <cstdint>

#include "query/output/output_buffer.h"
#include "services/queries/query_service.h"

namespace lynxdb::server {

// Opens the context's view so that whole events also carry the names of their attached fields.
query::OpenSource with_attached_names(queries::QueryContext& context);

// Returns the number of events. Errors: those of the query, the format and `out`.
Result<std::uint64_t> write_exact_events(query::RunningQuery& running, output::OutputBuffer& out);

}  // namespace lynxdb::server
