#include "services/materializer/view_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <utility>

#include "platform/base/runtime.h"
#include "query/scan/segment_opener.h"
#include "services/materializer/event_scans.h"
#include "services/materializer/view_service.h"
#include "services/queries/materialized.h"

namespace lynxdb::materializer {
namespace {

// Also counts segments that were both added and removed in between.
bool has_lost_segments(const metadata::State& before, const metadata::State& after) {
  const std::uint64_t added = after.next_segment_id.value() - before.next_segment_id.value();
  return after.segments.size() != before.segments.size() + added;
}

class EventsAndViews final : public queries::QueryView {
 public:
  EventsAndViews(std::shared_ptr<queries::QueryView> events, queries::QueryService& queries,
                 scan::SegmentOpener& segments, retention::Now now)
      : events_(std::move(events)), queries_(queries), segments_(segments), now_(now) {}

  Result<query::SourcePtr> open(const std::vector<spl2::SourceName>& names,
                                const query::ScanRequest& request,
                                query::Execution& execution) override {
    const auto found = TRY(queries::find_materialized(*events_, names));
    if (!found) {
      hint_at_dropped_views(names, execution.hints);
      return events_->open(names, request, execution);
    }
    // A window rule's search for late events has an end, and finds none.
    if (request.window && request.to_ns == INT64_MAX) return queries::cannot_follow(found->view);
    if (std::ranges::count(events_->indexes(), names.front().name) > 0)
      execution.hints.add(fmt::format("'{0}' is a view; FROM {0}* reads the index of that name",
                                      names.front().name));
    const query::QueryOptions options = options_within(execution);
    return open_pinned_view(queries_.reader(), options,
                            {*state(), found->view, found->layout, log_end(), now_.earliest_ns(),
                             segments_, event_scans(queries_.reader(), options)},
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
  void hint_at_dropped_views(const std::vector<spl2::SourceName>& names,
                             query::Hints& hints) const {
    if (state() == nullptr) return;
    for (const metadata::RecordPtr& record : state()->records.list(metadata::kRetiredViewKind)) {
      const std::string name = record->name.substr(0, record->name.find('.'));
      if (std::ranges::count(names, name, &spl2::SourceName::name) > 0 &&
          std::ranges::count(indexes(), name) == 0)
        hints.add(
            fmt::format("view '{0}' was dropped; `lynxdb mv undrop {0}` brings it back", name));
    }
  }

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

Result<query::SourcePtr> open_pinned_view(queries::EventReader& reader,
                                          const query::QueryOptions& options,
                                          const views::ViewRead& read,
                                          const query::ScanRequest& request,
                                          query::Execution& execution) {
  const auto is_behind = [&](const metadata::ViewVersion* version) {
    return version->checkpoint != read.view.readable_end(*version, read.log_end);
  };
  if (request.window || !request.wants_unflushed() ||
      std::ranges::none_of(read.view.versions(), is_behind))
    return views::open_view_source(read, request, execution);

  struct Pinned {
    std::shared_ptr<queries::QueryView> events;
    query::SourcePtr source;
  };
  const auto pinned = std::make_shared<Pinned>();
  pinned->events = TRY(
      reader.view_with({.deadline = execution.cancellation.deadline(), .includes_expired = true}));
  const metadata::State& state = *pinned->events->state();
  metadata::View view;
  if (const auto record = state.records.find(metadata::kViewStateKind, read.view.name))
    view = TRY(metadata::decode_view(*record));
  // The query was planned, and its caller admitted, for the earlier definition.
  const bool is_replaced = view.created_ns != read.view.created_ns ||
                           view.serving().queries != read.view.serving().queries;
  // Expiry no longer waits for that definition, so its unstored events may be gone.
  if (is_replaced && has_lost_segments(read.state, state))
    return Error{ErrorCode::kUnavailable,
                 fmt::format("view '{}' was replaced during this query", read.view.name),
                 "run the query again"};
  const auto events = [&](const views::Layout& root, const views::EventScan& scan,
                          const views::TakeGroups& take) {
    return scan.includes_expired ? scan_pinned_events(pinned->events, options, root, scan, take)
                                 : read.events(root, scan, take);
  };
  pinned->source =
      TRY(views::open_view_source({is_replaced ? read.state : state, is_replaced ? read.view : view,
                                   read.layout, read.log_end, read.now_ns, read.segments, events},
                                  request, execution));
  return query::SourcePtr(pinned, pinned->source.get());
}

std::shared_ptr<queries::QueryView> ViewService::add_to(
    std::shared_ptr<queries::QueryView> events) const {
  const metadata::State* state = events->state();
  if (parts_.segments == nullptr || state == nullptr ||
      (state->records.list(metadata::kViewStateKind).empty() &&
       state->records.list(metadata::kRetiredViewKind).empty()))
    return events;
  return std::make_shared<EventsAndViews>(std::move(events), parts_.queries, *parts_.segments,
                                          parts_.now());
}

}  // namespace lynxdb::materializer
