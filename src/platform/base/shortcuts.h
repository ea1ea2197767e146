// Switches for the query engine's shortcuts: optimisations that change the cost of a query but must
// never change its result.
//
// They belong to the process, so they reach every place where it plans or runs a query: its own,
// fragments from other nodes, alerts and tails. A switch may change at any time, so ask once per
// decision. Thread-safe.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace lynxdb::base {

// In the order of kShortcutChoices. docs/shortcuts.md describes each.
enum class Shortcut : std::uint8_t {
  kFoldConditions,
  kFilterPushdown,
  kLikeCase,
  kSortLimit,
  kDeadEvals,
  kAnyOrder,
  kTextPrefilter,
  kDedupAhead,
  kJoinAhead,
  kJoinFilter,
  kFirstGroups,
  kTopCandidates,
  kLateFields,
  // The rest apply to stored events only.
  kSeriesFirst,
  kScanFilters,
  kWholeFilters,
  kScanLimit,
  kBestRows,
  kScanDedup,
  kExtremes,
  kTextWindows,
  kSkipRaw,
  kKeyIndex,
  kSummaries,
};

// The values of the setting query.disabled_shortcuts.
inline constexpr std::string_view kShortcutChoices =
    "fold_conditions|filter_pushdown|like_case|sort_limit|dead_evals|any_order|text_prefilter|"
    "dedup_ahead|join_ahead|join_filter|first_groups|top_candidates|late_fields|series_first|scan_"
    "filters|"
    "whole_filters|scan_limit|best_rows|scan_dedup|extremes|text_windows|skip_raw|key_"
    "index|"
    "summaries|all";

inline constexpr std::size_t kShortcutCount = static_cast<std::size_t>(Shortcut::kSummaries) + 1;
static_assert(std::ranges::count(kShortcutChoices, '|') == kShortcutCount);

enum class ShortcutMode : std::uint8_t {
  kAuto,  // Taken where it is likely to pay off.
  kOff,
  kForced,  // Taken wherever it is valid, so that tests reach it with little data.
};

std::span<const Shortcut> all_shortcuts();
std::string_view name_of(Shortcut shortcut);

void set_mode(Shortcut shortcut, ShortcutMode mode);
// Turns these off and returns all others to kAuto.
void disable_shortcuts(std::span<const std::string> names);

bool is_enabled(Shortcut shortcut);
bool is_forced(Shortcut shortcut);
// The input size from which the shortcut is taken: `usual`, or 1 if it is forced.
std::size_t threshold_of(Shortcut shortcut, std::size_t usual);

// Call where the shortcut changed a plan or saved work.
void note_taken(Shortcut shortcut);
std::uint64_t times_taken(Shortcut shortcut);

}  // namespace lynxdb::base
