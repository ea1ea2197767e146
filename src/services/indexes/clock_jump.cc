#include "services/indexes/clock_jump.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "consensus/metadata/deletes.h"
#include "consensus/metadata/snapshot_pins.h"
#include "storage/backup/snapshots.h"

namespace lynxdb::indexes {
namespace {

std::int64_t latest_of(const retention::TrustedTime& time) {
  return time.trusted_ns + std::max<std::int64_t>(time.ahead_ns, 0);
}

// A pin that a node wrote under a wrong clock of its own gets no more than one lifetime.
void adjust_pins(const metadata::State& state, std::int64_t by_ns, std::int64_t now_ns,
                 std::vector<metadata::RecordChange>& changes) {
  for (const metadata::RecordPtr& record : state.records.list(metadata::kSnapshotPinKind)) {
    auto pin = metadata::decode_snapshot_pin(*record);
    if (!pin) continue;  // It protects everything as it is.
    const std::int64_t fresh_ns = retention::grace_end_ns(now_ns, backup::kPinLifetime);
    std::int64_t expires_ns =
        retention::grace_end_ns(pin->expires_ns, std::chrono::nanoseconds(by_ns));
    if (expires_ns > fresh_ns && expires_ns - fresh_ns > retention::kClockCreditNs)
      expires_ns = fresh_ns;
    if (std::exchange(pin->expires_ns, expires_ns) != expires_ns)
      changes.push_back(put_snapshot_pin(*pin));
  }
}

std::chrono::nanoseconds shortest_period(const retention::Rules& rules) {
  std::chrono::seconds shortest = rules.all;
  for (const auto& [index, period] : rules.by_index)
    if (period.count() > 0 && (shortest.count() == 0 || period < shortest)) shortest = period;
  return shortest.count() > 0 ? shortest : std::chrono::nanoseconds::max();
}

bool holds_back_a_deadline(const Snapshot& snapshot) {
  const auto is_held = [&](std::int64_t ns) {
    return ns > snapshot.trusted_ns && ns <= snapshot.now_ns;
  };
  return std::ranges::any_of(snapshot.history.holds, is_held, &retention::Hold::until_ns) ||
         std::ranges::any_of(snapshot.drops, is_held, &metadata::IndexDrop::until_ns) ||
         std::ranges::any_of(pending_deletes(*snapshot.state), is_held,
                             &metadata::Delete::erase_at_ns);
}

bool is_much_at_stake(const Snapshot& snapshot, bool has_events) {
  if (snapshot.wanted.is_paused) return false;
  const std::chrono::nanoseconds ahead(snapshot.time.ahead_ns);
  if (has_events && ahead >= shortest_period(snapshot.policy().enforced)) return true;
  return ahead >= std::chrono::days(1) &&
         (holds_back_a_deadline(snapshot) || !held_losses(snapshot, {}).empty());
}

std::int64_t jump_accepted_at_ns(const Snapshot& snapshot) {
  return retention::grace_end_ns(snapshot.now_ns, grace_left(snapshot.time, snapshot.grace));
}

}  // namespace

std::vector<metadata::RecordChange> adjust_deadlines(Snapshot& snapshot) {
  std::vector<metadata::RecordChange> changes;
  const std::int64_t step_ns = snapshot.time.trusted_ns - snapshot.expected_time.trusted_ns;
  const std::int64_t now_ns = latest_of(snapshot.time);
  adjust_pins(*snapshot.state, std::abs(step_ns) > retention::kClockCreditNs ? step_ns : 0, now_ns,
              changes);

  const std::int64_t back_ns = latest_of(snapshot.expected_time) - now_ns;
  if (back_ns <= retention::kClockCreditNs) return changes;
  for (retention::Hold& hold : snapshot.history.holds)
    hold.until_ns = retention::pull_back(hold.until_ns, back_ns, now_ns, snapshot.grace);
  for (metadata::IndexDrop& drop : snapshot.drops)
    drop.until_ns = retention::pull_back(drop.until_ns, back_ns, now_ns, snapshot.grace);
  for (metadata::Delete& entry : pending_deletes(*snapshot.state)) {
    const std::int64_t erase_at_ns =
        retention::pull_back(entry.erase_at_ns, back_ns, now_ns, metadata::kDeleteUndoTime);
    if (entry.phase != metadata::DeletePhase::kHidden || erase_at_ns == entry.erase_at_ns) continue;
    entry.erase_at_ns = erase_at_ns;
    changes.push_back(put_delete(entry));
  }
  return changes;
}

Losses held_losses(const Snapshot& snapshot, Unflushed unflushed) {
  if (snapshot.time.ahead_ns <= 0) return {};
  const retention::Rules by_clock = snapshot.policy().enforced;
  retention::Rules held = by_clock;
  const auto lengthen = [&](std::chrono::seconds& period) {
    if (period.count() > 0) period += std::chrono::seconds(snapshot.time.ahead_ns / 1'000'000'000);
  };
  lengthen(held.all);
  for (auto& [index, period] : held.by_index) lengthen(period);
  Losses losses = forecast_losses(snapshot.visible->segments, unflushed, held, by_clock,
                                  snapshot.now_ns, snapshot.state->records);
  for (metadata::Loss& loss : losses) loss.at_ns = jump_accepted_at_ns(snapshot);
  return losses;
}

std::optional<JumpNotice> jump_notice(const Snapshot& snapshot, bool has_events) {
  if (!snapshot.time.has_jump()) return std::nullopt;
  const bool is_ahead = snapshot.time.ahead_ns > 0;
  const std::string offset = clock_offset_text(snapshot.time.ahead_ns);
  JumpNotice notice;
  notice.message = is_ahead
                       ? fmt::format(
                             "the clock is {} ahead of the last trusted time, so expiry is "
                             "held until the grace period ends",
                             offset)
                       : fmt::format(
                             "the clock is {} behind the last trusted time, so expiry is held, and "
                             "events without a timestamp get the trusted time",
                             offset);
  notice.advice = fmt::format(
      "correct the clock; if it is right{}, wait for storage.deletion_grace or run `lynxdb indexes "
      "skip-grace`",
      is_ahead ? " and the server was off for that long" : "");
  notice.needs_attention = !is_ahead || is_much_at_stake(snapshot, has_events);
  return notice;
}

std::string clock_offset_text(std::int64_t ns) {
  const std::int64_t seconds = std::abs(ns) / 1'000'000'000;
  const std::int64_t minutes = (seconds + 30) / 60;
  const std::int64_t hours = (minutes + 30) / 60;
  if (hours >= 48) return fmt::format("{} days", (hours + 12) / 24);
  if (minutes >= 120) return fmt::format("{} hours", hours);
  if (seconds >= 120) return fmt::format("{} minutes", minutes);
  return fmt::format("{} seconds", seconds);
}

}  // namespace lynxdb::indexes
