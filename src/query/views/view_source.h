// A view as the source of a query: its stored rows, merged with the events that it has not stored
// yet. It is therefore as current as any query, unless it is paused.
#pragma once

#include <cstdint>
#include <optional>

#include "consensus/metadata/views.h"
#include "query/scan/segment_opener.h"
#include "query/views/view_groups.h"

namespace lynxdb::views {

// `view` comes from `state`, which must stay pinned while the source is read.
struct ViewRead {
  const metadata::State& state;
  const metadata::View& view;
  LayoutPtr layout;  // Of View::serving().
  query::LogPosition log_end;
  std::int64_t now_ns;  // For retention.
  scan::SegmentOpener& segments;
  ScanEvents events;
};

// The first bucket that has not expired.
std::int64_t retained_from_ns(const metadata::View& view, const Layout& layout,
                              std::int64_t now_ns);

// Spans the retained buckets that may lack events which expired while it was paused or failing.
std::optional<TimeRange> missed_range(const metadata::View& view, const Layout& layout,
                                      std::int64_t now_ns);

// One row for each group whose bucket starts in the request's time range, newest first.
Result<query::SourcePtr> open_view_source(const ViewRead& read, const query::ScanRequest& request,
                                          query::Execution& execution);

}  // namespace lynxdb::views
