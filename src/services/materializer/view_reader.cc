#include "services/materializer/view_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "platform/base/runtime.h"
#include "query/views/view_source.h"
#include "services/materializer/event_scans.h"
#include "services/queries/materialized.h"

namespace lynxdb::materializer {
namespace {

class EventsAndViews final : public queries::QueryView {
 public:
  EventsAndViews(std::shared_ptr<queries::QueryView> events, queries::QueryService& queries,
                 scan::SegmentOpener& segments, retention::Now now)
      : events_(std::move(events)), queries_(queries), segments_(segments), now_(now) {}

  Result<query::SourcePtr> open(const std::vector<spl2::SourceName>& names,
                                const query::ScanRequest& request,
                                query::Execution& execution) override {
    const auto found = TRY(queries::find_materialized(*events_, names));
    if (!found) return events_->open(names, request, execution);
    // A window rule's search for late events has an end, and finds none.
    if (request.window && request.to_ns == INT64_MAX) return queries::cannot_follow(found->view);
    if (std::ranges::count(events_->indexes(), names.front().name) > 0)
      execution.hints.add(fmt::format("'{0}' is a view; FROM {0}* reads the index of that name",
                                      names.front().name));
    return views::open_view_source(
        {*state(), found->view, found->layout, log_end(), now_.earliest_ns(), segments_,
         event_scans(queries_.reader(), options_within(execution))},
        request, execution);
  }

  std::vector<query::SegmentSize> segments(const std::vector<spl2::SourceName>& names,
                                           const query::ScanRequest& request) const override {
    const auto found = queries::find_materialized(*events_, names);
    return found && !*found ? events_->segments(names, request) : std::vector<query::SegmentSize>();
  }
  const event::ScanCounters& counters() const override { return events_->counters(); }
  std::map<std::string, event::NodeWork> work() const override { return events_->work(); }
  std::vector<std::string> indexes() const override { return events_->indexes(); }
  query::LogPosition log_end() const override { return events_->log_end(); }
  bool spreads() const override { return events_->spreads(); }
  std::vector<event::MissingEvents> missing() const override { return events_->missing(); }
  const metadata::State* state() const override { return events_->state(); }

 private:
  query::QueryOptions options_within(query::Execution& execution) const {
    query::QueryOptions options = queries::limited_options(queries_.limits());
    options.now_ns = execution.now_ns;
    options.cancellation = &execution.cancellation;
    options.memory_pool = &execution.memory;
    options.cpu = execution.cpu;
    if (const auto deadline = execution.cancellation.deadline();
        deadline != std::chrono::steady_clock::time_point::max())
      options.timeout =
          std::chrono::duration_cast<std::chrono::milliseconds>(deadline - base::steady_now());
    return options;
  }

  const std::shared_ptr<queries::QueryView> events_;
  queries::QueryService& queries_;
  scan::SegmentOpener& segments_;
  const retention::Now now_;
};

}  // namespace

std::shared_ptr<queries::QueryView> with_views(std::shared_ptr<queries::QueryView> events,
                                               queries::QueryService& queries,
                                               scan::SegmentOpener& segments, retention::Now now) {
  return std::make_shared<EventsAndViews>(std::move(events), queries, segments, now);
}

}  // namespace lynxdb::materializer
