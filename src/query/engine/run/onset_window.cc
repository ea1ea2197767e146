#include "query/engine/run/onset_window.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "data/event/time/time_expression.h"
#include "data/patterns/onset.h"
#include "query/engine/run/shard_text.h"

namespace lynxdb::query {
namespace {

constexpr std::int64_t kOnsetSecondNs = 1'000'000'000;
constexpr std::int64_t kOnsetBucketsMax = 1500;

std::optional<std::int64_t> time_in(event::ValueView value) {
  return value.type() == event::Type::kTimestamp ? std::optional(value.as_int()) : std::nullopt;
}

// Sets the onset, if the condition's events have one.
Result<> find_rise(const spl2::FacetsCommand& command, const Rereading& parts,
                   OnsetWindow& window) {
  const std::int64_t start_s = window.first_ns / kOnsetSecondNs;
  const std::int64_t span_s = window.last_ns / kOnsetSecondNs - start_s;
  const std::int64_t width_s = span_s / kOnsetBucketsMax + 1;
  std::vector<double> counts(static_cast<std::size_t>(span_s / width_s + 1));
  std::vector<std::int64_t> firsts(counts.size(), INT64_MAX);
  Reading matching{parts.before.commands, parts.before.range};
  matching.commands.push_back({spl2::WhereCommand{command.condition}, "where"});
  const std::string text = fmt::format(
      "| eval _slot = floor((_time - {}) / {}) | stats count, min(_time) AS first by _slot",
      start_s, width_s);
  TRY(for_each_read_row(parts, TRY(with_commands(std::move(matching), text)),
                        [&](const event::EventBatch& batch, std::size_t row) -> Result<> {
                          const auto first = time_in(batch.cell("first", row));
                          if (!first || *first < window.first_ns || *first > window.last_ns)
                            return {};
                          const auto bucket = static_cast<std::size_t>(
                              (*first / kOnsetSecondNs - start_s) / width_s);
                          counts[bucket] += static_cast<double>(batch.cell("count", row).as_int());
                          firsts[bucket] = std::min(firsts[bucket], *first);
                          return {};
                        }));
  const std::int64_t since_s = std::max(window.onset_ns / kOnsetSecondNs, start_s);
  const std::optional<std::size_t> bucket =
      patterns::find_onset(counts, static_cast<std::size_t>((since_s - start_s) / width_s));
  if (!bucket) return {};
  // The next few events show how far off the estimate can be.
  constexpr double kEventsToSettle = 5;
  std::size_t settled = *bucket;
  for (double seen = counts[settled]; seen < kEventsToSettle && settled + 1 < counts.size();)
    seen += counts[++settled];
  window.has_rise = true;
  window.onset_ns =
      *std::min_element(firsts.begin() + static_cast<std::ptrdiff_t>(*bucket), firsts.end());
  window.settled_ns = (start_s + static_cast<std::int64_t>(settled + 1) * width_s) * kOnsetSecondNs;
  return {};
}

}  // namespace

Result<Reading> with_commands(Reading reading, const std::string& text) {
  const spl2::Query query = TRY(read_shard_text(text, base::kNewestFeatureLevel));
  reading.commands.append_range(query.main->commands);
  return reading;
}

Result<> for_each_read_row(const Rereading& parts, const Reading& reading, const OnReadRow& take) {
  const OperatorPtr rows = TRY(parts.open(reading));
  while (const std::optional<event::EventBatch> batch = TRY(rows->next()))
    for (std::size_t row = 0; row < batch->rows(); ++row) TRY(take(*batch, row));
  return {};
}

std::string time_literal(std::int64_t ns) { return '"' + event::timestamp_text(ns) + '"'; }

Result<std::optional<OnsetWindow>> find_onset_window(const spl2::FacetsCommand& command,
                                                     const Rereading& parts) {
  const auto give_up = [&](const char* hint) {
    parts.execution.hints.add(hint);
    return std::optional<OnsetWindow>();
  };
  OnsetWindow window;
  if (!command.since.empty())
    window.onset_ns = TRY(event::parse_since(command.since, parts.options.now_ns, command.zone));
  const Reading extent = TRY(with_commands({parts.before.commands, parts.before.range},
                                           "| stats min(_time) AS first, max(_time) AS last"));
  TRY(for_each_read_row(parts, extent, [&](const event::EventBatch& batch, std::size_t row) {
    constexpr std::int64_t kTimeMax = INT64_MAX / 4 * 3;  // Leaves room for sums.
    window.first_ns =
        std::clamp<std::int64_t>(time_in(batch.cell("first", row)).value_or(0), 0, kTimeMax);
    window.last_ns =
        std::clamp<std::int64_t>(time_in(batch.cell("last", row)).value_or(0), 0, kTimeMax);
    return Result<>();
  }));
  if (window.first_ns >= window.last_ns)
    return give_up("spotlight: onset needs events from different times");
  TRY(find_rise(command, parts, window));
  if (!window.has_rise && (window.onset_ns <= window.first_ns || window.onset_ns > window.last_ns))
    return give_up(
        "spotlight: the events of the condition do not become more frequent; use a time range "
        "that starts before the trouble");
  window.lookback_ns = std::clamp((window.last_ns - window.first_ns) / 12, 300 * kOnsetSecondNs,
                                  3600 * kOnsetSecondNs);
  window.begin_ns = window.onset_ns;
  if (window.has_rise)
    window.begin_ns -= std::min(window.lookback_ns, (window.onset_ns - window.first_ns) / 2);
  else
    window.settled_ns = window.onset_ns;
  return std::optional(window);
}

}  // namespace lynxdb::query
