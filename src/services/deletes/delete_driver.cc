#include <algorithm>
#include <limits>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "consensus/metadata/views.h"
#include "platform/base/check.h"
#include "platform/base/rare_path.h"
#include "platform/base/runtime.h"
#include "platform/base/stop_scope.h"
#include "services/deletes/own_records.h"
#include "services/deletes/steps.h"
#include "services/deletes/stored_labels.h"
#include "storage/backup/restore.h"
#include "storage/store/store.h"

namespace lynxdb::deletes {
namespace {

using metadata::DeletePhase;

// After this long, progress is stored and the next delete gets its turn.
constexpr std::chrono::seconds kRewriteTurn{2};
// A turn may take this much longer for segments that have been searched already.
constexpr std::chrono::seconds kRewriteOvertime{20};
constexpr std::chrono::seconds kSearchIntervalMax{30};
// As in services/alerts/former_names.h, on which this module does not depend.
constexpr std::string_view kFormerRuleNamesKind = "_alert_names";

std::string driver_step_name(const metadata::Delete& entry) { return "delete " + entry.id; }

// Someone may have edited a definition to take the erased text out of it. Runs before the
// metadata's history is scrubbed, so that no copy stays there either.
Result<> remove_earlier_texts(metadata::MetadataStore& store, std::string_view kind) {
  const metadata::StatePtr state = store.state();
  std::vector<metadata::RecordChange> changes;
  std::size_t bytes = 0;
  for (const metadata::RecordPtr& record : state->records.list(kind)) {
    changes.push_back(
        {.action = metadata::RecordChange::Action::kDelete,
         .record = {.kind = record->kind, .name = record->name, .audience = record->audience}});
    bytes += record->name.size() + record->audience.size();
    if (bytes < store.command_bytes_max() / 4) continue;
    TRY(change_records(store, std::exchange(changes, {})));
    bytes = 0;
  }
  if (!changes.empty()) TRY(change_records(store, std::move(changes)));
  return {};
}

}  // namespace

Pace DeleteDriver::step() {
  const std::vector<metadata::Delete> deletes = pending_deletes(*parts_.metadata.state());
  std::erase_if(sweeps_, [&](const auto& sweep) {
    return std::ranges::count(deletes, sweep.first, &metadata::Delete::revision) == 0;
  });
  std::erase_if(labels_, [&](const auto& labels) {
    const auto entry = std::ranges::find(deletes, labels.first, &metadata::Delete::id);
    return entry == deletes.end() || entry->phase > DeletePhase::kPurging;
  });
  Pace pace = Pace::kIdle;
  std::set<std::string> driven;
  for (const metadata::Delete& entry : deletes) {
    if (!parts_.store.erasure().is_in_charge()) break;
    const Result<Pace> advanced = advance(entry);
    if (base::must_stop()) break;
    driven.insert(driver_step_name(entry));
    track_stall(entry, advanced);
    if (advanced) pace = std::max(pace, *advanced);
    // A merge, an undo or another leader was faster, and the next step starts from its result.
    if (!advanced && advanced.error().code == ErrorCode::kConflict &&
        entry.phase != DeletePhase::kRewriting)
      continue;
    report(entry, advanced ? Result<>() : Result<>(advanced.error()));
  }
  stalls_.keep_only(driven);
  return pace;
}

// A running node that is blocked reports that itself.
void DeleteDriver::track_stall(const metadata::Delete& entry, const Result<Pace>& outcome) {
  const std::string step = driver_step_name(entry);
  if (!outcome) return stalls_.block(step, outcome.error());
  if (entry.needs_nodes())
    for (const metadata::UncleanNode& node : unclean_nodes(*parts_.metadata.state(), entry))
      if (node.is_down)
        return stalls_.block(step, {ErrorCode::kUnavailable, "node " + node.name + " is down",
                                    "start it, or remove it from the cluster"});
  stalls_.unblock(step);
}

Result<Pace> DeleteDriver::advance(metadata::Delete entry) {
  if (entry.phase == DeletePhase::kDone)
    return Error{ErrorCode::kCorruption, "its record is both pending and done"};
  if (entry.needs_nodes()) return sweep(entry);
  if (entry.phase == DeletePhase::kRewriting) return rewrite_some(std::move(entry));
  if (!entry.is_immediate && parts_.store.erasure().now().earliest_ns() < entry.erase_at_ns)
    return Pace::kIdle;
  if (backup::is_expiry_paused(*parts_.metadata.state()))
    return Error{ErrorCode::kUnavailable, "nothing is erased while a restore is unfinished",
                 "run `lynxdb restore --finish`"};
  // Otherwise it could neither finish nor be undone, and its index could not be searched.
  if (auto matcher = scan::DeleteMatcher::compile(entry.filter); !matcher)
    return Error{matcher.error().code, matcher.error().message,
                 "run `lynxdb deletes " + entry.id + " --undo`, and delete with another filter"};
  metadata::Delete next = entry;
  next.phase = DeletePhase::kRewriting;
  return store(entry, next);
}

// Segments are checked in the order of their ids. A merge gives its output a higher id than any
// before, so events that it moves are met again.
Result<Pace> DeleteDriver::rewrite_some(metadata::Delete entry) {
  TRY(metadata::check_views_corrected(parts_.metadata.state()->records, entry.id));
  if (!labels_.contains(entry.id)) {
    ErasedValues labels = TRY(erased_labels(parts_, entry.filter));
    TRY(store_labels(parts_.metadata, parts_.store.erasure().objects(), entry, labels));
    // At once, because below level 11 a restart forgets them.
    if (!labels.empty()) TRY(redact_own_records(parts_, labels, false));
    labels_.emplace(entry.id, std::move(labels));
  }
  metadata::Delete recorded = entry;
  const auto until = base::steady_now() + kRewriteTurn;
  const auto segments = unchecked_segments(*parts_.metadata.state(), entry);
  RowSelector selector(TRY(scan::DeleteMatcher::compile(entry.filter)));
  constexpr std::size_t kBatch = storage::kSegmentSearchesMax;
  std::vector<bool> is_affected;
  for (std::size_t i = 0; i < segments.size(); ++i) {
    if (i % kBatch == 0) {
      if (i > 0 && base::steady_now() >= until) return store(recorded, entry);
      is_affected = TRY(parts_.store.erasure().find_affected(
          std::span(segments).subspan(i, std::min(kBatch, segments.size() - i)), selector.match()));
    }
    const metadata::SegmentPtr& segment = segments[i];
    if (!is_affected[i % kBatch]) {
      entry.next_segment = segment->id.next();
      continue;
    }
    metadata::Delete next = entry;
    next.next_segment = segment->id.next();
    const Result<bool> was_rewritten =
        parts_.store.erasure().rewrite(*segment, selector.match(), [&](std::uint64_t rows) {
          next.erased_events += rows;
          ++next.rewritten_segments;
          next.rewritten_bytes += segment->size_bytes;
          return update_delete(recorded, next);
        });
    if (!was_rewritten) {
      base::reached<"delete: rewrite failed">();
      const bool is_gone = !parts_.metadata.state()->segments.contains(segment->id);
      return is_gone ? Result<Pace>(Pace::kAtOnce) : was_rewritten.error();
    }
    entry = std::move(next);
    if (*was_rewritten) {
      base::reached<"delete: segment rewritten">();
      const std::optional<metadata::Delete> stored =
          find_delete(*parts_.metadata.state(), entry.id);
      if (!stored || stored->next_segment != entry.next_segment ||
          stored->phase != DeletePhase::kRewriting)
        return Pace::kAtOnce;
      entry = recorded = *stored;
      if (base::steady_now() >= until + kRewriteOvertime) return Pace::kAtOnce;
    }
  }
  // Only a state whose segments were all clean proves that later merges are, too.
  if (unchecked_segments(*parts_.metadata.state(), entry).empty())
    entry.phase = DeletePhase::kPurging;
  return store(recorded, entry);
}

// The shared leftovers go as soon as the live nodes are clean. They are looked for again when an
// absent node is back, because it may have finished an old upload.
Result<Pace> DeleteDriver::sweep(const metadata::Delete& entry) {
  const metadata::StatePtr state = parts_.metadata.state();
  Sweep& sweep = sweeps_.try_emplace(entry.revision, Sweep{state}).first->second;
  const std::vector<metadata::UncleanNode> unclean = unclean_nodes(*state, entry);
  if (!std::ranges::all_of(unclean, &metadata::UncleanNode::is_down)) return Pace::kWaiting;
  if (!unclean.empty() && sweep.was_done_early) return Pace::kIdle;
  if (!TRY(try_shared_leftovers(entry, sweep))) return Pace::kWaiting;
  sweep.was_done_early = true;
  if (!unclean.empty()) return Pace::kIdle;
  if (entry.phase == DeletePhase::kPurging) {
    TRY(remove_earlier_texts(parts_.metadata, metadata::kDefinitionVersionKind));
    TRY(remove_earlier_texts(parts_.metadata, kFormerRuleNamesKind));
    TRY(remove_label_records(parts_.metadata, entry.id));
    metadata::Delete next = entry;
    next.forget_filter();
    return store(entry, next);
  }
  LYNXDB_CHECK(entry.phase == DeletePhase::kScrubbing);
  TRY(change_records(parts_.metadata, finish_delete(*state, entry, parts_.clock.wall_ns())));
  base::reached<"delete: finished">();
  hooks_.on_finished(entry);
  return Pace::kIdle;
}

// False while uploads are under way. A search lists the whole index, so a long wait repeats it less
// and less often.
Result<bool> DeleteDriver::try_shared_leftovers(const metadata::Delete& entry, Sweep& sweep) {
  const base::Clock::Monotonic now = parts_.clock.monotonic();
  if (sweep.wait && now < sweep.wait->retry_at) return sweep.wait->reason;
  // First, because an upload that completes becomes a leftover.
  if (!TRY(sweep.uploads.step(parts_.store.erasure().objects(), parts_.clock)))
    return sweep.wait ? Result<bool>(sweep.wait->reason) : false;
  const base::Clock::Monotonic began = sweep.wait ? sweep.wait->began : now;
  sweep.wait.reset();
  const Result<> removed = remove_shared_leftovers(entry, *sweep.since);
  if (removed) return true;
  if (removed.error().code == ErrorCode::kOverloaded)
    sweep.wait = Sweep::Wait{removed.error(), began,
                             std::min(now + (now - began) / 10, now + kSearchIntervalMax)};
  return removed.error();
}

Result<> DeleteDriver::remove_shared_leftovers(const metadata::Delete& entry,
                                               const metadata::State& since) {
  const storage::Erasure& erasure = parts_.store.erasure();
  if (entry.phase == DeletePhase::kPurging) {
    RowSelector selector(TRY(scan::DeleteMatcher::compile(entry.filter)));
    metadata::DeleteFilter unbounded = entry.filter;
    std::ranges::fill(unbounded.ends, std::numeric_limits<metadata::Offset>::max());
    RowSelector at_any_offset(TRY(scan::DeleteMatcher::compile(unbounded)));
    // A request time in the future came from a wrong clock. Only the deadline was corrected since.
    const std::int64_t requested_ns =
        entry.filter.now_ns > parts_.clock.wall_ns() ? entry.erase_at_ns : entry.filter.now_ns;
    TRY(erasure.remove_unlisted(entry.filter.index,
                                {.erased = selector.match(),
                                 .at_any_offset = at_any_offset.match(),
                                 .requested_ns = requested_ns},
                                since));
    return redact_records_of(entry);
  }
  if (TRY(has_label_objects(erasure.objects(), entry.id)))
    TRY(erasure.check_no_backups_before(since.version));
  TRY(remove_label_objects(erasure.objects(), entry.id));
  TRY(parts_.metadata.forget_history(metadata::History::kShared));
  return erasure.forget_manifests(entry.cluster_id != parts_.metadata.state()->cluster_id);
}

// Every node has stored its waiting records by now, and clears its log and caches once more later.
Result<> DeleteDriver::redact_records_of(const metadata::Delete& entry) {
  TRY(hooks_.flush());
  ErasedValues values = TRY(ErasedValues::of_filter(entry.filter));
  const metadata::StatePtr state = parts_.metadata.state();
  if (!values.empty() && TRY(has_own_records_with(parts_, values)))
    TRY(values.drop_surviving({*state, parts_.store.erasure().objects()}));
  if (const auto labels = labels_.find(entry.id); labels != labels_.end())
    TRY(values.add(labels->second.values()));
  TRY(add_stored_labels(*state, parts_.store.erasure().objects(), entry.id, values));
  return values.empty() ? Result<>() : redact_own_records(parts_, values, true);
}

Result<Pace> DeleteDriver::store(const metadata::Delete& before, const metadata::Delete& after) {
  TRY(change_records(parts_.metadata, {update_delete(before, after)}));
  return Pace::kAtOnce;
}

void DeleteDriver::report(const metadata::Delete& entry, const Result<>& outcome) {
  const metadata::StatePtr state = parts_.metadata.state();
  const metadata::DeleteNote note{.problem = problem_text(outcome)};
  if (note == delete_note(*state, entry.id) ||
      state->records.find(metadata::kDeletesKind, entry.id) == nullptr)
    return;
  if (!change_records(parts_.metadata, {put_delete_note(entry.id, note)}) || outcome) return;
  parts_.log(base::Severity::kWarning, "delete " + entry.id + " is waiting: " + note.problem);
}

}  // namespace lynxdb::deletes
