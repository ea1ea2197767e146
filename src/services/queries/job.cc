#include "services/queries/job.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "query/engine/plan/plan.h"
#include "query/engine/rounds.h"
#include "query/engine/rows/batch_store.h"

namespace lynxdb::queries {
namespace {

// Its first rows come of the newest events, whatever older ones there are.
bool follows_events(const spl2::Query& query) {
  return std::ranges::all_of(query.main->commands, [](const spl2::Command& command) {
    return query::is_transform(command) || std::holds_alternative<spl2::HeadCommand>(command.node);
  });
}

bool aggregates_events(const spl2::Query& query) {
  const auto first = std::ranges::find_if_not(query.main->commands, query::is_transform);
  return first != query.main->commands.end() && query::is_aggregating(*first);
}

// Opens the stored events for a job's query, in a way that has something to show early.
class JobScan {
 public:
  JobScan(QueryContext& context, const JobWork& work, QueryView& view)
      : context_(context), work_(work), view_(view) {}

  Result<query::SourcePtr> open(const std::vector<spl2::SourceName>& names,
                                query::ScanRequest request, query::Execution& execution) {
    const bool has_one_scan = work_.query->ctes.empty() && query::stored_scans(*work_.query) == 1;
    // The query has given up its first way, and these readings are no part of it.
    if (std::exchange(has_opened_, true) && has_one_scan) {
      context_.activity().count_slices_from_now();
      return view_.open(names, request, execution);
    }
    std::vector<query::SegmentSize> segments = view_.segments(names, request);
    for (const query::SegmentSize& segment : segments) rows_total_ += segment.rows;
    context_.activity().set_rows_total(rows_total_);
    if (!has_one_scan || segments.empty()) return view_.open(names, request, execution);
    context_.activity().set_rows_done(0);
    if (request.any_order && aggregates_events(*work_.query))
      return open_rounds(names, request, std::move(segments), execution);
    request.from_ns = show_previews(names, request, segments);
    context_.activity().count_slices_from_now();
    context_.begin_pass(work_.query, request);
    return view_.open(names, request, execution);
  }

 private:
  query::SourcePtr open_rounds(const std::vector<spl2::SourceName>& names,
                               const query::ScanRequest& request,
                               std::vector<query::SegmentSize> segments,
                               query::Execution& execution) {
    const auto open_round = [this, names, &execution](const query::ScanRequest& round) {
      return view_.open(names, round, execution);
    };
    const auto after_round = [this](std::uint64_t rows_done, std::uint64_t rows_next,
                                    const query::Rounds::OpenSoFar& so_far) {
      // A command that reads events again, such as logql_collapse, finds none in a preview.
      bool is_first = true;
      if (so_far)
        show([&](const auto&, const auto&, query::Execution& inner) {
          return Result<query::SourcePtr>(std::exchange(is_first, false) ? so_far(inner)
                                                                         : query::empty_source());
        });
      context_.activity().set_rows_done(rows_done, rows_next);
    };
    return query::read_in_rounds(
        {request, std::move(segments), open_round, after_round, view_.spreads()}, execution);
  }

  // Gives the time before which events cannot matter to the result.
  std::int64_t show_previews(const std::vector<spl2::SourceName>& names,
                             const query::ScanRequest& request,
                             const std::vector<query::SegmentSize>& segments) {
    std::optional<std::int64_t> start_ns = request.to_ns;
    while ((start_ns = query::next_preview(request, segments, *start_ns))) {
      const std::optional<bool> is_full =
          show([&](const auto&, query::ScanRequest newest, query::Execution& execution) {
            newest.from_ns = *start_ns;
            context_.begin_pass(work_.query, newest);
            return view_.open(names, newest, execution);
          });
      if (!is_full) break;
      if (*is_full && follows_events(*work_.query)) return *start_ns;
    }
    return request.from_ns;
  }

  // Gives KeptResult::is_full, or nullopt after a failure: the job itself will meet that if it
  // matters.
  std::optional<bool> show(query::OpenSource open_part) {
    const auto running = context_.start(work_.query, work_.bounds, std::move(open_part), true);
    if (!running) return std::nullopt;
    const Result<KeptResult> partial = work_.read(**running, true);
    if (!partial) return std::nullopt;
    context_.activity().show(*partial);
    return partial->is_full;
  }

  QueryContext& context_;
  const JobWork& work_;
  QueryView& view_;
  std::uint64_t rows_total_ = 0;
  bool has_opened_ = false;
};

}  // namespace

std::vector<std::string> JobWork::hints(const query::RunningQuery& running) const {
  std::vector<std::string> all = all_hints(*query, running, first_hints);
  if (reword != nullptr)
    for (std::string& hint : all) reword(hint);
  return all;
}

Result<> run_job(QueryContext& context, const JobWork& work) {
  JobScan scan(context, work, *TRY(context.view()));
  const auto running =
      TRY(context.start(work.query, work.bounds, std::bind_front(&JobScan::open, &scan)));
  KeptResult result = TRY(work.read(*running, false));
  context.finished(*running);
  context.activity().complete(std::move(result), context.meta_json(work.hints(*running)));
  return {};
}

}  // namespace lynxdb::queries
