#include "storage/store/expiry.h"

#include <algorithm>
#include <span>
#include <utility>

#include "consensus/metadata/expiry_plan.h"
#include "consensus/metadata/immutable.h"
#include "consensus/metadata/views.h"
#include "platform/base/rare_path.h"

namespace lynxdb::storage {
namespace {

// Commits what stalled views lose with these segments, and updates `views`. False if one of them
// has just changed, so that the segments must wait for the next round.
Result<bool> record_view_gaps(metadata::MetadataStore& store, const metadata::Segments& all,
                              std::span<const metadata::SegmentPtr> due, const Log& log,
                              std::vector<metadata::View>& views) {
  for (metadata::View& view : views) {
    if (!view.is_stalled()) continue;
    const std::vector<metadata::ViewGap> before = view.gaps;
    for (const metadata::SegmentPtr& segment : due)
      if (is_uncounted(view, with_summarized_offsets(*segment, all))) view.add_gap(*segment);
    if (view.gaps == before) continue;
    const auto after = metadata::change_records(store, {put_view(view)});
    const auto record =
        metadata::find_view_record((after ? *after : store.state())->records, view.name);
    if (record == nullptr || (!after && record->revision != view.revision)) {
      view.gaps = before;
      return false;
    }
    if (after) {
      view = TRY(metadata::decode_view(*record));
      continue;
    }
    const Error& error = after.error();
    if (error.code != ErrorCode::kConflict && error.code != ErrorCode::kInvalidArgument)
      return error;
    // A record without room must not stop expiry and fill the disk.
    log(Severity::kError, "cannot record that view '" + view.name +
                              "' may miss events that expire now: " + error.message);
  }
  return true;
}

}  // namespace

void Expiry::set_retention(RetentionOptions retention) {
  const base::MutexLock lock(mutex_);
  retention_ = std::move(retention);
}

retention::PolicyPtr Expiry::policy() const {
  if (options_.current_retention) return options_.current_retention();
  const base::MutexLock lock(mutex_);
  return retention::fixed_policy(retention_);
}

RetentionBorder border_at(const retention::Rules& rules, std::int64_t now_ns) {
  RetentionBorder border{metadata::expiry_border_ns(rules.all, now_ns), {}};
  for (const auto& [index, period] : rules.by_index)
    border.by_index[index] = metadata::expiry_border_ns(period, now_ns);
  return border;
}

RetentionBorder Expiry::border() const {
  const retention::PolicyPtr current = policy();
  return border_at(current->enforced, options_.now().earliest_ns());
}

ReadView Expiry::without_dropped(ReadView view) {
  if (metadata::StatePtr visible = visible_.filter(view.state()))
    view.restrict_to(std::move(visible));
  view.hide(metadata::hiding_filters(view.state()));
  return view;
}

Result<> Expiry::drop_expired() {
  const metadata::StatePtr state = metadata_.state();
  const metadata::IndexDrops drops = TRY(metadata::index_drops(*state));
  std::vector<metadata::View> views = TRY(metadata::stored_views(state->records));
  const auto delete_counted = [&](std::vector<metadata::SegmentPtr> due,
                                  std::string_view reason) -> Result<> {
    std::erase_if(due, [&](const auto& segment) {
      return !views.empty() &&
             is_awaited(views, with_summarized_offsets(*segment, state->segments));
    });
    if (!TRY(record_view_gaps(metadata_, state->segments, due, options_.log, views))) return {};
    return delete_segments(due, reason, metadata::immutable_revision(state->records));
  };
  for (std::size_t i = 0; i < drops.size(); ++i)
    if (drops[i].is_final && !is_immutable(state->records, drops[i].index))
      TRY(delete_counted(metadata::dropped_segments(*state, drops, i), metadata::kByDrop));

  const retention::Now now = options_.now();
  if (!now.is_known || (options_.may_expire && !options_.may_expire())) return {};
  // Hidden segments must not push live ones over a size limit.
  const metadata::ExpiryPlan plan = metadata::plan_expiry(
      visible_.of(state)->segments, policy()->enforced, now.earliest_ns(), state->records);
  for (const metadata::ExpiredSegments& group : plan.expired)
    TRY(delete_counted(group.segments, group.reason));
  return {};
}

Result<> Expiry::delete_segments(std::span<const metadata::SegmentPtr> segments,
                                 std::string_view reason, std::uint64_t planned_at) {
  constexpr std::size_t kSegmentsPerCommand = 10'000;
  // The next round plans again if an index has just become immutable.
  const auto is_outdated = [&] {
    return metadata::immutable_revision(metadata_.state()->records) != planned_at;
  };
  while (!segments.empty() && !stopping_ && !is_outdated()) {
    const auto some = segments.first(std::min(segments.size(), kSegmentsPerCommand));
    segments = segments.subspan(some.size());
    metadata::DropSegments command{{}, planned_at};
    std::vector<std::string> keys;
    metadata::Loss loss{some.front()->index, reason};
    for (const metadata::SegmentPtr& segment : some) {
      command.removed.push_back(segment->id);
      keys.push_back(segment->object_key);
      loss.add(*segment);
    }
    // A proposal that timed out may still commit, so the logged error says what it was about.
    auto after = metadata_.propose(command);
    if (!after && after.error().code == ErrorCode::kConflict && is_outdated()) return {};
    if (!after) return std::move(after).error().in("deleting " + loss_text(loss));
    dropped_segments_ += some.size();
    base::reached<"retention: segments dropped">();
    garbage_.add((*after)->version, std::move(keys));
    options_.on_deletion(loss, some.size());
  }
  return {};
}

}  // namespace lynxdb::storage
