#include "services/materializer/version_update.h"

#include <algorithm>
#include <set>
#include <utility>

#include "query/views/key_filter.h"
#include "query/views/matching.h"
#include "query/views/projection.h"
#include "services/deletes/eraser.h"
#include "services/materializer/transitions.h"
#include "services/materializer/view_redaction.h"

namespace lynxdb::materializer {
namespace {

using views::Rows;
using views::TimeRange;

constexpr std::uint64_t kSmallSliceEvents = 5'000'000;
constexpr std::size_t kSmallSliceBytes = std::size_t{8} << 20U;
constexpr std::int64_t kExpiredKeptNs = 86'400'000'000'000;

// Groups go by their bucket and the text of their keys.
using GroupKeys = std::pair<std::int64_t, std::vector<std::optional<std::string>>>;

std::vector<GroupKeys> groups_of_rows(const views::Layout& layout, const Rows& rows) {
  std::vector<GroupKeys> groups;
  for (const std::int64_t ns : views::bucket_times(rows))
    groups.emplace_back(ns, GroupKeys::second_type(layout.keys.size()));
  for (std::size_t key = 0; key < layout.keys.size(); ++key) {
    const event::ColumnPtr values = rows.column_or_nulls(views::key_field(key));
    for (std::size_t row = 0; row < rows.rows(); ++row)
      if (!values->view(row).is_null()) groups[row].second[key] = event::text(values->view(row));
  }
  return groups;
}

std::map<GroupKeys, std::int64_t> events_by_group(const views::Layout& layout, const Rows& bucket) {
  std::vector<GroupKeys> groups = groups_of_rows(layout, bucket);
  std::map<GroupKeys, std::int64_t> counts;
  const event::ColumnPtr events = bucket.column_or_nulls(views::kEventsField);
  for (std::size_t row = 0; row < bucket.rows(); ++row)
    counts[std::move(groups[row])] += events->view(row).as_int();
  return counts;
}

// Totals can mislead: a key that was added later may hold lists, which count an event several
// times.
bool has_shrunken_group(const views::Layout& layout, const Rows& stored, const Rows& recounted) {
  // Which groups overflow depends on the order of the events.
  const auto overflowed = events_by_group(layout, views::overflow_rows(stored));
  const auto unnamed =
      static_cast<std::int64_t>(views::total_events(views::overflow_rows(recounted)));
  auto remaining = events_by_group(layout, recounted);
  return std::ranges::any_of(events_by_group(layout, stored), [&](const auto& group) {
    return !overflowed.contains(group.first) && remaining[group.first] + unnamed < group.second;
  });
}

// Those whose events are partly gone: expired, evicted by a size limit, or in a dropped index.
std::set<std::int64_t> incomplete_buckets(const views::Layout& layout, const Rows& stored,
                                          const Rows& recounted) {
  std::set<std::int64_t> buckets;
  auto remaining = views::events_by_bucket(recounted);
  for (const auto& [ns, events] : views::events_by_bucket(stored))
    if (remaining[ns] < events || has_shrunken_group(layout, views::rows_in(stored, {ns, ns + 1}),
                                                     views::rows_in(recounted, {ns, ns + 1})))
      buckets.insert(ns);
  return buckets;
}

// Even in an incomplete bucket, a group can be recomputed if all of its own events remain.
Rows recompute_complete_groups(const views::Layout& layout, const Rows& stored, const Rows& with,
                               const Rows& without) {
  if (with.rows() == 0) return stored;
  auto overflowed = views::events_by_bucket(views::overflow_rows(stored));
  overflowed.merge(views::events_by_bucket(views::overflow_rows(with)));
  auto counted = events_by_group(layout, stored);
  auto before = events_by_group(layout, with);
  auto after = events_by_group(layout, without);
  const auto select = [&](const Rows& rows, bool wants_recomputed) {
    std::vector<std::uint32_t> kept;
    std::uint32_t row = 0;
    for (const GroupKeys& group : groups_of_rows(layout, rows)) {
      const bool is_recomputed = !overflowed.contains(group.first) &&
                                 counted[group] == before[group] && after[group] < before[group];
      if (is_recomputed == wants_recomputed) kept.push_back(row);
      ++row;
    }
    return rows.take(kept);
  };
  return views::interleave({select(stored, false), select(without, true)});
}

// The buckets in which a key that a filter needs is empty, as it is for the events of a version
// that did not have it yet. Late events do have it.
struct UnkeyedBuckets {
  std::set<std::int64_t> throughout;
  std::set<std::int64_t> anywhere;
};

Result<UnkeyedBuckets> buckets_without_keys(const views::Layout& layout,
                                            const metadata::DeleteFilter& filter,
                                            const Rows& rows) {
  UnkeyedBuckets buckets;
  const auto times = views::bucket_times(rows);
  for (std::size_t key = 0; key < layout.keys.size(); ++key) {
    std::set<std::int64_t> empty;
    std::set<std::int64_t> filled;
    const event::ColumnPtr values = rows.column_or_nulls(views::key_field(key));
    for (std::size_t row = 0; row < times.size(); ++row)
      (values->view(row).is_null() ? empty : filled).insert(times[row]);
    if (empty.empty()) continue;
    views::Layout earlier = layout;
    earlier.keys.erase(earlier.keys.begin() + static_cast<std::ptrdiff_t>(key));
    if (TRY(views::KeyFilter::make(earlier, filter))) continue;
    for (const std::int64_t ns : empty)
      if (!filled.contains(ns)) buckets.throughout.insert(ns);
    buckets.anywhere.merge(empty);
  }
  return buckets;
}

// Otherwise the overflow group of its source view stays recognisable.
bool computes_with_keys(const views::Layout& layout) {
  return !layout.transforms.empty() || std::ranges::any_of(layout.keys, [](const spl2::ByKey& key) {
    return key.expr->kind != spl2::ExprKind::kField;
  });
}

}  // namespace

std::optional<std::int64_t> VersionUpdate::next_data_ns(TimeRange range) const {
  std::optional<std::int64_t> found;
  const auto note = [&](std::int64_t first_ns, std::int64_t last_ns) {
    if (range.from_ns < range.to_ns && range.overlaps(first_ns, last_ns))
      found = std::min(found.value_or(INT64_MAX), std::max(first_ns, range.from_ns));
  };
  const bool is_backfill = version.phase == metadata::ViewPhase::kBackfilling;
  for (const metadata::ViewPart& part : is_backfill ? version.history : version.parts)
    note(part.first_bucket_ns, part.last_bucket_ns);
  for (const auto& [name, index] : state.segments.indexes())
    if (is_backfill && layout().reads(name))
      for (const auto& [key, segment] : index.by_end)
        note(segment->time_min_ns, segment->time_max_ns);
  return found;
}

Result<bool> VersionUpdate::sweep(std::int64_t span_ns) {
  const views::Buckets& buckets = layout().buckets;
  const bool is_backfill = version.phase == metadata::ViewPhase::kBackfilling;
  TimeRange range = is_backfill ? TimeRange{retained_from_ns} : TimeRange{INT64_MAX, INT64_MIN};
  for (const metadata::DeleteFilter& filter : filters_of(state, version.correcting))
    range = {std::min(range.from_ns, buckets.floor(filter.from_ns)),
             std::max(range.to_ns, buckets.ceil(filter.to_ns))};
  range.from_ns = std::max(range.from_ns, version.cursor_ns);
  Rows rows;
  if (const auto first_ns = next_data_ns(range)) {
    const std::int64_t from_ns = buckets.floor(*first_ns);
    const std::int64_t to_ns =
        std::min(buckets.ceil(std::min(from_ns, INT64_MAX - span_ns) + span_ns), range.to_ns);
    rows = TRY(is_backfill ? backfill({from_ns, to_ns}) : correct({from_ns, to_ns}));
    range.from_ns = version.cursor_ns = to_ns;
  }
  if (!next_data_ns(range)) {
    version.phase = metadata::ViewPhase::kReady;
    version.applied.merge(std::exchange(version.correcting, {}));
    version.history_queries.clear();
    version.history.clear();
    version.history_skipped.clear();
    TRY(note_unretained_events());
  }
  return views::total_events(rows) < kSmallSliceEvents && rows.memory_bytes() < kSmallSliceBytes;
}

void VersionUpdate::note_skipped(const Skipped& skipped) const {
  for (const metadata::SkippedEvents& entry : skipped) add_skipped(entry, {}, version.skipped);
}

Result<> VersionUpdate::note_unretained_events() const {
  TimeRange range{.to_ns = retained_from_ns};
  if (!version.parts.empty())
    range.to_ns = std::min(range.to_ns, version.parts.front().first_bucket_ns);
  const storage::RetentionBorder all_hidden{INT64_MAX, {}};
  const ScanVisibility visibility{state, all_hidden, layout()};
  note_skipped(TRY(visibility.hidden_events(range, version.checkpoint)));
  return {};
}

Result<views::EventScan> VersionUpdate::recount_scan(const views::Layout& of,
                                                     const Skipped& skipped,
                                                     TimeRange range) const {
  const ScanVisibility visibility{state, border, of};
  auto hidden = TRY(visibility.filters_for(skipped, range));
  std::ranges::move(filters_of(state, version.applied), std::back_inserter(hidden));
  return views::EventScan{.window = {{}, version.checkpoint},
                          .range = range,
                          .hidden = std::move(hidden),
                          .border = &border};
}

Result<Rows> VersionUpdate::backfill(TimeRange slice) {
  const views::EventScan scan = TRY(recount_scan(layout(), {}, slice));
  Rows rows = TRY(views::aggregate_events(editor.grouping, events, scan));
  const ScanVisibility visibility{state, border, layout()};
  Skipped skipped = TRY(visibility.hidden_events(slice, version.checkpoint));
  // In this order: events that were complete in the later scan were so in the earlier one.
  if (!version.history.empty()) rows = TRY(with_history(scan, rows, skipped));
  note_skipped(skipped);
  TRY(editor.add(rows));
  return rows;
}

Result<Rows> VersionUpdate::with_history(const views::EventScan& scan, const Rows& rows,
                                         Skipped& skipped) const {
  const views::LayoutPtr donor = TRY(views::make_layout(version.history_queries));
  const bool is_parent =
      &version == &view.current && version.history_queries.size() + 1 == version.queries.size();
  const bool inherits = is_parent || views::can_inherit(*donor, layout());
  if (!inherits && view.may_drop_history) return rows;

  // Consent to a change of the query does not cover a damaged part, which a backup may replace.
  const bool gives_up_damage =
      view.may_drop_history &&
      (is_parent ? !view.next : version.queries == version.history_queries);
  // Hidden events that the donor counted are inherited, unless a damaged part is given up.
  if (inherits && !gives_up_damage)
    std::erase_if(skipped, [&](const metadata::SkippedEvents& hidden) {
      return std::ranges::none_of(version.history_skipped, std::bind_front(may_overlap, hidden));
    });

  const views::Grouping grouping{*donor, view.groups_max, editor.grouping.memory};
  const TimeRange range{donor->buckets.floor(scan.range.from_ns),
                        donor->buckets.ceil(scan.range.to_ns)};
  const views::EventScan recount = TRY(recount_scan(*donor, version.history_skipped, range));
  const views::PartEditor history{version.history, grouping, editor.segments, editor.objects, {}};
  if (gives_up_damage)
    std::erase_if(version.history, [&](const metadata::ViewPart& part) {
      const Result<> read = views::read_parts(editor.segments, {&part, 1}, recount.range,
                                              [](const Rows&) { return Result<>(); });
      return !read && read.error().code == ErrorCode::kCorruption;
    });
  const Rows stored = TRY(history.read(recount.range));
  if (stored.rows() == 0) return rows;
  const Rows recounted = TRY(views::aggregate_events(grouping, events, recount));
  std::set<std::int64_t> inherited;
  for (const std::int64_t ns : incomplete_buckets(*donor, stored, recounted))
    inherited.insert(layout().buckets.floor(ns));
  if (inherited.empty()) return rows;
  if (!is_parent && !view.may_drop_history && !views::keeps_history(*donor, layout()))
    return views::history_would_be_lost(view.name);

  for (const metadata::SkippedEvents& entry : version.history_skipped)
    add_skipped(entry, {*inherited.begin(), layout().buckets.next(*inherited.rbegin())}, skipped);
  const auto is_inherited = [&](std::int64_t ns) {
    return inherited.contains(layout().buckets.floor(ns));
  };
  if (is_parent && !view.may_drop_history && computes_with_keys(layout()) &&
      views::overflow_rows(views::filter_buckets(stored, is_inherited)).rows() > 0)
    return Error{ErrorCode::kInvalidArgument,
                 "the source view has merged groups whose events are gone, so their keys cannot be "
                 "filtered or computed with",
                 "group by its keys as they are, or use --force to go without those groups"};
  const views::Projection projection =
      TRY(is_parent ? views::Projection::from_parent(layout())
                    : views::Projection::from_version(*donor, layout()));
  views::ViewGroups groups(editor.grouping);
  const Rows projected = TRY(projection.apply(views::filter_buckets(stored, is_inherited)));
  TRY(groups.add(projected));
  return views::interleave({views::filter_buckets(rows, std::not_fn(is_inherited)), groups.rows()});
}

Result<Rows> VersionUpdate::correct(TimeRange slice) {
  const Rows stored = TRY(editor.read(slice));
  if (stored.rows() == 0) return stored;
  const views::EventScan before = TRY(recount_scan(layout(), version.skipped, slice));
  views::EventScan after = before;
  std::ranges::move(filters_of(state, version.correcting), std::back_inserter(after.hidden));
  Result<Rows> without = views::aggregate_events(editor.grouping, events, after);
  // As in backfill(), the scan that proves completeness comes second.
  const Result<Rows> with =
      without ? views::aggregate_events(editor.grouping, events, before) : without;
  if (!with && with.error().cause != ErrorCause::kCostlySearch) return with.error();
  // Release 0.11 stored buckets with events that are too costly to search. An erasure must not wait
  // for such a bucket, so it is corrected like one whose events are gone.
  if (!with) {
    const std::int64_t oldest_ns = views::bucket_times(stored).back();
    if (slice.from_ns < oldest_ns || slice.to_ns > layout().buckets.next(oldest_ns)) {
      for (const auto& [ns, count] : views::events_by_bucket(stored))
        TRY(correct({ns, layout().buckets.next(ns)}));
      return stored;
    }
  }
  const Rows nothing = views::filter_buckets(stored, [](std::int64_t /*ns*/) { return false; });
  const Rows& corrected = with ? *without : nothing;
  const Rows& recounted = with ? *with : nothing;
  const auto counts = views::events_by_bucket(stored);
  const std::set<std::int64_t> incomplete = incomplete_buckets(layout(), stored, recounted);
  const auto is_incomplete = [&](std::int64_t ns) { return incomplete.contains(ns); };
  const Rows counted = views::filter_buckets(recounted, is_incomplete);
  const Rows remaining = views::filter_buckets(corrected, is_incomplete);
  Rows older = recompute_complete_groups(layout(), views::filter_buckets(stored, is_incomplete),
                                         counted, remaining);
  bool is_redacted = false;
  for (const metadata::Delete& entry : metadata::pending_deletes(state)) {
    if (!version.correcting.contains(entry.id)) continue;
    older = TRY(correct_by_keys(entry, older, remaining));
    if (TRY(redact(entry, older, counted, remaining))) is_redacted = true;
  }
  const Rows rows =
      views::interleave({views::filter_buckets(corrected, std::not_fn(is_incomplete)), older});
  if (is_redacted || views::events_by_bucket(rows) != counts ||
      views::total_events(corrected) != views::total_events(recounted))
    TRY(editor.add(rows, slice));
  return stored;
}

Result<bool> VersionUpdate::redact(const metadata::Delete& entry, Rows& rows, const Rows& with,
                                   const Rows& without) const {
  if (rows.rows() == 0) return false;
  if (!erased.contains(entry.id))
    erased.emplace(entry.id, TRY(deletes::ErasedValues::of_filter(entry.filter)));
  const auto is_read = [this](std::string_view index) { return layout().reads(index); };
  const ViewRedaction redaction{
      editor.grouping, entry.filter, erased.at(entry.id), {state, editor.objects, is_read}, with,
      without};
  const std::optional<Rows> redacted = TRY(redact_groups(redaction, rows));
  if (redacted) rows = *redacted;
  return redacted.has_value();
}

Result<Rows> VersionUpdate::correct_by_keys(const metadata::Delete& entry, Rows rows,
                                            const Rows& remaining) {
  const auto filter = TRY(views::KeyFilter::make(layout(), entry.filter));
  const auto overflowed = views::events_by_bucket(views::overflow_rows(rows));
  UnkeyedBuckets unkeyed;
  if (filter && (version.number > 1 || layout().parent))
    unkeyed = TRY(buckets_without_keys(layout(), entry.filter, rows));
  const auto is_unkeyed = [&](std::int64_t ns) { return unkeyed.throughout.contains(ns); };
  if (filter) {
    const Rows undecided = views::filter_buckets(rows, is_unkeyed);
    rows = views::filter_buckets(rows, std::not_fn(is_unkeyed));
    // Events that arrived after the delete have the same keys. They are not added back where
    // another group may count them: the overflow, or one that was inherited without that key.
    const Rows later = TRY(filter->matching(remaining));
    auto added = views::events_by_bucket(later);
    auto removed = views::events_by_bucket(TRY(filter->matching(rows)));
    const auto is_exact = [&](std::int64_t ns) {
      return !overflowed.contains(ns) && added[ns] <= removed[ns];
    };
    rows = TRY(filter->apply(rows));
    rows = views::interleave({rows, undecided, views::filter_buckets(later, is_exact)});
  }
  const Rows left = views::filter_buckets(
      views::rows_in(rows, {layout().buckets.floor(entry.filter.from_ns), entry.filter.to_ns}),
      [&](std::int64_t ns) {
        return !filter || !filter->buckets().has(ns) || overflowed.contains(ns) ||
               unkeyed.anywhere.contains(ns);
      });
  if (left.rows() == 0) return rows;
  auto& ranges = version.uncorrected;
  std::erase_if(ranges, [&](const metadata::UncorrectedRange& range) {
    return !metadata::find_delete(state, range.delete_id);
  });
  auto range = std::ranges::find(ranges, entry.id, &metadata::UncorrectedRange::delete_id);
  if (range == ranges.end())
    range = ranges.insert(range, {entry.id, views::bucket_times(left).back()});
  range->to_ns = layout().buckets.next(views::bucket_times(left).front());
  return rows;
}

Result<bool> VersionUpdate::add_flushed(std::uint64_t events_max) {
  query::LogWindow window{version.checkpoint,
                          view.readable_end(version, deletes::flushed_offsets(state))};
  window.from.resize(window.to.size());
  std::uint64_t waiting = 0;
  for (std::size_t i = 0; i < window.to.size(); ++i) waiting += window.to[i] - window.from[i];
  const std::uint64_t steps = (waiting / events_max) + 1;
  for (std::size_t i = 0; i < window.to.size(); ++i)
    window.to[i] = window.from[i] + ((window.to[i] - window.from[i] + steps - 1) / steps);
  const views::EventScan scan{.window = window,
                              .range = {retained_from_ns},
                              .hidden = filters_of(state, version.applied),
                              .includes_expired = true};
  const Rows rows = TRY(views::aggregate_events(editor.grouping, events, scan));
  TRY(editor.add(rows));
  version.checkpoint = std::move(window.to);
  if (waiting > 0) TRY(note_unretained_events());
  return steps > 1;
}

// Reads leave expired buckets out, so the oldest part is rewritten only about once a day.
Result<> VersionUpdate::expire() {
  if (version.parts.empty() || retained_from_ns < INT64_MIN + kExpiredKeptNs) return {};
  const metadata::ViewPart& oldest = version.parts.front();
  if (oldest.last_bucket_ns >= retained_from_ns &&
      oldest.first_bucket_ns >= retained_from_ns - kExpiredKeptNs)
    return {};
  TRY(editor.add({}, TimeRange{.to_ns = retained_from_ns}));
  return note_unretained_events();
}

}  // namespace lynxdb::materializer
