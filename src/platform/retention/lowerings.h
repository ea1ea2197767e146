// The limits that were lowered and are still in their grace period, one by one.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "platform/retention/history.h"

namespace lynxdb::retention {

// The record that holds the History.
inline constexpr const char* kHistoryKind = "_retention";
inline constexpr const char* kHistoryName = "history";

struct Lowering {
  std::string pattern;  // Empty: the default retention, or the size of the whole store.
  bool is_size = false;
  // As a setting is written; "0" is unlimited. Going back to `earlier` saves all events, however
  // often the limit has changed since.
  std::string earlier;
  std::string current;
  std::int64_t at_ns = 0;  // When the first events can be deleted.
};

// One limit, written as in a Lowering.
std::string limit_text(const Rules& rules, const std::string& pattern, bool is_size);

// The limits that stay in force until the first grace period ends.
Rules held_rules(const History& history);

std::vector<Lowering> lowerings_of(const History& history);

// The one that decides about an index, or null.
const Lowering* lowering_for(const std::vector<Lowering>& lowerings, std::string_view index,
                             bool is_size);

}  // namespace lynxdb::retention
