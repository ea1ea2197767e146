// What clients may expect to read, given what they were told and what the faults destroyed. It
// shares no code with the product.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tests/simulation/scheduler.h"

namespace lynxdb::simulation {

using EventId = std::uint32_t;
using NodeSet = std::uint32_t;  // A bit for each machine.

// The text of an event, by which it is found in logs and segments.
std::string marker_of(EventId id);
std::vector<EventId> markers_in(std::string_view bytes);

struct Event {
  std::string index;
  std::uint32_t partition = 0;
  std::uint32_t key = 0;  // What deletes select by.
  std::int64_t time_ns = 0;

  Time sent_at = kNever;
  Time acknowledged_at = kNever;
  Time first_read_at = kNever;
  NodeSet written_on = 0;
  NodeSet held_on = 0;       // Written there since it was last lost there.
  NodeSet committed_by = 0;  // The in-sync replicas when it was first acknowledged or read.
  NodeSet lost_on = 0;       // Destroyed there, or its replica was moved away.
  NodeSet unsynced_on = 0;   // The one replica that was allowed to lose it in a power cut.
  Time damaged_at = kNever;  // When a fault last destroyed a copy.
  Time flushed_at = kNever;
  // These matter while the ids in the bucket cannot be relied on.
  NodeSet id_on_bad_disks = 0;
  NodeSet id_lost_on = 0;       // Those, and where a power cut took it.
  bool id_may_be_lost = false;  // When it was sent again.
  Time answered_at = kNever;    // The last success, once its client has stopped sending it.
  bool is_loss_accepted = false;
  bool is_given_up = false;  // With its lost segment.

  Time committed_at() const { return std::min(acknowledged_at, first_read_at); }
  // A flush alone can keep an event without its id.
  bool may_be_doubled() const {
    return id_may_be_lost && flushed_at != kNever && flushed_at <= answered_at;
  }
  bool was_damaged() const { return damaged_at != kNever && flushed_at == kNever; }
  bool may_be_lost() const { return was_damaged() && (committed_by & ~lost_on) == 0; }
};

struct Deletion {
  std::string index;
  std::uint32_t key = 0;
  Time requested_at = kNever;
  Time recorded_at = kNever;  // From when every node must know of it.
  Time undo_requested_at = kNever;
  Time undone_at = kNever;
  bool is_immediate = false;
};

struct IndexDrop {
  std::string index;
  Time requested_at = kNever;
  Time done_at = kNever;
};

// Also a backup, which is read long after it was taken.
struct Reading {
  Time began_at{};
  Time ended_at{};
  Time expiry_at{};  // When retention was applied.
  std::vector<EventId> events{};
};

struct Verdict {
  std::string violation{};  // Empty: none.
  // Missing, after two bad disks or an accepted loss. A copy is intact, so they must come back.
  std::vector<EventId> stranded{};
};

// How a reading may differ from the committed events that are not deleted.
struct Leeway {
  std::function<bool(EventId)> may_lack;
  std::function<bool(std::size_t deletion, const Event&)> may_keep;
};

class Model {
 public:
  // The cluster's time may be ahead by `clock_slack`, and by `drift_max` of the time that passed.
  explicit Model(Time clock_slack, double drift_max = 0)
      : clock_slack_(clock_slack), drift_max_(drift_max) {}

  EventId add(Event event);
  std::vector<Event>& events() { return events_; }
  const std::vector<Event>& events() const { return events_; }
  std::vector<IndexDrop>& drops() { return drops_; }
  std::vector<Deletion>& deletions() { return deletions_; }
  const std::vector<Deletion>& deletions() const { return deletions_; }
  void set_retention(const std::string& index, Time period) { retention_[index] = period; }

  // Every flush stores its ids, and the bucket keeps them: no lost log excuses a doubling.
  void rely_on_ids_in_bucket() { has_ids_in_bucket_ = true; }

  // `attempt_began_at`: copies that were destroyed before it may have been written again.
  void acknowledge(EventId id, Time attempt_began_at, Time now, NodeSet in_sync);
  // Replicas that have caught up become as responsible for an event as the first ones.
  void note_in_sync(std::uint32_t partition, NodeSet in_sync);
  void accept_loss(std::uint32_t partition);
  // `in_sync` is by partition.
  void note_bad_disk(NodeSet node, const std::vector<NodeSet>& in_sync);
  // Call it when an attempt to store the event begins, and when one succeeds.
  void note_attempt(EventId id);
  void destroy_copy(EventId id, NodeSet node, Time now);
  // A power cut took a copy that was not synced yet, under fsync. Power cuts alone excuse nothing.
  void drop_unsynced_copy(EventId id, NodeSet node);
  // From now on these events must stay, like acknowledged ones. `in_sync` is by partition.
  void note_read(const Reading& reading, const std::vector<NodeSet>& in_sync);

  // Of a query of the events, which may lack those that are gone.
  Verdict judge(const Reading& reading) const;
  Verdict judge(const Reading& reading, const Leeway& leeway) const;
  // Expired, or dropped with its index.
  bool may_be_gone(const Event& event, Time at) const;
  bool may_be_older(const Event& event, Time age, Time at) const;
  // An event of `index` that is older than its retention by `margin`, and was read all the same.
  std::optional<EventId> find_expired(const Reading& reading, const std::string& index,
                                      Time margin) const;
  // The events that a finished delete must have erased.
  std::vector<EventId> erased_by(const Deletion& deletion) const;
  std::string describe(EventId id) const;

 private:
  static bool must_hide(const Deletion& deletion, const Event& event);
  bool must_be_hidden(const Event& event, const Reading& reading, const Leeway& leeway) const;
  bool may_be_absent(const Event& event, const Reading& reading) const;
  bool is_expired(const Event& event, Time at) const;

  const Time clock_slack_;
  const double drift_max_;
  bool has_ids_in_bucket_ = false;
  std::vector<Event> events_;
  std::vector<Deletion> deletions_;
  std::vector<IndexDrop> drops_;
  std::map<std::string, Time> retention_;
};

}  // namespace lynxdb::simulation
