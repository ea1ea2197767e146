// A recount proves that a bucket's events all remain only if it finds none that the view never
// counted. These functions keep track of such events (metadata::SkippedEvents). Their bounds may be
// too wide, which only keeps a bucket from being recomputed.
#pragma once

#include <cstddef>
#include <vector>

#include "consensus/metadata/deletes.h"
#include "consensus/metadata/views.h"
#include "query/views/layout.h"
#include "storage/store/read_view.h"

namespace lynxdb::materializer {

using Skipped = std::vector<metadata::SkippedEvents>;
inline constexpr std::size_t kSkippedMax = 64;  // Further indexes share two entries.

// What a scan of `state` with that border reads of a view's indexes. Errors: kCorruption.
struct ScanVisibility {
  const metadata::State& state;
  const storage::RetentionBorder& border;
  const views::Layout& layout;

  // The stored events in `range` and below `ends` that it leaves out.
  Result<Skipped> hidden_events(views::TimeRange range,
                                const std::vector<metadata::Offset>& ends) const;
  // Filters that hide those of `skipped` that it would read. Usually there are none.
  Result<std::vector<metadata::DeleteFilter>> filters_for(const Skipped& skipped,
                                                          views::TimeRange range) const;
};

// Widens `all` to cover those of `events` that lie in `range`.
void add_skipped(metadata::SkippedEvents events, views::TimeRange range, Skipped& all);
bool may_overlap(const metadata::SkippedEvents& a, const metadata::SkippedEvents& b);
// Removes the entries whose events no segment holds any more.
void forget_deleted_events(const metadata::Segments& segments, Skipped& all);

}  // namespace lynxdb::materializer
