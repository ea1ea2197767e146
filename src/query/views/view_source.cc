#include "query/views/view_source.h"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <map>
#include <ranges>
#include <set>
#include <utility>

#include "data/event/value.h"
#include "platform/base/stop_scope.h"
#include "platform/base/units.h"
#include "query/execution/budget_error.h"
#include "query/execution/cpu_turns.h"
#include "query/groups/aggregates/stored_states.h"
#include "query/views/key_filter.h"
#include "query/views/parts.h"

namespace lynxdb::views {
namespace {

using metadata::ViewPhase;

// An undo takes effect at once, before the maintainer discards the masked version.
const metadata::ViewVersion& version_to_read(const ViewRead& read) {
  const metadata::View& view = read.view;
  if (!view.masked) return view.current;
  for (const auto* ids : {&view.masked->applied, &view.masked->correcting})
    for (const std::string& id : *ids)
      if (const auto entry = metadata::find_delete(read.state, id);
          entry && entry->is_undone && !view.current.applied.contains(id))
        return view.current;
  return *view.masked;
}

// Stays quiet while the partial buckets at the ends are under a twentieth of the range.
void hint_at_partial_buckets(const ViewRead& read, const query::ScanRequest& request,
                             query::Hints& hints) {
  const Buckets& buckets = read.layout->buckets;
  const auto shift = [&](std::int64_t ns) { return static_cast<double>(buckets.ceil(ns) - ns); };
  const double length = static_cast<double>(std::min(request.to_ns, read.now_ns)) -
                        static_cast<double>(request.from_ns);
  const double shifted = std::max(shift(request.from_ns), shift(request.to_ns));
  if (shifted > 0 && 20 * shifted > length)
    hints.add(
        fmt::format("view '{}' counts whole buckets of {}, and only those that start in the time "
                    "range; align the range with them",
                    read.view.name, buckets.span.text));
}

Error groups_are_lost(const metadata::View& view, std::int64_t bucket_ns) {
  return {ErrorCode::kInvalidArgument,
          fmt::format("view '{}' has merged some groups of the bucket of {} into {}, and their "
                      "events are gone",
                      view.name, event::timestamp_text(bucket_ns), kOverflowKey),
          "leave that bucket out of the time range, or ask for totals, as in `stats sum(count)`; "
          "raise max_groups to keep all groups from now on"};
}

class ViewSource final : public query::Source {
 public:
  ViewSource(const ViewRead& read, const query::ScanRequest& request, query::Execution& execution)
      : layout_(read.layout),
        segments_(read.segments),
        execution_(execution),
        memory_(execution.memory),
        range_{std::max(layout_->buckets.ceil(request.from_ns),
                        retained_from_ns(read.view, *layout_, read.now_ns)),
               layout_->buckets.ceil(request.to_ns)} {
    choose_columns(request);
  }

  Result<> open(const ViewRead& read) {
    const metadata::ViewVersion& version = version_to_read(read);
    const Grouping grouping{*layout_, needs_groups_ ? UINT64_MAX : read.view.groups_max,
                            execution_.memory};
    TRY(add_key_filters(read));
    recent_ = TRY(read_unstored(read, grouping));
    if (needs_groups_) TRY(recount_overflowed(read, grouping));
    if (layout_->bucket_column.empty()) {
      recent_ = TRY(merge_all_buckets(version.parts));
    } else {
      TRY(add_units(version.parts));
      recent_ = TRY(merge_with_stored(grouping));
    }
    if (!memory_.resize(recent_.memory_bytes()))
      return query::out_of_memory(execution_.memory, "the view");
    add_hints(read);
    return {};
  }

  Result<std::optional<Rows>> next() override {
    const std::size_t number = next_++;
    if (number > units_.size() || is_stopped_) return std::optional<Rows>();
    take_turn();
    TRY(execution_.cancellation.check());
    // Each recent row goes with the first unit that is no newer, or else comes last.
    TimeRange share;
    if (number > 0) share.to_ns = units_[number - 1].first_ns;
    Rows stored;
    if (number < units_.size()) {
      const Unit& unit = units_[number];
      share.from_ns = unit.first_ns;
      stored = TRY(read_unit(unit, stored_fields_));
      if (has_recent_buckets(unit))
        stored = filter_buckets(stored, [this](std::int64_t ns) { return !is_recent(ns); });
    }
    const Rows rows = interleave({rows_in(recent_, share), stored});
    TRY(check_results(rows));
    Rows batch(rows.rows());
    for (const auto& [name, field] : outputs_) batch.set(name, shown_column(rows, field), true);
    batch.set_ordered(true);
    batch.set_sequence(number);
    rows_read_ += batch.rows();
    return std::optional(std::move(batch));
  }

