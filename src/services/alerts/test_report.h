// Tests rules against past events, with the same result on a server and offline.
#pragma once

#include <chrono>
#include <functional>
#include <span>
#include <string>
#include <string_view>

#include "data/event/json_writer.h"
#include "services/alerts/replay.h"

namespace lynxdb::alerts {

struct TestLimits {
  std::chrono::nanoseconds time = std::chrono::hours(24);  // Shared among the rules.
  std::size_t listed_max = SIZE_MAX;                       // Periods, and messages, per rule.
  std::function<bool()> is_cancelled = [] { return false; };
};

// Covers the events in `times` and returns the `data` of POST /api/v1/alerts/test. With
// `is_complete`, no later events exist: the test goes on to the first tick after them, and until
// an event rule has reported its last matches.
Result<std::string> test_rules(const Runner& runner, std::span<const Rule> rules, TimeRange times,
                               bool is_complete, const TestLimits& limits);

void write_labels(event::JsonWriter& out, const Labels& labels);
// 0 is written as null.
void write_time(event::JsonWriter& out, std::string_view name, std::int64_t ns);

}  // namespace lynxdb::alerts
