#include "platform/retention/lowerings.h"

#include <ranges>
#include <set>

#include "platform/base/units.h"
#include "platform/retention/period.h"

namespace lynxdb::retention {
namespace {

// The limit first drops when the last hold that has its earlier value ends.
std::int64_t first_drop_ns(const History& history, const Lowering& lowering) {
  for (const Hold& hold : std::views::reverse(history.holds))
    if (limit_text(hold.rules, lowering.pattern, lowering.is_size) == lowering.earlier)
      return hold.until_ns;
  return 0;
}

}  // namespace

std::string limit_text(const Rules& rules, const std::string& pattern, bool is_size) {
  if (!is_size) return period_text(pattern.empty() ? rules.all : rules.period_of(pattern));
  const std::uint64_t bytes = pattern.empty() ? rules.total_bytes : rules.bytes_of(pattern);
  return bytes == 0 ? "0" : base::size_text(bytes);
}

Rules held_rules(const History& history) {
  Rules held = history.latest;
  for (const Hold& hold : history.holds) held = longest(held, hold.rules);
  return held;
}

std::vector<Lowering> lowerings_of(const History& history) {
  const Rules held = held_rules(history);
  std::vector<Lowering> lowerings;
  for (const bool is_size : {false, true}) {
    std::set<std::string> patterns{""};
    for (const Rules* rules : {&held, &history.latest}) {
      if (is_size)
        for (const auto& [pattern, bytes] : rules->bytes_by_index) patterns.insert(pattern);
      else
        for (const auto& [pattern, period] : rules->by_index) patterns.insert(pattern);
    }
    for (const std::string& pattern : patterns) {
      Lowering lowering{pattern, is_size, limit_text(held, pattern, is_size),
                        limit_text(history.latest, pattern, is_size)};
      if (lowering.earlier == lowering.current) continue;
      lowering.at_ns = first_drop_ns(history, lowering);
      lowerings.push_back(std::move(lowering));
    }
  }
  return lowerings;
}

// They are sorted by pattern, so a narrower one comes later, except that a name precedes `name*`.
const Lowering* lowering_for(const std::vector<Lowering>& lowerings, std::string_view index,
                             bool is_size) {
  const Lowering* best = nullptr;
  for (const Lowering& each : lowerings) {
    if (each.is_size != is_size) continue;
    if (each.pattern == index) return &each;
    if (each.pattern.empty() || matches(each.pattern, index)) best = &each;
  }
  return best;
}

}  // namespace lynxdb::retention
