// Everything that decides retention at one moment, and what operators are told about it.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "consensus/metadata/expiry_plan.h"
#include "consensus/metadata/index_drops.h"
#include "platform/retention/history.h"
#include "platform/retention/trusted_time.h"

namespace lynxdb::indexes {

using Losses = std::vector<metadata::Loss>;
// Events that are in no segment yet: only index, rows and times are set.
using Unflushed = std::span<const metadata::SegmentEntry>;

// A copy to work on; RetentionManager::change() stores what was edited.
struct Snapshot {
  metadata::StatePtr state;
  metadata::StatePtr visible;  // Without the segments of dropped indexes.
  retention::Wanted wanted;
  retention::History history;
  metadata::IndexDrops drops;
  std::vector<metadata::RecordChange> definitions{};  // To be stored.
  std::optional<Error> fault{};  // A record is unreadable, so nothing may be stored.
  std::chrono::nanoseconds grace{};
  retention::TrustedTime expected_time{};  // As recorded, plus the running time since.
  retention::TrustedTime time{};
  bool is_time_due = false;  // It is to be recorded even if nothing has happened to it.
  std::int64_t now_ns = 0;   // By the wall clock.
  // These follow from set_time().
  std::int64_t trusted_ns = 0;  // Deadlines up to this one have passed.
  std::int64_t grace_end_ns = 0;

  void set_time(const retention::TrustedTime& new_time, bool is_known = true);
  retention::Policy policy() const { return policy_of(history, wanted); }
  // Starts and ends grace periods, and forgets drops that are complete.
  void advance();
  metadata::Loss loss_of_drop(std::size_t position) const;
};

// What will be deleted unless a change is undone, earliest first.
Losses pending_losses(const Snapshot& snapshot, Unflushed unflushed);

// Names each node's retention if they differ; otherwise empty.
std::string disagreement_text(const retention::Wanted& wanted);
// Describes a running grace period; otherwise empty.
std::string grace_text(const retention::History& history);

// "2026-01-15T10:30:00Z"
std::string time_text(std::int64_t ns);

}  // namespace lynxdb::indexes
