// A validated rule, with its group's settings filled in. catalog/kinds/alerts.h reads the YAML.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "services/alerts/message_template.h"
#include "services/alerts/rule_query.h"

namespace lynxdb::alerts {

inline constexpr std::int64_t kSecondNs = 1'000'000'000;
inline constexpr std::int64_t kMinuteNs = 60 * kSecondNs;
inline constexpr std::int64_t kHourNs = 60 * kMinuteNs;
inline constexpr std::size_t kRulesMax = 2000;
inline constexpr std::size_t kAlertsPerRuleMax = 1000;

struct Rule {
  std::string group{};
  std::string name{};
  std::string shared_name{};  // As written, if an earlier rule of the group has that name.
  std::size_t position = 0;   // In its group's list.
  RuleQuery query{};
  std::int64_t interval_ns = kMinuteNs;
  std::int64_t offset_ns = 15 * kSecondNs;  // 0 for event rules.
  std::int64_t window_ns = 0;               // 0 for event rules.
  std::int64_t window_shift_ns = 0;         // Of LogQL, whose ranges include their end.
  std::int64_t late_ns = kHourNs;
  std::int64_t for_ns = 0;
  std::int64_t keep_firing_ns = 0;
  std::int64_t repeat_ns = 0;
  std::size_t samples = 3;
  std::size_t limit = 100;
  std::vector<std::string> notify{};
  std::map<std::string, Template> labels{};
  std::map<std::string, Template> annotations{};
  std::string write_to{};  // The receiver of a recording rule, whose metric is alertname().

  bool is_recording() const { return !write_to.empty(); }
  bool is_event_rule() const { return query.is_row_wise; }
  const std::string& alertname() const { return shared_name.empty() ? name : shared_name; }
  // A tick reads the events with window_from() <= _time < window_to().
  std::int64_t window_to(std::int64_t tick_ns) const { return tick_ns + window_shift_ns; }
  std::int64_t window_from(std::int64_t tick_ns) const { return window_to(tick_ns) - window_ns; }
  // Ticks are the multiples of the interval.
  std::int64_t tick_at_or_before(std::int64_t time_ns) const {
    return time_ns - (((time_ns % interval_ns) + interval_ns) % interval_ns);
  }
  std::int64_t tick_after(std::int64_t time_ns) const {
    return tick_at_or_before(time_ns) + interval_ns;
  }
  std::int64_t due_tick(std::int64_t now_ns) const { return tick_at_or_before(now_ns - offset_ns); }
};

}  // namespace lynxdb::alerts
