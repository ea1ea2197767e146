#include "services/indexes/snapshot.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <tuple>
#include <utility>

#include "data/event/value.h"
#include "platform/retention/lowerings.h"
#include "platform/retention/now.h"
#include "services/indexes/clock_jump.h"

namespace lynxdb::indexes {
namespace {

std::string brief_text(const retention::Rules& rules) {
  constexpr std::size_t kBytesMax = 300;
  std::string text = rules_text(rules);
  if (rules.all.count() == 0) text.replace(0, 1, "forever");
  if (text.size() > kBytesMax) text = text.substr(0, text.rfind(", ", kBytesMax)) + ", ...";
  return text;
}

}  // namespace

void Snapshot::set_time(const retention::TrustedTime& new_time, bool is_known) {
  time = new_time;
  const retention::Now now{now_ns, time.trusted_ns, is_known};
  trusted_ns = now.earliest_ns();
  grace_end_ns = retention::grace_end_ns(now.latest_ns(), grace);
}

void Snapshot::advance() {
  history = retention::advance(std::move(history), wanted, trusted_ns,
                               std::chrono::nanoseconds(grace_end_ns - trusted_ns));
  metadata::IndexDrops unfinished;
  for (std::size_t i = 0; i < drops.size(); ++i) {
    if (drops[i].until_ns <= trusted_ns && !wanted.is_paused) drops[i].is_final = true;
    if (!drops[i].is_final || !dropped_segments(*state, drops, i).empty())
      unfinished.push_back(drops[i]);
  }
  drops = std::move(unfinished);
}

metadata::Loss Snapshot::loss_of_drop(std::size_t position) const {
  metadata::Loss loss{drops[position].index, metadata::kByDrop, drops[position].until_ns};
  for (const metadata::SegmentPtr& segment : dropped_segments(*state, drops, position))
    loss.add(*segment);
  return loss;
}

Losses pending_losses(const Snapshot& snapshot, Unflushed unflushed) {
  Losses losses = held_losses(snapshot, unflushed);
  retention::Rules after = snapshot.history.latest;
  for (const retention::Hold& hold : std::views::reverse(snapshot.history.holds)) {
    retention::Rules before = longest(after, hold.rules);
    for (metadata::Loss& loss : forecast_losses(snapshot.visible->segments, unflushed, before,
                                                after, hold.until_ns, snapshot.state->records))
      losses.push_back(std::move(loss));
    after = std::move(before);
  }
  for (std::size_t i = 0; i < snapshot.drops.size(); ++i)
    if (metadata::Loss loss = snapshot.loss_of_drop(i); loss.events > 0)
      losses.push_back(std::move(loss));
  std::ranges::sort(losses, {},
                    [](const auto& loss) { return std::tie(loss.at_ns, loss.index, loss.reason); });
  return losses;
}

std::string disagreement_text(const retention::Wanted& wanted) {
  std::map<std::string, std::vector<std::string>> groups;
  for (const auto& [name, rules] : wanted.nodes) {
    const retention::Rules own = with_overrides(rules, wanted.definitions);
    groups[rules_text(longest(own, own))].push_back(name);
  }
  if (groups.size() < 2) return {};
  std::string text;
  for (const auto& [rules, names] : groups) {
    if (!text.empty()) text += "; ";
    for (const std::string& name : names) text += name + (name == names.back() ? ": " : ", ");
    text += brief_text(wanted.nodes.at(names.front()));
  }
  return "nodes disagree on retention (" + text +
         "), so the longest applies until all nodes have the same retention";
}

std::string grace_text(const retention::History& history) {
  if (history.holds.empty()) return {};
  const retention::Rules held = held_rules(history);
  const std::string before =
      held == retention::Rules{} ? "unlimited or not recorded" : brief_text(held);
  std::int64_t first_ns = history.holds.back().until_ns;
  for (const retention::Lowering& each : lowerings_of(history))
    first_ns = std::min(first_ns, each.at_ns);
  return "lower retention limits (" + brief_text(history.latest) + "; before: " + before +
         ") take effect at " + time_text(first_ns) +
         " unless the setting is restored; see `lynxdb indexes pending`";
}

std::string time_text(std::int64_t ns) {
  std::string quoted;
  event::append_json(event::ValueView::timestamp(ns - ns % 1'000'000'000), quoted);
  return quoted.substr(1, quoted.size() - 2);
}

}  // namespace lynxdb::indexes
