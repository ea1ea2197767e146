#include "services/alerts/test_hints.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <utility>

#include "platform/base/units.h"
#include "query/engine/engine.h"
#include "query/engine/parse_query.h"
#include "query/engine/run/found_events.h"
#include "services/alerts/rule_hints.h"

namespace lynxdb::alerts {
namespace {

using HintList = std::vector<std::string>;

// What `lynxdb query` would say about the rule's query, run once over all tested events.
Result<> add_query_hints(const Runner& runner, const Scan& scan, HintList& hints) {
  auto parsed = query::parse_query(scan.text, runner.parsing);
  auto* const written = std::get_if<spl2::Query>(&parsed);
  if (written == nullptr) return {};
  const auto tree = std::make_shared<const spl2::Query>(std::move(*written));
  query::QueryOptions options = runner.options;
  options.now_ns = scan.now_ns;
  options.from_ns = scan.from_ns;
  options.to_ns = scan.to_ns;
  const auto running = TRY(query::start(tree, options, runner.open));
  bool has_rows = false;
  while (TRY(running->next()).has_value()) has_rows = true;
  for (std::string& hint : running->hints()) {
    // That a threshold keeps no rows is the normal state of a rule.
    if (!query::explains_no_rows({hint}) || hint.find("no field") != std::string::npos)
      hints.push_back(std::move(hint));
  }
  if (!has_rows)
    hints.insert(hints.end(), tree->hints_if_empty.begin(), tree->hints_if_empty.end());
  return {};
}

void explain_silence(const Runner& runner, const Rule& rule, const Replay& replay,
                     HintList& hints) {
  if (replay.ticks_with_rows > 0) {
    hints.push_back(fmt::format("the query had rows, but never for as long as `for` ({})",
                                base::duration_text(rule.for_ns)));
    return;
  }
  if (std::string hint = low_count_hint(rule); !hint.empty()) hints.push_back(std::move(hint));
  const std::int64_t reach_ns = rule.is_event_rule() ? rule.interval_ns : rule.window_ns;
  const Scan scan{rule.query.text, replay.ticks.last_ns,
                  rule.window_to(replay.ticks.first_ns) - reach_ns,
                  rule.window_to(replay.ticks.last_ns)};
  if (rule.query.logql == nullptr && !add_query_hints(runner, scan, hints)) return;
  if (const Result<std::uint64_t> count = count_inputs(runner, rule, scan); count && *count == 0)
    hints.emplace_back(
        "no events in the tested range match its search; the range ends at the last evaluation, "
        "before the newest events");
  else if (!rule.is_event_rule() && rule.window_ns < rule.interval_ns)
    hints.emplace_back("`window` is shorter than `interval`, so some events are never examined");
}

// A text column in which rows with the same keys differ, or "".
std::string column_lost_by_merging(const Runner& runner, const Rule& rule, std::int64_t tick_ns) {
  std::map<Labels, Labels> first_rows;
  std::string found;
  const auto compare = [&](const event::EventBatch& batch, std::size_t row) {
    if (!found.empty() || first_rows.size() >= kAlertsPerRuleMax) return;
    Labels keys;
    Labels texts;
    for (const event::Field& field : batch.fields()) {
      const event::ValueView value = field.column->view(row);
      const std::string name(field.name);
      if (std::ranges::count(rule.query.keys, name) > 0) {
        if (value.type() != event::Type::kTimestamp) keys[name] = key_text(event::text(value));
      } else if (value.type() == event::Type::kString && !name.starts_with('_')) {
        texts[name] = key_text(value.as_string());
      }
    }
    const Labels& first = first_rows.try_emplace(std::move(keys), texts).first->second;
    for (const auto& [name, text] : texts)
      if (found.empty() && first.contains(name) && first.at(name) != text) found = name;
  };
  const Result<> done =
      runner.run({rule.query.text, tick_ns, tick_ns - rule.window_ns, tick_ns}, compare);
  return done ? found : "";
}

void explain_merging(const Runner& runner, const Rule& rule, const Replay& replay,
                     HintList& hints) {
  std::set<std::string> unseen(rule.query.keys.begin(), rule.query.keys.end());
  for (const Replay::Message& message : replay.messages)
    for (const Alert& alert : message.alerts)
      for (const auto& [name, value] : alert.keys) unseen.erase(name);
  for (const std::string& key : unseen) {
    const auto mentions_key = [&](const std::string& hint) {
      return hint.find("'" + key + "'") != std::string::npos;
    };
    if (std::ranges::none_of(hints, mentions_key))
      hints.push_back(fmt::format(
          "the key '{}' is missing, empty or a timestamp in every alert, so it tells none apart",
          key));
  }
  if (replay.merged_tick_ns == 0) return;
  // With `by`, the author has chosen which rows to merge.
  const Result<RuleQuery> inferred = analyze_query(rule.query.text, {}, runner.parsing);
  if (!inferred || inferred->keys != rule.query.keys) return;
  const std::string column = column_lost_by_merging(runner, rule, replay.merged_tick_ns);
  if (!column.empty())
    hints.push_back(fmt::format(
        "rows that differ in '{0}' made one alert; for an alert each, add {0} to `by`", column));
}

}  // namespace

std::vector<std::string> test_hints(const Runner& runner, const Rule& rule, const Replay& replay,
                                    std::chrono::nanoseconds time_left) {
  using std::chrono::milliseconds;
  HintList found = rule_warnings(rule);
  if (replay.ticks.first_ns > replay.ticks.last_ns) {
    found.emplace_back("the tested range is too short to contain a tick");
    return found;
  }
  Runner hurried = runner;
  const milliseconds allowed = std::max<milliseconds>(
      std::chrono::duration_cast<milliseconds>(time_left), std::chrono::seconds(1));
  hurried.options.timeout = std::min(allowed, runner.options.timeout.value_or(allowed));
  if (replay.messages.empty())
    explain_silence(hurried, rule, replay, found);
  else if (rule.query.logql == nullptr)
    explain_merging(hurried, rule, replay, found);
  HintList hints;
  for (std::string& hint : found)
    if (std::ranges::count(hints, hint) == 0) hints.push_back(std::move(hint));
  return hints;
}

}  // namespace lynxdb::alerts
