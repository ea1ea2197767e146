// The groups of the segments whose summaries can answer a scan.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "query/engine/run/query_options.h"
#include "query/groups/aggregation.h"
#include "query/scan/fetch_account.h"
#include "query/scan/segment_opener.h"
#include "query/scan/summary_plan.h"
#include "storage/store/read_view.h"

namespace lynxdb::scan {

// query::summary_shard() for a scan of these segments. Nullopt also if none of them can take part.
std::optional<query::SummaryShard> summary_shard_for(
    const storage::ReadView& view, const std::vector<metadata::SegmentPtr>& wanted,
    const query::ScanRequest& request, std::int64_t now_ns);

struct SummarizedSegment {
  metadata::SegmentPtr segment;
  SummaryRead read;
};

// Belongs to the thread that pulls the query. Holds a few hundred bytes for each segment and 8 for
// each of its buckets, and about 16 MB of fetched tables. Errors: those of a scan.
class SummaryGroups {
 public:
  // The references outlive it.
  SummaryGroups(query::SummaryShard shard, base::FeatureLevel level, SegmentOpener& opener,
                query::Execution& execution, event::ScanCounters& counters);

  // Reads the heads of `wanted` (by ascending id), takes on the segments that it can, and returns
  // the others.
  Result<std::vector<metadata::SegmentPtr>> take(const storage::ReadView& view,
                                                 std::vector<metadata::SegmentPtr> wanted);
  // Adds the groups of their events in the query's range.
  Result<> collect(query::PartialAggregation& merged);

  // See Source::known_fields().
  const std::set<std::string>& known_fields() const { return fields_; }

 private:
  void add(SummarizedSegment taken, std::int64_t visible_from_ns);
  Result<> run(const query::OpenSource& open, std::size_t threads,
               query::PartialAggregation& merged);

  const query::SummaryShard shard_;
  const base::FeatureLevel level_;
  SegmentOpener& opener_;
  query::Execution& execution_;
  event::ScanCounters& counters_;
  FetchAccount account_;
  std::vector<SummarizedSegment> segments_;
  // What must still be scanned of them, by its range [from, to).
  std::map<std::pair<std::int64_t, std::int64_t>, std::vector<metadata::SegmentPtr>> edges_;
  std::set<std::string> fields_;
};

}  // namespace lynxdb::scan
