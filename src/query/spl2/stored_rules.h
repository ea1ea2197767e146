// The rules that a stored query text keeps after the language has changed.
//
// A pending delete is parsed at the level that it was stored with, 8 or later, because newer rules
// could erase other events. A view's query keeps its level too (views/layout.h), so that its old
// and new states mean the same. Every other text is parsed at the store's level, so all nodes of a
// cluster give one answer during an upgrade.
//
// This is the only place in the query engine that maps levels below the floor to behaviour. It has
// only what such a text can contain: search, where and regex for a delete, and row-by-row commands
// with one aggregation for a view, both in LynxDB's own dialect.
#pragma once

#include "platform/base/feature_level.h"

namespace lynxdb::spl2 {

// Of a view's query that was stored without a level.
inline constexpr base::FeatureLevel kViewLevel = base::FeatureLevel::kLevel9;

class StoredRules {
 public:
  constexpr StoredRules() = default;
  constexpr explicit StoredRules(base::FeatureLevel level) : level_(level) {}

  // A timestamp minus epoch seconds is a number. Otherwise, any number is a duration.
  constexpr bool subtracts_epoch_times() const { return from_level_9(); }
  // Epoch seconds are rounded to microseconds when they become a time.
  constexpr bool rounds_epoch_seconds() const { return from_level_9(); }
  // cidrmatch() and ipmask() take ::ffff:a.b.c.d for a.b.c.d.
  constexpr bool maps_ipv4() const { return from_level_9(); }
  constexpr bool spath_reads_xml() const { return from_level_9(); }
  // printf() knows `'`, `*` and `%z`.
  constexpr bool has_extended_printf() const { return from_level_9(); }

  // `convert dur2sec` also reads durations such as 1m30s.
  constexpr bool dur2sec_reads_units() const { return from_level_10(); }
  // `_error`, `_service` and `_message` are computed for events that lack them. Views have always
  // followed the running release in this.
  constexpr bool delete_computes_fields() const { return from_level_10(); }

  // median() and exactpercN() never estimate.
  constexpr bool has_exact_percentiles() const { return from_level_10(); }

  // Integers beyond 64 bits are compared by their digits. Otherwise, as floats.
  constexpr bool compares_wide_integers() const { return from_level_11(); }
  // mvrange() gives all its numbers. Otherwise, the first 10,000.
  constexpr bool has_whole_ranges() const { return from_level_11(); }
  // `NOT match(f, ...)` is true for a row without f. Otherwise, it is null.
  constexpr bool negates_missing_match() const { return from_level_11(); }
  // Case is ignored in all scripts. Otherwise, only in A to Z.
  constexpr bool folds_all_scripts() const { return from_level_11(); }
  // Words and phrases are found under any layers of escapes. Otherwise, in a few written forms.
  constexpr bool decodes_escapes() const { return from_level_11(); }
  // A word or TERM() may begin after a terminal's escape sequence.
  constexpr bool breaks_at_colours() const { return from_level_11(); }
  // `[\W]` matches no letter. Otherwise, it matches those beyond ASCII.
  constexpr bool brackets_know_letters() const { return from_level_11(); }

 private:
  constexpr bool from_level_9() const { return level_ >= base::FeatureLevel::kLevel9; }
  constexpr bool from_level_10() const { return level_ >= base::FeatureLevel::kLevel10; }
  constexpr bool from_level_11() const { return level_ >= base::FeatureLevel::kLevel11; }

  base::FeatureLevel level_ = base::kNewestFeatureLevel;
};

}  // namespace lynxdb::spl2
