// Remembers earlier rules, so that shortened retention takes effect only after a grace period.
// Rules stay enforced until advance() retires them, so a change that nobody has recorded yet is
// harmless, wherever it came from.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "platform/retention/rules.h"

namespace lynxdb::retention {

using RulesByNode = std::map<std::string, Rules>;

// Replaced rules, still in their grace period.
struct Hold {
  Rules rules;
  std::int64_t until_ns = 0;

  friend bool operator==(const Hold&, const Hold&) = default;
};

// At either limit, the two holds that end closest together are merged and end at the later time.
inline constexpr std::size_t kHoldsMax = 8;
inline constexpr std::size_t kHistoryBytesMax = std::size_t{256} << 10U;

// The default keeps everything, which suits a store whose earlier rules are unknown.
struct History {
  RulesByNode nodes{};
  Rules latest{};
  std::vector<Hold> holds{};  // Earliest end first.

  friend bool operator==(const History&, const History&) = default;
};

// What operators currently ask for.
struct Wanted {
  RulesByNode nodes{};                       // Each node's configuration.
  Rules definitions{};                       // Only per-index entries.
  bool is_paused = false;                    // Until a restore is finished.
  ByIndex<std::chrono::seconds> minimums{};  // The periods of immutable indexes.
};

// `rules`, with at least these periods and without a size limit for the indexes that they match.
Rules with_minimums(Rules rules, const ByIndex<std::chrono::seconds>& minimums);

// A node's configured rules, completed so that what they leave out deletes nothing. Unless
// `has_period`, the stored default period applies. A stored entry for an index stays while it keeps
// more than the rules that would take its place.
Rules with_stored(Rules configured, bool has_period, const History& history);

Policy policy_of(const History& history, const Wanted& wanted);

// Records `wanted`, starts a grace period if it keeps less, and ends those that are over.
History advance(History history, const Wanted& wanted, std::int64_t now_ns,
                std::chrono::nanoseconds grace);

// Ends the grace periods of matching indexes, or all of them for an empty pattern.
History skip_grace(History history, std::string_view pattern);

// When a grace period that starts now ends.
std::int64_t grace_end_ns(std::int64_t now_ns, std::chrono::nanoseconds grace);

// docs/formats/retention.md
std::string encode_history(const History& history);
Result<History> decode_history(std::string_view bytes);

}  // namespace lynxdb::retention
