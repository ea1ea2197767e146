// Makes `FROM name` read a materialised view. restricted_view() decides who may.
#pragma once

#include <functional>
#include <memory>

#include "platform/retention/now.h"
#include "query/scan/segment_opener.h"
#include "services/queries/query_service.h"

namespace lynxdb::materializer {

// `queries` and `segments` must outlive the result.
std::shared_ptr<queries::QueryView> with_views(std::shared_ptr<queries::QueryView> events,
                                               queries::QueryService& queries,
                                               scan::SegmentOpener& segments, retention::Now now);

}  // namespace lynxdb::materializer
