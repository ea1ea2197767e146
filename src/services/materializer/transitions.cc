#include "services/materializer/transitions.h"

#include <algorithm>
#include <map>
#include <utility>

#include "consensus/metadata/safety_records.h"
#include "query/views/layout.h"
#include "services/deletes/eraser.h"

namespace lynxdb::materializer {
namespace {

using metadata::ViewPhase;
using metadata::ViewVersion;
using HidingDeletes = std::map<std::string, metadata::Delete>;

bool can_be_undone(const metadata::Delete& entry) {
  return entry.phase == metadata::DeletePhase::kHidden;
}

void begin_from_events(const metadata::State& state, const HidingDeletes& hiding,
                       metadata::View& view) {
  ViewVersion& version = view.current;
  version.phase = ViewPhase::kBackfilling;
  version.checkpoint = view.readable_end(version, deletes::flushed_offsets(state));
  for (const auto& [id, entry] : hiding)
    if (!can_be_undone(entry)) version.applied.insert(id);
}

void begin_from_history(const ViewVersion& donor, const HidingDeletes& hiding,
                        ViewVersion& version) {
  if (donor.phase == ViewPhase::kNew) return;
  version.phase = ViewPhase::kBackfilling;
  version.checkpoint = donor.checkpoint;
  for (const auto& [id, entry] : hiding)
    if (!can_be_undone(entry) && donor.applied.contains(id)) version.applied.insert(id);
  version.uncorrected = donor.uncorrected;
  version.history_queries = donor.queries;
  version.history = donor.parts;
  version.history_skipped = donor.skipped;
  if (donor.phase == ViewPhase::kBackfilling)
    version.history_skipped.push_back(
        {.from_ns = donor.cursor_ns, .to_ns = INT64_MAX, .ends = donor.checkpoint});
}

// An erasure waits for every version, and a backfill heeds only the deletes that it began with. So
// one that is stuck begins again, which also takes it past an event that was deleted to free it.
Result<> restart_stuck_backfill(const HidingDeletes& hiding, const ViewVersion* donor,
                                ViewVersion& version) {
  if (version.phase != ViewPhase::kBackfilling) return {};
  const views::LayoutPtr layout = TRY(views::make_layout(version.queries));
  const auto is_missed = [&](const auto& entry) {
    return !can_be_undone(entry.second) && !version.applied.contains(entry.first) &&
           layout->reads(entry.second.filter.index) &&
           (donor == nullptr || donor->applied.contains(entry.first));
  };
  if (std::ranges::any_of(hiding, is_missed))
    version = {
        .number = version.number, .queries = version.queries, .started_ns = version.started_ns};
  return {};
}

// Discards it after an undo, and makes it current once nothing that it hides can come back.
void settle_masked(const HidingDeletes& hiding, metadata::View& view) {
  std::set<std::string> own = view.masked->applied;
  own.insert(view.masked->correcting.begin(), view.masked->correcting.end());
  for (const std::string& id : view.current.applied) own.erase(id);
  const auto is_hiding = [&](const std::string& id) { return hiding.contains(id); };
  const auto is_final = [&](const std::string& id) { return !can_be_undone(hiding.at(id)); };
  if (own.empty() || !std::ranges::all_of(own, is_hiding))
    view.masked.reset();
  else if (view.masked->phase == ViewPhase::kReady && std::ranges::all_of(own, is_final) &&
           std::ranges::includes(view.masked->applied, view.current.applied))
    view.current = *std::exchange(view.masked, std::nullopt);
}

Result<> begin_correction(const HidingDeletes& hiding, bool hides_all, ViewVersion& version) {
  std::erase_if(version.applied, [&](const std::string& id) { return !hiding.contains(id); });
  if (version.phase == ViewPhase::kNew || version.applied.size() == hiding.size()) return {};
  const views::LayoutPtr layout = TRY(views::make_layout(version.queries));
  for (const auto& [id, entry] : hiding) {
    if (!layout->reads(entry.filter.index)) version.applied.insert(id);
    if (version.phase == ViewPhase::kReady && !version.applied.contains(id) &&
        (hides_all || !can_be_undone(entry)))
      version.correcting.insert(id);
  }
  if (version.phase != ViewPhase::kReady || version.correcting.empty()) return {};
  version.phase = ViewPhase::kCorrecting;
  version.cursor_ns = INT64_MIN;
  return {};
}

}  // namespace

Result<std::vector<metadata::RecordChange>> make_transitions(const metadata::State& state,
                                                             metadata::View& view, bool is_stuck) {
  TRY(metadata::check_hiding_records(state));
  HidingDeletes hiding;
  for (const metadata::Delete& entry : metadata::pending_deletes(state))
    if (entry.hides_events()) hiding.emplace(entry.id, entry);

  if (is_stuck && !view.error.empty() && !view.retired) {
    TRY(restart_stuck_backfill(hiding, nullptr, view.current));
    if (view.next) TRY(restart_stuck_backfill(hiding, &view.current, *view.next));
  }
  std::vector<metadata::RecordChange> conditions;
  if (view.current.phase == ViewPhase::kNew) {
    if (const auto record = state.records.find(metadata::kViewStateKind, view.source_view)) {
      const metadata::View parent = TRY(metadata::decode_view(*record));
      if (!parent.next && parent.current.phase == ViewPhase::kReady)
        begin_from_history(parent.current, hiding, view.current);
      else if (!parent.error.empty())
        return Error{ErrorCode::kUnavailable, "its source view '" + parent.name + "' is failing",
                     "repair that view first"};
      if (view.current.phase != ViewPhase::kNew) view.gaps = parent.gaps;
      // Its parts may be deleted once it has replaced them.
      conditions.push_back({.action = metadata::RecordChange::Action::kCheck,
                            .record = {.kind = record->kind, .name = record->name},
                            .expected = record->revision});
    } else {
      begin_from_events(state, hiding, view);
    }
  }
  // The new version would have to repeat a correction, so it waits for one unless that is stuck.
  if (view.next && view.next->phase == ViewPhase::kNew && view.current.history.empty() &&
      (view.current.phase != ViewPhase::kCorrecting || !view.error.empty()))
    begin_from_history(view.current, hiding, *view.next);
  if (view.next) TRY(begin_correction(hiding, false, *view.next));
  if (view.next && view.next->phase == ViewPhase::kReady) {
    view.current = *std::exchange(view.next, std::nullopt);
    view.may_drop_history = false;  // The consent was for this rebuild.
    view.masked.reset();
  }
  if (view.masked) settle_masked(hiding, view);
  TRY(begin_correction(hiding, false, view.current));
  if (!view.masked && view.current.phase == ViewPhase::kReady &&
      view.current.applied.size() < hiding.size())
    view.masked = view.current;
  if (view.masked) TRY(begin_correction(hiding, true, *view.masked));
  return conditions;
}

std::vector<metadata::DeleteFilter> filters_of(const metadata::State& state,
                                               const std::set<std::string>& ids) {
  std::vector<metadata::DeleteFilter> filters;
  for (const metadata::Delete& entry : metadata::pending_deletes(state))
    if (entry.hides_events() && ids.contains(entry.id)) filters.push_back(entry.filter);
  return filters;
}

}  // namespace lynxdb::materializer
