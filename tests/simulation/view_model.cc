#include "tests/simulation/view_model.h"

#include <algorithm>

namespace lynxdb::simulation {
namespace {

// A retry or a salvage gives an event a new place in the log.
bool may_follow(const Event& event, Time moment) {
  return moment != kNever &&
         (event.committed_at() >= moment || event.damaged_at != kNever || event.is_loss_accepted);
}

}  // namespace

bool ViewStatus::is_uncorrected(std::size_t deletion, const Event& event) const {
  return std::ranges::any_of(uncorrected, [&](const Uncorrected& range) {
    return range.deletion == deletion && range.from_ns <= event.time_ns &&
           event.time_ns < range.to_ns;
  });
}

void ViewModel::observe(const ViewStatus& status, Time now) {
  if (status.is_built && !status.has_next_version) built_at_ = std::min(built_at_, now);
  const Time from = status.is_failing ? Time(0) : status.paused_at;
  if (!lapses_.empty() && lapses_.back().until == kNever) {
    if (lapses_.back().from == from) return;
    lapses_.back().until = now;
  }
  if (from != kNever) lapses_.push_back({from});
}

void ViewModel::note_read(const ViewReading& read) {
  if (!read.status.is_built || read.reading.began_at <= built_at_) return;
  for (const EventId id : read.reading.events)
    if (first_read_at_.emplace(id, read.reading.ended_at).second) lacked_at_[id] = last_read_at_;
  last_read_at_ = std::max(last_read_at_, read.reading.began_at);
}

bool ViewModel::backfill_may_miss(const Model& model, EventId id) const {
  const Event& event = model.events()[id];
  return event.sent_at <= built_at_ && model.may_be_gone(event, built_at_);
}

// A rebuild counts expired events that have become visible again. A read may also lack a counted
// event, while a delete hides it.
bool ViewModel::counted_only_after(const Model& model, EventId id, Time moment) const {
  const auto lacked = lacked_at_.find(id);
  return backfill_may_miss(model, id) && lacked != lacked_at_.end() && lacked->second >= moment;
}

// Of an event that may be gone by the time of the reading.
bool ViewModel::may_have_gone_uncounted(const Model& model, EventId id,
                                        const Reading& reading) const {
  if (reading.began_at <= built_at_) return true;
  const Event& event = model.events()[id];
  for (const Lapse& lapse : lapses_)
    if (may_follow(event, lapse.from) && event.sent_at <= lapse.until) return true;
  const auto first_read = first_read_at_.find(id);
  if (first_read != first_read_at_.end() && first_read->second < reading.began_at) return false;
  return backfill_may_miss(model, id) &&
         (options_.source == nullptr || options_.source->counted_only_after(model, id, built_at_) ||
          options_.source->may_have_gone_uncounted(model, id, reading));
}

bool ViewModel::may_lack(const Model& model, EventId id, const ViewReading& read) const {
  const Event& event = model.events()[id];
  const Reading& reading = read.reading;
  if (may_follow(event, read.status.paused_at) ||
      (options_.retention != kNever &&
       model.may_be_older(event, options_.retention, reading.expiry_at)))
    return true;
  const bool may_be_gone = model.may_be_gone(event, reading.expiry_at);
  // Without a recount, keys do not tell a delete's events from later ones.
  for (std::size_t i = 0; options_.has_delete_keys && i < model.deletions().size(); ++i) {
    const Deletion& deletion = model.deletions()[i];
    if (deletion.index == event.index && deletion.key == event.key &&
        reading.began_at <= deletion.undone_at &&
        (may_be_gone || read.status.correcting.contains(i)))
      return true;
  }
  return may_be_gone && (!read.status.is_built || may_have_gone_uncounted(model, id, reading));
}

Verdict ViewModel::judge(const Model& model, const ViewReading& read) const {
  const auto may_keep = [&](std::size_t deletion, const Event& event) {
    return !options_.has_delete_keys && (read.status.correcting.contains(deletion) ||
                                         read.status.is_uncorrected(deletion, event));
  };
  return model.judge(read.reading,
                     {[&](EventId id) { return may_lack(model, id, read); }, may_keep});
}

}  // namespace lynxdb::simulation