  void stop() override { is_stopped_ = true; }
  Progress progress() const override {
    return {.events = rows_read_, .has_ended = next_ > units_.size()};
  }
  std::vector<std::string> known_fields() const override { return layout_->columns; }

 private:
  // A row group. A bucket may continue in the next one.
  struct Unit {
    std::shared_ptr<const segment::SegmentReader> reader;
    std::string object_key;
    std::size_t group;
    std::int64_t first_ns;
    std::int64_t last_ns;
  };

  void choose_columns(const query::ScanRequest& request) {
    const auto is_named = [&](std::string_view name) {
      return std::ranges::count(request.fields, name) > 0;
    };
    const bool is_ranged = request.from_ns != INT64_MIN || request.to_ns != INT64_MAX;
    if (!layout_->bucket_column.empty() || is_ranged || is_named(event::kTime))
      outputs_.emplace_back(event::kTime, event::kTime);
    for (const std::string& column : layout_->columns)
      if (request.all_fields || is_named(column))
        outputs_.emplace_back(column, stored_field(*layout_, column));
    for (std::size_t i = 0; i < layout_->states.size(); ++i)
      if (const std::string name = query::state_field(i); is_named(name))
        outputs_.emplace_back(name, name);
    for (const auto& [name, field] : outputs_) stored_fields_.insert(field);
    for (std::size_t i = 0; i < layout_->measures.size(); ++i) {
      const Layout::Measure& measure = layout_->measures[i];
      const std::string& function = measure.of_events.function;
      if (!stored_fields_.contains(value_field(*layout_, i)) ||
          (function != "values" && function != "perc" && function != "dc"))
        continue;
      checked_.push_back(&measure);
      stored_fields_.insert({query::state_field(measure.state), std::string(kEventsField)});
    }
    needs_groups_ = !request.sums_view_rows;
    for (std::size_t i = 0; i < layout_->keys.size(); ++i)
      if (stored_fields_.contains(key_field(i))) needs_groups_ = true;
  }

  // A stored result does not show whether it is an estimate, or was cut by an earlier release.
  Result<> check_results(const Rows& rows) const {
    const event::ColumnPtr events = rows.column_or_nulls(kEventsField);
    for (const Layout::Measure* measure : checked_) {
      const event::ColumnPtr states = rows.column_or_nulls(query::state_field(measure->state));
      for (std::size_t row = 0; row < rows.rows(); ++row) {
        if (states->view(row).is_null()) continue;
        std::string_view bytes = states->view(row).as_string();
        // Only a group of very many values can be either.
        constexpr std::int64_t kSmall = 1000;
        if (events->view(row).as_int() < kSmall && std::ssize(bytes) < kSmall) continue;
        const auto state = query::make_states(measure->of_events);
        TRY(state->decode_append(bytes));
        TRY(state->check_exact(0));
        state->hint_at_estimate(0, execution_.hints);
      }
    }
    return {};
  }

  // Takes the buckets that have an overflow group from their events instead.
  Result<> recount_overflowed(const ViewRead& read, const Grouping& grouping) {
    const metadata::ViewVersion& version = version_to_read(read);
    EventScan scan{.window = {{}, version.checkpoint}};
    for (const metadata::Delete& entry : metadata::pending_deletes(read.state))
      if (entry.hides_events() && version.applied.contains(entry.id))
        scan.hidden.push_back(entry.filter);
    for (const metadata::ViewPart& part : version.parts) {
      if (part.overflow_events == 0) continue;
      std::map<std::int64_t, std::uint64_t> counted;
      std::map<std::int64_t, std::uint64_t> overflowed;
      TRY(read_parts(segments_, {&part, 1}, range_, [&](const Rows& rows) {
        for (const auto& [ns, events] : events_by_bucket(rows)) counted[ns] += events;
        overflowed.merge(events_by_bucket(overflow_rows(rows)));
        return execution_.cancellation.check();
      }));
      if (overflowed.empty()) continue;
      scan.range = {overflowed.begin()->first, layout_->buckets.next(overflowed.rbegin()->first)};
      const Rows all = TRY(aggregate_events(grouping, read.events, scan));
      const Rows exact = filter_buckets(all, [&](auto ns) { return overflowed.contains(ns); });
      recent_ = TRY(merge_rows(grouping, TRY(without_deleted(exact)), recent_));
      if (!memory_.resize(recent_.memory_bytes()))
        return query::out_of_memory(execution_.memory, "the view");
      auto found = events_by_bucket(exact);
      for (const auto& [ns, events] : overflowed) {
        if (found[ns] != counted[ns]) return groups_are_lost(read.view, ns);
        recounted_.insert(ns);
      }
    }
    const Rows unsplit = overflow_rows(recent_);
    if (unsplit.rows() == 0) return {};
    return Error{
        ErrorCode::kInvalidArgument,
        fmt::format("view '{}' has no groups for an event in the bucket of {}, whose lists "
                    "make too many of them",
                    read.view.name, event::timestamp_text(bucket_times(unsplit).front())),
        "leave that bucket out of the time range, ask for totals, or group by fewer lists"};
  }

