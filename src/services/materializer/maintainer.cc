#include "services/materializer/maintainer.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "consensus/metadata/index_drops.h"
#include "platform/base/random_id.h"
#include "platform/base/stop_scope.h"
#include "platform/retention/history.h"
#include "query/views/view_source.h"
#include "services/materializer/transitions.h"
#include "services/materializer/version_update.h"
#include "storage/backup/restore.h"

namespace lynxdb::materializer {
namespace {

using namespace std::chrono_literals;

constexpr auto kIdlePause = 250ms;
constexpr auto kSweepStep = 4s;
constexpr auto kLastingFailure = 60s;
constexpr std::int64_t kSweepSpanMinNs = 1'000'000'000;
constexpr std::int64_t kSweepSpanMaxNs = 366 * 86'400'000'000'000;
constexpr std::uint64_t kStepEventsMin = 1000;
constexpr std::size_t kPartIdDigits = 16;
constexpr std::size_t kViewErrorBytesMax = 1000;

// In the order of urgency.
std::vector<metadata::ViewVersion*> versions_to_update(metadata::View& view) {
  std::vector<metadata::ViewVersion*> all;
  if (view.masked) all.push_back(&*view.masked);
  all.push_back(&view.current);
  if (view.next) all.push_back(&*view.next);
  return all;
}

// Expiry does not wait for a failing view, so the old version may have counted events that the new
// one can no longer read. Starting again inherits their buckets.
bool restart_outrun_version(metadata::View& view) {
  if (!view.next || view.next->checkpoint == view.current.checkpoint) return false;
  view.next = metadata::ViewVersion{.number = view.next->number,
                                    .queries = view.next->queries,
                                    .started_ns = view.next->started_ns};
  return true;
}

}  // namespace

void Maintainer::start() {
  thread_.start([this] { return step() ? 1ms : kIdlePause; });
}

bool Maintainer::step() {
  const metadata::Records records = parts_.metadata.state()->records;
  std::erase_if(paces_, [&](const auto& pace) {
    return metadata::find_view_record(records, pace.first) == nullptr;
  });
  const auto must_stop = [this] { return is_stopping_.load(); };
  const base::StopScope scope(must_stop);
  bool has_more = false;
  for (const metadata::RecordPtr& listed : metadata::view_records(records)) {
    if (is_stopping_ || (parts_.is_in_charge && !parts_.is_in_charge())) {
      paces_.clear();
      return false;
    }
    const metadata::StatePtr state = parts_.metadata.state();
    const metadata::RecordPtr record = state->records.find(listed->kind, listed->name);
    if (record == nullptr) continue;
    Pace& pace = paces_[record->name];
    if (pace.idle_in == state->version && parts_.clock.monotonic() < pace.idle_until) continue;
    const Result<metadata::View> view = metadata::decode_view(*record);
    if (!view) continue;  // Reported among the unreadable records.
    if (pace.revision != view->revision) pace = {.revision = view->revision};
    if (pace.failed && parts_.clock.monotonic() - *pace.failed < (view->error.empty() ? 1s : 10s))
      continue;
    const Result<bool> advanced = advance(*state, *view, pace);
    if (!advanced) note_failure(*view, advanced.error(), pace);
    if (advanced && !*advanced) {
      pace.idle_in = state->version;
      pace.idle_until = parts_.clock.monotonic() + (parts_.store_interval / 5);
    }
    has_more = has_more || (advanced && *advanced);
  }
  return has_more;
}

Result<bool> Maintainer::advance(const metadata::State& state, const metadata::View& stored,
                                 Pace& pace) {
  if (TRY(follow_grace(state, stored))) return true;
  metadata::View view = stored;
  std::vector<metadata::RecordChange> changes = TRY(make_transitions(state, view, pace.is_stuck));
  const auto now = parts_.clock.monotonic();
  // A version that fails must not hold up the others: the old one still serves.
  std::optional<Error> failure;
  if (view == stored) {
    const bool is_due = !pace.stored || now - *pace.stored >= parts_.store_interval;
    bool is_behind = false;
    for (metadata::ViewVersion* version : versions_to_update(view)) {
      if (version->phase == metadata::ViewPhase::kNew ||
          (version->phase == metadata::ViewPhase::kReady && !is_due))
        continue;
      const metadata::ViewVersion before = *version;
      const Result<bool> updated = update(state, view, *version, pace);
      is_behind = is_behind || !updated || *updated;
      if (updated) continue;
      *version = before;
      failure = updated.error();
    }
    if (is_due && !is_behind && view.current.checkpoint != stored.current.checkpoint)
      pace.stored = now;
    if (!failure) view.error.clear();
  }
  // Only once, or a long backfill that fails now and then would never end.
  const bool restarts = !stored.error.empty() && view.error.empty() && !pace.has_restarted_next &&
                        restart_outrun_version(view);
  // Work that was told to stop may have left anything in its results.
  if (is_stopping_) return false;
  const bool has_changed = view != stored;
  if (has_changed) {
    changes.push_back(put_view(view));
    const auto after = metadata::change_records(parts_.metadata, std::move(changes));
    if (!after) {
      pace.stored.reset();
      return after.error();
    }
    // Someone else may have changed it again already.
    const auto record = metadata::find_view_record((*after)->records, view.name);
    if (record == nullptr || record->body != put_view(view).record.body) return true;
    pace.revision = view.revision = record->revision;
    pace.has_restarted_next |= restarts;
  }
  if (failure)
    note_failure(view, *failure, pace);
  else
    pace.failed = pace.failing_since = std::nullopt;
  return has_changed;
}

Result<bool> Maintainer::follow_grace(const metadata::State& state, metadata::View view) const {
  if (!view.retired) return false;
  const retention::Now now = parts_.now();
  if (!now.is_known) return false;
  if (view.retired->until_ns == 0) {
    view.retired->until_ns =
        retention::grace_end_ns(now.latest_ns(), std::chrono::nanoseconds(view.retired->grace_ns));
    TRY(metadata::change_records(parts_.metadata, {put_view(view)}));
    return true;
  }
  if (now.earliest_ns() < view.retired->until_ns || backup::is_expiry_paused(state)) return false;
  TRY(metadata::change_records(parts_.metadata, {remove_view(view)}));
  parts_.log(base::Severity::kInfo,
             fmt::format("deleted the kept history of view '{}' after its grace period",
                         view.defined_name()));
  return true;
}

Result<bool> Maintainer::update(const metadata::State& state, const metadata::View& view,
                                metadata::ViewVersion& version, Pace& pace) {
  const views::LayoutPtr layout = TRY(views::make_layout(version.queries));
  const std::int64_t now_ns = parts_.now().earliest_ns();
  const bool expires =
      !view.retired && now_ns > view.keep_until_ns && !backup::is_expiry_paused(state);
  base::MemoryBudget memory(parts_.memory_bytes, parts_.memory_pool);
  const auto new_key = [&] {
    return view_part_key(state.cluster_id, view, base::random_id().substr(0, kPartIdDigits));
  };
  const retention::PolicyPtr policy = parts_.policy();
  // A first backfill also counts what has expired since it was asked for. Expiry waits for it.
  const bool is_first = version.phase == metadata::ViewPhase::kBackfilling &&
                        &version == &view.current && view.source_view.empty();
  const std::int64_t seen_ns =
      is_first && version.started_ns > 0 ? std::min(version.started_ns, now_ns) : now_ns;
  std::erase_if(pace.erased, [&](const auto& values) {
    const auto entry = metadata::find_delete(state, values.first);
    return !entry || !entry->hides_events();
  });
  VersionUpdate update{
      .state = state,
      .view = view,
      .version = version,
      .editor = {version.parts,
                 {*layout, view.groups_max, memory},
                 parts_.segments,
                 parts_.objects,
                 new_key,
                 parts_.sizes},
      .events = parts_.events,
      .border = storage::border_at(policy ? policy->enforced : retention::Rules(), seen_ns),
      .retained_from_ns = expires ? views::retained_from_ns(view, *layout, now_ns) : INT64_MIN,
      .erased = pace.erased};
  bool is_behind = false;
  if (version.phase == metadata::ViewPhase::kReady) {
    is_behind = TRY(update.add_flushed(pace.events_max));
    if (is_behind) pace.events_max = std::min(pace.events_max * 5 / 4, Pace().events_max);
    TRY(update.expire());
  } else {
    // The other views wait meanwhile, and a selective filter scans much for few rows.
    const auto began = parts_.clock.monotonic();
    const bool was_small = TRY(update.sweep(pace.sweep_span_ns));
    // After an undrop between its two scans, a recount would vouch for an incomplete result.
    if (parts_.metadata.state()->records.revision(metadata::kDropsKind) !=
        state.records.revision(metadata::kDropsKind))
      return Error{ErrorCode::kUnavailable, "an index was just dropped or restored"};
    const auto took = parts_.clock.monotonic() - began;
    if (was_small && took < kSweepStep / 2)
      pace.sweep_span_ns = std::min(2 * pace.sweep_span_ns, kSweepSpanMaxNs);
    if (took > 2 * kSweepStep)
      pace.sweep_span_ns = std::max(pace.sweep_span_ns / 2, kSweepSpanMinNs);
  }
  TRY(update.editor.compact());
  forget_deleted_events(state.segments, version.skipped);
  return is_behind;
}

void Maintainer::note_failure(metadata::View view, const Error& error, Pace& pace) {
  if (is_stopping_) return;
  pace.failed = parts_.clock.monotonic();
  pace.is_stuck = error.cause == ErrorCause::kCostlySearch;
  if (!pace.failing_since) pace.failing_since = pace.failed;
  if (error.code == ErrorCode::kOutOfBudget || error.code == ErrorCode::kTimeout) {
    pace.sweep_span_ns = std::max(pace.sweep_span_ns / 4, kSweepSpanMinNs);
    pace.events_max = std::max(pace.events_max / 4, kStepEventsMin);
  }
  if (!view.error.empty() || (error.code != ErrorCode::kInvalidArgument &&
                              *pace.failed - *pace.failing_since < kLastingFailure))
    return;
  view.error = error.one_line();
  view.error.resize(std::min(view.error.size(), kViewErrorBytesMax));
  const auto after = metadata::change_records(parts_.metadata, {put_view(view)});
  if (!after) return;
  pace.revision = (*after)->records.revision(view.retired ? metadata::kRetiredViewKind
                                                          : metadata::kViewStateKind);
  parts_.log(base::Severity::kError,
             fmt::format("view '{}' is failing: {}", view.name, view.error));
}

}  // namespace lynxdb::materializer
