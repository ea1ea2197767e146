// What a rule has to tell a receiver. All text may be arbitrary bytes of any length: the encoders
// escape, repair and shorten it.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace lynxdb::notify {

using Labels = std::map<std::string, std::string>;

enum class Kind : std::uint8_t {
  kFiring,    // A window rule has firing alerts. Resolved ones of the same tick may come along.
  kResolved,  // All alerts of the message have ended, or a broken rule works again.
  kEvent,     // An event rule matched. No recovery follows.
  kLate,      // Late events or a catch-up revealed a past firing period. No recovery follows.
  kBroken,    // The rule keeps failing; the annotation `summary` says why.
  kTest,      // Sent by `lynxdb alerts test-receiver`.
  kReport,    // The result of a scheduled search. It has no alerts.
};

// "firing", "resolved", "event", "late", "broken", "test" or "report".
std::string_view to_string(Kind kind);

struct Alert {
  // The identity, which must be the same when the alert fires and resolves. `alertname` defaults to
  // the rule's name. `severity` sets colours and PagerDuty's severity.
  Labels labels{};
  Labels annotations{};  // `summary` is the headline.
  bool is_resolved = false;
  std::optional<double> value{};       // Of window rules.
  std::uint64_t count = 0;             // Matching events, of event rules.
  std::int64_t starts_ns = 0;          // When it began to fire, or the first match.
  std::int64_t ends_ns = 0;            // When it ended, or the last match; 0 while it fires.
  std::vector<std::string> samples{};  // Log lines.
  std::string link{};                  // The search behind this alert; empty: the message's.
  std::int64_t expires_ns = 0;  // Set on delivery to an Alertmanager, if no recovery follows.
  std::string tenant{};         // Of its rule, for X-Scope-OrgID. Labels can come from log lines.
};

// Its maker bounds its size.
struct Report {
  std::string summary{};  // "27 rows"; says if the result was cut.
  std::string time{};     // That the search ran for.
  std::vector<std::string> notes{};
  std::uint64_t rows = 0;
  std::string table{};  // A header of two lines, and a line for each of the first rows.
  std::string csv{};    // These two have all rows.
  std::string json{};
  std::atomic<bool> is_withdrawn{false};  // Its queued messages are dropped.
};

struct Message {
  std::string id{};  // The same whenever this message is repeated, on any node.
  std::string rule{};
  std::string group{};  // Tells rules of the same name apart; include the audience, if any.
  Kind kind = Kind::kFiring;
  std::vector<Alert> alerts{};
  std::string link{};           // Absolute URL of the search; may be empty.
  std::int64_t created_ns = 0;  // Retries end a day after this; 0: a day after it is queued.
  // For an Alertmanager, which knows an alert only by its labels. They replace the alerts' own.
  Labels owner_labels{};
  std::shared_ptr<const Report> report{};  // Of kReport, whose `rule` is the search's name.
  std::vector<std::string> deferred{};     // If any: an Outcome's. Only they still need the mail.
};

}  // namespace lynxdb::notify
