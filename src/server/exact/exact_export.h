// The query side of an exact export (data/input/exact_format.h).
#pragma once

#include "services/queries/query_service.h"

namespace lynxdb::server {

// Opens the context's view so that whole events also carry the names of their attached fields.
query::OpenSource with_attached_names(queries::QueryContext& context);

}  // namespace lynxdb::server