  Result<> add_key_filters(const ViewRead& read) {
    const metadata::ViewVersion& version = version_to_read(read);
    for (const metadata::Delete& entry : metadata::pending_deletes(read.state)) {
      if (!entry.hides_events() || version.applied.contains(entry.id) ||
          !layout_->reads(entry.filter.index))
        continue;
      if (auto filter = TRY(KeyFilter::make(*layout_, entry.filter)))
        key_filters_.push_back(*std::move(filter));
      for (std::size_t i = 0; i < layout_->keys.size(); ++i) stored_fields_.insert(key_field(i));
      execution_.hints.add(fmt::format(
          "view '{}' is being corrected after a delete, and may still count deleted events",
          read.view.name));
    }
    return {};
  }

  Result<Rows> read_unstored(const ViewRead& read, const Grouping& grouping) const {
    const metadata::ViewVersion& version = version_to_read(read);
    EventScan scan{.window = {version.checkpoint, read.view.readable_end(version, read.log_end)},
                   .range = range_,
                   .hidden = metadata::hiding_filters(read.state),
                   .includes_expired = version.phase != ViewPhase::kNew};
    const Rows added = TRY(aggregate_events(grouping, read.events, scan));
    if (version.phase != ViewPhase::kBackfilling) return added;
    scan.window = {{}, version.checkpoint};
    scan.range.from_ns = std::max(range_.from_ns, version.cursor_ns);
    scan.includes_expired = false;
    return merge_rows(grouping, TRY(aggregate_events(grouping, read.events, scan)), added);
  }

  Result<> add_units(const metadata::ViewParts& parts) {
    for (const metadata::ViewPart& part : std::views::reverse(parts)) {
      if (!range_.overlaps(part.first_bucket_ns, part.last_bucket_ns)) continue;
      TRY(execution_.cancellation.check());
      const auto reader = TRY(open_part(segments_, part));
      const auto& groups = reader->footer().row_groups;
      for (std::size_t i = 0; i < groups.size(); ++i)
        if (range_.overlaps(groups[i].time_min_ns, groups[i].time_max_ns))
          units_.push_back(
              {reader, part.object_key, i, groups[i].time_min_ns, groups[i].time_max_ns});
    }
    return {};
  }

  Result<Rows> merge_with_stored(const Grouping& grouping) {
    std::vector<Rows> stored;
    std::size_t bytes = 0;
    for (const Unit& unit : units_) {
      if (!has_recent_buckets(unit)) continue;
      TRY(execution_.cancellation.check());
      const std::vector<std::string> all = unit.reader->field_names(unit.group);
      const Rows rows = TRY(read_unit(unit, {all.begin(), all.end()}));
      stored.push_back(
          event::compact(filter_buckets(rows, std::bind_front(&ViewSource::is_recent, this))));
      bytes += stored.back().memory_bytes();
      if (!memory_.resize(bytes)) return query::out_of_memory(execution_.memory, "the view");
    }
    return merge_rows(grouping, interleave(std::move(stored)), recent_);
  }

  // The rows get the time of one of the buckets, which lets them pass the query's time range.
  Result<Rows> merge_all_buckets(const metadata::ViewParts& parts) const {
    ViewGroups groups({*layout_, UINT64_MAX, execution_.memory});
    std::optional<std::int64_t> time_ns;
    const auto add = [&](Rows rows) -> Result<> {
      TRY(execution_.cancellation.check());
      if (rows.rows() == 0) return {};
      if (!time_ns) time_ns = bucket_times(rows).front();
      rows.set(event::kTime, event::Column::timestamps(std::vector(rows.rows(), *time_ns)));
      return groups.add(rows);
    };
    const auto add_stored = [&](const Rows& rows) -> Result<> {
      return add(TRY(without_deleted(rows)));
    };
    TRY(add(recent_));
    TRY(read_parts(segments_, parts, range_, add_stored));
    return groups.rows();
  }

