#include "node/cluster/contacts.h"

#include <algorithm>
#include <utility>

#include "node/cluster/fault_tolerance.h"

namespace lynxdb::node {
namespace {

constexpr int kMissesOfTheLost = 2;

bool is_lost(const Contact& contact) {
  return contact.is_silent || contact.misses >= kMissesOfTheLost;
}

}  // namespace

void Contacts::answered(metadata::NodeId node, std::int64_t now_ms,
                        std::optional<storage::Trouble> trouble,
                        std::vector<base::Problem> problems) {
  all_[node] = {.heard_ms = now_ms,
                .missed_ms = {},
                .trouble = std::move(trouble),
                .problems = std::move(problems)};
}

void Contacts::starts(metadata::NodeId node, std::int64_t now_ms) {
  all_[node] = {.heard_ms = now_ms, .missed_ms = {}, .is_starting = true, .trouble = {}};
}

void Contacts::missed(metadata::NodeId node, std::int64_t asked_ms) {
  Contact& contact = all_[node];
  if (!contact.missed_ms) contact.missed_ms = asked_ms;
  ++contact.misses;
  if (asked_ms - *contact.missed_ms >= silence_.count()) fall_silent(contact);
}

void Contacts::fall_silent(Contact& contact) {
  contact.is_silent = true;
  contact.is_starting = false;
  contact.trouble.reset();  // Of another day.
  contact.problems.clear();
}

void Contacts::compare(const metadata::State& state) {
  std::erase_if(all_, [&](const auto& entry) { return !state.nodes.contains(entry.first); });
  const auto holds_metadata = [&](metadata::NodeId node) {
    const metadata::NodeEntry& entry = state.nodes.at(node);
    return entry.has(metadata::Role::kMeta) && !is_replaced(state, entry);
  };
  const auto members = std::ranges::count_if(
      state.nodes, [&](const auto& entry) { return holds_metadata(entry.first); });
  const auto lost = std::ranges::count_if(all_, [&](const auto& entry) {
    return holds_metadata(entry.first) && is_lost(entry.second);
  });
  if (2 * (members - lost) > members) return;
  for (auto& [node, contact] : all_)
    if (is_lost(contact)) fall_silent(contact);
}

bool Contacts::is_in_doubt() const {
  return std::ranges::any_of(
      all_, [](const auto& entry) { return entry.second.misses > 0 && !is_lost(entry.second); });
}

}  // namespace lynxdb::node
