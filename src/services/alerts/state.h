// Everything that a rule remembers. It is stored as one metadata record, so the cursor, the alerts
// and the undelivered messages always agree (docs/formats/alerts.md).
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/result.h"
#include "query/execution/store_part.h"
#include "services/alerts/rule.h"

namespace lynxdb::alerts {

inline constexpr std::string_view kStateKind = "_alert_state";

// Times are 0 until the thing has happened.
struct Alert {
  Labels keys{};    // Its identity, taken from the result row.
  Labels labels{};  // The keys and the rule's labels. Fixed while it lasts: receivers go by them.
  Labels annotations{};
  std::string value{};
  std::uint64_t count = 0;  // Event rules: matches not yet reported.
  std::int64_t active_ns = 0;
  std::int64_t fired_ns = 0;
  std::int64_t seen_ns = 0;    // The last tick that had its row.
  std::int64_t absent_ns = 0;  // The first tick since then without it.
  std::int64_t notified_ns = 0;
  std::int64_t ended_ns = 0;
  std::int64_t from_ns = 0;  // The time range of its evidence.
  std::int64_t to_ns = 0;

  friend bool operator==(const Alert&, const Alert&) = default;
};

// A message that waits for one receiver.
struct Notice {
  enum class Kind : std::uint8_t { kWindow, kEvent, kLate, kBroken };

  std::string id{};
  std::string receiver{};
  Kind kind = Kind::kWindow;
  std::int64_t created_ns = 0;
  std::vector<Alert> alerts{};

  friend bool operator==(const Notice&, const Notice&) = default;
};

// Both ends are included.
struct TimeRange {
  std::int64_t first_ns = 0;
  std::int64_t last_ns = 0;

  bool overlaps(const TimeRange& other) const {
    return first_ns <= other.last_ns && other.first_ns <= last_ns;
  }
  friend auto operator<=>(const TimeRange&, const TimeRange&) = default;
};

struct ReportedPeriod {
  std::uint64_t keys_hash = 0;
  TimeRange ticks{};

  friend bool operator==(const ReportedPeriod&, const ReportedPeriod&) = default;
};

struct State {
  std::string id_prefix{};
  std::uint64_t notices_made = 0;
  bool is_event_rule = false;
  bool was_evaluated = false;
  std::int64_t tick_ns = 0;     // The last one that was evaluated.
  query::LogPosition cursor{};  // The end of the log at that evaluation.
  std::vector<Alert> alerts{};
  std::vector<Notice> outbox{};          // Oldest first.
  std::vector<std::string> receivers{};  // For the recoveries of a rule that was deleted.
  std::vector<TimeRange> stale_ticks{};  // Missed, or changed by late events.
  std::vector<TimeRange> replaying{};    // Taken from stale_ticks by a replay that has not ended.
  std::vector<ReportedPeriod> reported{};
  std::int64_t last_fired_ns = 0;
  std::uint64_t late_events = 0;  // Arrived too late for a replay.
  std::uint64_t failures = 0;     // Consecutive ticks.
  std::int64_t broken_ns = 0;
  std::string error{};
  Labels delivery_errors{};  // By receiver, until it next accepts a message.
  std::string reads{};  // Of a rule with roles: what its alerts were computed from (auth/reads.h).
  std::uint64_t dropped_ticks = 0;  // That a recording rule never wrote.
  std::int64_t dropped_ns = 0;      // When it last gave one up.
  // Former values of `reads`, which messages in the outbox may come from.
  std::vector<std::string> earlier_reads{};
  // By the id of a notice: the addresses that still wait for a mail which the others have.
  std::map<std::string, std::vector<std::string>> deferred{};

  friend bool operator==(const State&, const State&) = default;
};

// A rule that starts at the present: it sees no event before `log_end` as new.
State initial_state(const Rule& rule, std::int64_t now_ns, query::LogPosition log_end);

// The name of a rule's record. Group names have no slash.
inline std::string state_name(const Rule& rule) { return rule.group + "/" + rule.name; }

std::string encode_state(const State& state);
// Any bytes. Errors: kCorruption, kTooNew.
Result<State> decode_state(std::string_view bytes);

}  // namespace lynxdb::alerts