  void add_hints(const ViewRead& read) const {
    const metadata::View& view = read.view;
    const auto hint = [&](std::string_view text) {
      execution_.hints.add(fmt::format("view '{}' {}", view.name, text));
    };
    if (view.paused_ns != 0) {
      constexpr std::int64_t kSecondNs = 1'000'000'000;
      const std::int64_t seconds =
          std::max<std::int64_t>((read.now_ns - view.paused_ns) / kSecondNs, 1);
      hint(fmt::format("is paused, and {} behind", base::duration_text(seconds * kSecondNs)));
    }
    if (const auto missed = missed_range(view, *layout_, read.now_ns);
        missed && range_.overlaps(missed->from_ns, missed->to_ns - 1))
      hint("may lack events that expired while it was paused or failing; `lynxdb mv status " +
           view.name + "` has their times");
    if (layout_->parent && view.serving().phase <= ViewPhase::kBackfilling)
      hint("is still being built, and may lack buckets whose events have expired");
  }

  bool is_recent(std::int64_t ns) const {
    return std::ranges::binary_search(bucket_times(recent_), ns, std::greater());
  }

  bool has_recent_buckets(const Unit& unit) const {
    const auto times = bucket_times(recent_);
    const auto newest = std::ranges::lower_bound(times, unit.last_ns, std::greater());
    return newest != times.end() && *newest >= unit.first_ns;
  }

  Result<Rows> read_unit(const Unit& unit, const std::set<std::string>& fields) const {
    const Result<Rows> rows =
        unit.reader->read(unit.group, std::vector(fields.begin(), fields.end()));
    if (!rows) return part_failure(segments_, rows.error(), unit.object_key);
    return without_deleted(rows_in(*rows, range_));
  }

  Result<Rows> without_deleted(Rows rows) const {
    if (!recounted_.empty())
      rows = filter_buckets(rows, [this](std::int64_t ns) { return !recounted_.contains(ns); });
    for (const KeyFilter& filter : key_filters_) rows = TRY(filter.apply(rows));
    return rows;
  }

  void take_turn() const {
    const auto must_stop = [this] { return is_stopped_ || !execution_.cancellation.check(); };
    const base::StopScope stop(must_stop);
    query::TurnScope::take();
  }

  const LayoutPtr layout_;
  scan::SegmentOpener& segments_;
  query::Execution& execution_;
  base::MemoryReservation memory_;
  const TimeRange range_;
  std::vector<std::pair<std::string, std::string>> outputs_;  // Each name, and its stored column.
  std::set<std::string> stored_fields_{std::string(event::kTime)};
  std::vector<const Layout::Measure*> checked_;  // By check_results().
  std::vector<KeyFilter> key_filters_;
  bool needs_groups_ = true;          // An overflow group would change the query's result.
  std::set<std::int64_t> recounted_;  // Buckets whose stored rows `recent_` replaces.
  std::vector<Unit> units_;           // Newest first.
  Rows recent_;                       // The complete buckets that unstored events fall into.
  std::atomic<std::size_t> next_{0};
  std::atomic<std::uint64_t> rows_read_{0};
  std::atomic<bool> is_stopped_{false};
};

}  // namespace

std::int64_t retained_from_ns(const metadata::View& view, const Layout& layout,
                              std::int64_t now_ns) {
  return view.retention_ns == 0 ? INT64_MIN : layout.buckets.floor(now_ns - view.retention_ns);
}

std::optional<TimeRange> missed_range(const metadata::View& view, const Layout& layout,
                                      std::int64_t now_ns) {
  const std::int64_t retained_ns = retained_from_ns(view, layout, now_ns);
  TimeRange all{INT64_MAX, INT64_MIN};
  for (const metadata::ViewGap& gap : view.gaps)
    if (gap.to_ns > retained_ns && (gap.index.empty() || layout.reads(gap.index)))
      all = {std::min(all.from_ns, gap.from_ns), std::max(all.to_ns, gap.to_ns)};
  if (all.from_ns >= all.to_ns) return std::nullopt;
  return TimeRange{std::max(layout.buckets.floor(all.from_ns), retained_ns),
                   layout.buckets.ceil(all.to_ns)};
}

Result<query::SourcePtr> open_view_source(const ViewRead& read, const query::ScanRequest& request,
                                          query::Execution& execution) {
  const auto source = std::make_shared<ViewSource>(read, request, execution);
  // The parts of the log, and the segments, hold none of a view's rows.
  if (!request.window && request.wants_unflushed()) TRY(source->open(read));
  hint_at_partial_buckets(read, request, execution.hints);
  return query::SourcePtr(source);
}

}  // namespace lynxdb::views
