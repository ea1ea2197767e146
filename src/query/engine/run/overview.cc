#include "query/engine/run/overview.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>

#include "query/engine/leads/timeline_builder.h"
#include "query/engine/run/onset_window.h"
#include "query/execution/budget_error.h"

namespace lynxdb::query::leads {
namespace {

constexpr std::int64_t kMinuteNs = 60'000'000'000;
constexpr std::int64_t kQuarterNs = 15 * kMinuteNs;  // Every summary can answer multiples of it.

Result<> for_each_row_in(const Rereading& parts, Stretch range, const std::string& commands,
                         const OnReadRow& take) {
  range = {std::max(range.from_ns, parts.before.range.from_ns),
           std::min(range.to_ns, parts.before.range.to_ns)};
  return for_each_read_row(parts, TRY(with_commands({parts.before.commands, range}, commands)),
                           take);
}

// From the first `_time` of the rows to just after the last. Without rows, it is `range`.
Result<Stretch> extent_in(const Rereading& parts, Stretch range, const std::string& commands) {
  TRY(for_each_row_in(parts, range, commands + "| stats min(_time) AS first, max(_time) AS last",
                      [&](const event::EventBatch& batch, std::size_t row) {
                        if (const auto last = batch.cell("last", row); !last.is_null())
                          range = {batch.cell("first", row).as_int(),
                                   shifted_time(last.as_int(), 1)};
                        return Result<>();
                      }));
  return range;
}

// Exact, because a bucket that is only partly filled would look like a lull. A few far older events
// would squeeze the others into one bucket, so the oldest hundredth does not count.
Result<Stretch> extent_of(const Rereading& parts, std::int64_t events) {
  const Stretch starts =
      TRY(extent_in(parts, {0, INT64_MAX},
                    fmt::format("| bin _time span=15m | stats count by _time | sort _time "
                                "| streamstats sum(count) AS upto | where upto > {} ",
                                events / 100)));
  const auto quarter_from = [&](std::int64_t ns) {
    return extent_in(parts, {ns, shifted_time(ns, kQuarterNs)}, "");
  };
  const Stretch oldest = TRY(quarter_from(starts.from_ns));
  return Stretch{oldest.from_ns, TRY(quarter_from(starts.to_ns - 1)).to_ns};
}

// One event for every so many of a service and level, spread evenly over each bucket.
Result<Timeline> counted_timeline(const Rereading& parts, Stretch range,
                                  base::MemoryReservation& memory) {
  const std::int64_t quarters = (range.to_ns - range.from_ns) / kQuarterNs;
  const std::int64_t span_ns = quarters < 32 ? kMinuteNs : (quarters / 480 + 1) * kQuarterNs;
  const auto room = static_cast<std::int64_t>(
      std::clamp<std::size_t>(parts.execution.memory.limit_bytes() / 4096, 1, 200'000));
  const std::string commands = fmt::format(
      R"(| eval _owner = coalesce(_service, ""), )"
      R"(_grade = case(_error = true, "error", _level = "warn", "warn", "info") )"
      "| bin _time span={}m | stats count by _owner, _grade, _time | sort _time "
      "| eventstats dc(_owner) AS services | eventstats sum(count) AS events by _owner, _grade "
      "| streamstats sum(count) AS upto by _owner, _grade",
      span_ns / kMinuteNs);
  TimelineBuilder builder({"message"});
  std::map<std::string_view, event::ColumnBuilder> columns;
  const auto add_columns = [&]() -> Result<> {
    event::EventBatch made(columns[event::kTime].size());
    for (auto& [name, column] : std::exchange(columns, {})) made.set(name, column.finish());
    if (made.rows() > 0) builder.add(made);
    if (memory.resize(builder.memory_bytes())) return {};
    return out_of_memory(parts.execution.memory, "spotlight");
  };
  const auto add = [&](const event::EventBatch& batch, std::size_t row) {
    const auto number = [&](std::string_view name) { return batch.cell(name, row).as_int(); };
    const std::int64_t weight =
        number("events") * std::max<std::int64_t>(number("services"), 20) / room + 1;
    const std::int64_t from_ns = std::max(number(event::kTime), range.from_ns);
    const std::int64_t to_ns = std::min(shifted_time(number(event::kTime), span_ns), range.to_ns);
    const std::int64_t count = number("count");
    const std::int64_t before = number("upto") - count;
    for (std::int64_t i = weight - 1 - before % weight; i < count; i += weight) {
      columns[event::kTime].append_timestamp(from_ns + (to_ns - from_ns) / count * i);
      columns["service"].append_string(event::text(batch.cell("_owner", row)));
      columns["level"].append_string(batch.cell("_grade", row).as_string());
      columns[kWeightField].append_int(weight);
    }
    return columns[event::kTime].size() < kBatchRows ? Result<>() : add_columns();
  };
  TRY(for_each_row_in(parts, range, commands, add));
  TRY(add_columns());
  return std::move(builder).finish(parts.execution.cancellation);
}

// Whole minutes with about `wanted` events. Two thirds lie before `focus`, to show what is usual.
Stretch window_around(const Timeline& timeline, double focus, double wanted, Stretch range) {
  const auto& events = timeline.events;
  auto begin = static_cast<std::size_t>(std::ranges::lower_bound(timeline.seconds, focus) -
                                        timeline.seconds.begin());
  std::size_t end = begin;
  double taken = 0;
  while (end < events.size() && taken < wanted / 3) taken += events[end++].weight;
  while (begin > 0 && taken < wanted) taken += events[--begin].weight;
  while (end < events.size() && taken < wanted) taken += events[end++].weight;
  const auto minute_of = [&](std::size_t i) { return events[i].time_ns / kMinuteNs * kMinuteNs; };
  return {std::max(range.from_ns, minute_of(begin)),
          end == events.size() ? range.to_ns
                               : std::min(range.to_ns, shifted_time(minute_of(end), kMinuteNs))};
}

}  // namespace

Result<Overview> read_overview(const Rereading& parts, std::int64_t events, std::int64_t events_max,
                               std::int64_t since_ns) {
  // Coarse counts place an onset only roughly, so each step keeps an eighth and counts again.
  constexpr double kZoom = 8;
  constexpr int kStepsMax = 8;
  const Stretch extent = TRY(extent_of(parts, events));
  Overview overview{.window = extent};
  Stretch& window = overview.window;
  std::int64_t focus_ns = since_ns > extent.from_ns ? since_ns : extent.to_ns;
  for (int step = 0; step < kStepsMax; ++step) {
    base::MemoryReservation memory(parts.execution.memory);
    Timeline timeline = TRY(counted_timeline(parts, window, memory));
    if (timeline.length <= 0) break;
    std::vector<Incident> onsets =
        TRY(find_incidents(timeline, timeline.seconds_at(since_ns), parts.execution.cancellation));
    std::erase_if(onsets, [](const Incident& each) { return each.symptoms.empty(); });
    double focus = timeline.seconds_at(focus_ns);
    const auto same = std::ranges::find_if(onsets, [&](const Incident& each) {
      return overview.onsets.empty() || std::abs(each.period.from - focus) < timeline.length / 6;
    });
    if (same != onsets.end()) focus = same->period.from;
    focus_ns = timeline.time_at(focus);
    double wanted = 0;
    for (const Timeline::Event& each : timeline.events) wanted += each.weight / kZoom;
    const auto least = static_cast<double>(events_max);
    const bool counts_newest = window.to_ns == extent.to_ns;
    window = window_around(timeline, focus, std::max(wanted, least), window);
    // What a long range dilutes may show in a shorter one.
    if (overview.onsets.empty() && counts_newest) {
      overview.timeline = std::move(timeline);
      overview.onsets = std::move(onsets);
      overview.memory = std::move(memory);
    }
    if (wanted <= least) break;
  }
  overview.is_around_onset = !overview.onsets.empty();
  overview.has_newest = window.to_ns == extent.to_ns;
  return overview;
}

}  // namespace lynxdb::query::leads
