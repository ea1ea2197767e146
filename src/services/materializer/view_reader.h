// Makes `FROM name` read a materialised view. restricted_view() decides who may.
#pragma once

#include "query/views/view_source.h"
#include "services/queries/query_service.h"

namespace lynxdb::materializer {

// Like views::open_view_source(), but takes the view's record and its unstored events from one new
// read view. Since `read.state`, the view may have stored events that expiry has then removed.
// Errors: also kUnavailable, if it has been replaced as well and segments are gone.
Result<query::SourcePtr> open_pinned_view(queries::EventReader& reader,
                                          const query::QueryOptions& options,
                                          const views::ViewRead& read,
                                          const query::ScanRequest& request,
                                          query::Execution& execution);

}  // namespace lynxdb::materializer
