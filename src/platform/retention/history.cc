#include "platform/retention/history.h"

#include <limits>
#include <optional>
#include <utility>

#include "platform/base/bytes.h"

namespace lynxdb::retention {
namespace {

constexpr std::uint64_t kHistoryVersion = 1;

Rules configured_rules(const Wanted& wanted) {
  std::optional<Rules> all;
  for (const auto& [name, rules] : wanted.nodes) {
    const Rules own = with_overrides(rules, wanted.definitions);
    all = longest(all.value_or(own), own);
  }
  return with_minimums(all.value_or(Rules{}), wanted.minimums);
}

void remove_needless_holds(History& history) {
  std::erase_if(history.holds,
                [&](const Hold& hold) { return covers(history.latest, hold.rules); });
}

void merge_closest_holds(std::vector<Hold>& holds) {
  const auto gap = [](auto hold) { return hold[1].until_ns - hold[0].until_ns; };
  auto closest = holds.begin();
  for (auto hold = holds.begin(); hold + 1 != holds.end(); ++hold)
    if (gap(hold) < gap(closest)) closest = hold;
  closest[1].rules = longest(closest[0].rules, closest[1].rules);
  holds.erase(closest);
}

template <typename T>
void keep_generous(const ByIndex<T>& stored, const ByIndex<T>& configured, T otherwise,
                   ByIndex<T>& limits) {
  for (const auto& [index, limit] : stored) {
    const T instead = best_match(limits, index, otherwise);
    if (!configured.contains(index) && more_generous(limit, instead) != instead)
      limits[index] = limit;
  }
}

std::chrono::seconds stored_period(const History& history) {
  std::chrono::seconds period =
      history.nodes.empty() ? history.latest.all : history.nodes.begin()->second.all;
  for (const auto& [name, rules] : history.nodes) period = more_generous(period, rules.all);
  // Removing a lower setting undoes it. An unlimited hold may only stand for a restore.
  for (const Hold& hold : history.holds)
    if (hold.rules.all.count() != 0) period = more_generous(period, hold.rules.all);
  return period;
}

}  // namespace

Rules with_minimums(Rules rules, const ByIndex<std::chrono::seconds>& minimums) {
  if (minimums.empty()) return rules;
  rules.by_index = longest(rules, {.all = std::chrono::seconds(1), .by_index = minimums}).by_index;
  for (const auto& [pattern, period] : minimums)
    rules.bytes_by_index = replace_matching(rules, pattern, {}).bytes_by_index;
  return longest(rules, rules);
}

Rules with_stored(Rules configured, bool has_period, const History& history) {
  if (!has_period) configured.all = stored_period(history);
  Rules rules = configured;
  for (const auto& [name, stored] : history.nodes) {
    keep_generous(stored.by_index, configured.by_index, rules.all, rules.by_index);
    keep_generous<std::uint64_t>(stored.bytes_by_index, configured.bytes_by_index, 0,
                                 rules.bytes_by_index);
  }
  return rules;
}

Policy policy_of(const History& history, const Wanted& wanted) {
  Policy policy{.enforced = {}, .configured = configured_rules(wanted)};
  if (wanted.is_paused) return policy;
  policy.enforced = longest(policy.configured, history.latest);
  for (const Hold& hold : history.holds) policy.enforced = longest(policy.enforced, hold.rules);
  return policy;
}

History advance(History history, const Wanted& wanted, std::int64_t now_ns,
                std::chrono::nanoseconds grace) {
  history.nodes = wanted.nodes;
  Hold replaced{
      std::exchange(history.latest, wanted.is_paused ? Rules{} : configured_rules(wanted)),
      grace_end_ns(now_ns, grace)};
  const auto place =
      std::ranges::upper_bound(history.holds, replaced.until_ns, {}, &Hold::until_ns);
  history.holds.insert(place, std::move(replaced));
  std::erase_if(history.holds, [&](const Hold& hold) { return hold.until_ns <= now_ns; });
  remove_needless_holds(history);
  while (history.holds.size() > kHoldsMax ||
         (history.holds.size() > 1 && encode_history(history).size() > kHistoryBytesMax))
    merge_closest_holds(history.holds);
  return history;
}

History skip_grace(History history, std::string_view pattern) {
  if (pattern.empty()) history.holds.clear();
  for (Hold& hold : history.holds)
    hold.rules = replace_matching(std::move(hold.rules), pattern, history.latest);
  remove_needless_holds(history);
  return history;
}

std::int64_t grace_end_ns(std::int64_t now_ns, std::chrono::nanoseconds grace) {
  std::int64_t end_ns = 0;
  if (__builtin_add_overflow(now_ns, grace.count(), &end_ns))
    return std::numeric_limits<std::int64_t>::max();
  return end_ns;
}

std::string encode_history(const History& history) {
  std::string out;
  base::put_varint(kHistoryVersion, out);
  base::put_string(rules_text(history.latest), out);
  base::put_varint(history.nodes.size(), out);
  for (const auto& [name, rules] : history.nodes) {
    base::put_string(name, out);
    base::put_string(rules_text(rules), out);
  }
  for (const Hold& hold : history.holds) {
    base::put_fixed(hold.until_ns, out);
    base::put_string(rules_text(hold.rules), out);
  }
  return out;
}

Result<History> decode_history(std::string_view bytes) {
  const Error malformed{ErrorCode::kCorruption, "malformed retention history"};
  base::ByteReader in(bytes);
  if (in.varint() != kHistoryVersion) return malformed;
  History history;
  history.latest = TRY(parse_rules(in.string()));
  for (std::uint64_t left = in.varint(); left > 0 && !in.failed(); --left) {
    const std::string name(in.string());
    history.nodes[name] = TRY(parse_rules(in.string()));
  }
  while (in.remaining() > 0 && !in.failed()) {
    Hold& hold = history.holds.emplace_back();
    hold.until_ns = in.fixed<std::int64_t>();
    hold.rules = TRY(parse_rules(in.string()));
  }
  if (in.failed() || history.holds.size() > kHoldsMax ||
      !std::ranges::is_sorted(history.holds, {}, &Hold::until_ns))
    return malformed;
  return history;
}

}  // namespace lynxdb::retention
