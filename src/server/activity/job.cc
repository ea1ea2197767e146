#include "server/activity/job.h"

#include <utility>

#include "query/rounds.h"

namespace lynxdb::server {
namespace {

// What fails here, the job itself will meet if it matters.
void show_so_far(QueryContext& context, const JobWork& work,
                 const query::Rounds::OpenSoFar& so_far) {
  const auto running = context.start(work.query, work.bounds,
                                     [&](const auto&, const auto&, query::Execution& execution) {
                                       return Result<query::SourcePtr>(so_far(execution));
                                     });
  if (!running) return;
  if (Result<KeptResult> partial = work.read(**running))
    context.activity().show(*std::move(partial));
}

}  // namespace

Result<> run_job(QueryContext& context, const JobWork& work) {
  QueryView* view = TRY(context.view());
  Activity& activity = context.activity();
  const bool has_one_scan = work.query->ctes.empty() && query::stored_scans(*work.query) == 1;
  const auto after_round = [&](std::uint64_t rows_done, const query::Rounds::OpenSoFar& so_far) {
    if (so_far) show_so_far(context, work, so_far);
    activity.set_rows_done(rows_done);
  };
  std::uint64_t rows_total = 0;
  const auto open = [&](const std::vector<spl2::SourceName>& names,
                        const query::ScanRequest& request,
                        query::Execution& execution) -> Result<query::SourcePtr> {
    std::vector<query::SegmentSize> segments = view->segments(names, request);
    for (const query::SegmentSize& segment : segments) rows_total += segment.rows;
    activity.set_rows_total(rows_total);
    // Older nodes would read more than the time range of a round.
    if (request.level < base::FeatureLevel::kKeys || !has_one_scan || !request.any_order ||
        segments.empty())
      return view->open(names, request, execution);
    activity.set_rows_done(0);
    const auto open_round = [view, names, &execution](const query::ScanRequest& round) {
      return view->open(names, round, execution);
    };
    return query::read_in_rounds({request, std::move(segments), open_round, after_round},
                                 execution);
  };
  const auto running = TRY(context.start(work.query, work.bounds, open));
  KeptResult result = TRY(work.read(*running));
  context.finished(*running);
  activity.complete(std::move(result), context.meta_json(all_hints(*work.query, *running)));
  return {};
}

}  // namespace lynxdb::server
