// Finds the rows of a table whose key columns match the values of an event.
//
// Exact and NOCASE columns form a hash key. The first CIDR column, or else the first WILDCARD
// column, adds its fixed part: a network's address, or a pattern's beginning or end. An event is
// probed once for each kind and length of fixed part in the table, and the rows found are checked
// against all patterns.
#pragma once

#include <compare>
#include <cstdint>
#include <set>
#include <span>
#include <vector>

#include "data/event/column.h"
#include "query/lookups/key_table.h"
#include "query/lookups/matches.h"
#include "query/spl2/ast.h"

namespace lynxdb::lookups {

using MatchMode = spl2::LookupCommand::Mode;

inline bool is_pattern(MatchMode mode) {
  return mode == MatchMode::kWildcard || mode == MatchMode::kCidr;
}

struct FixedPart {
  enum class Kind : std::uint8_t { kWhole, kPrefix, kSuffix, kIpv4, kIpv6 };
  Kind kind = Kind::kWhole;
  std::uint8_t length = 0;  // In bytes, or in bits of a network.

  friend auto operator<=>(const FixedPart&, const FixedPart&) = default;
};

// The keys of one block of the table, given a column for each mode. Adds to `parts`.
KeyBlock encode_keys(std::span<const MatchMode> modes, std::span<const event::ColumnPtr> columns,
                     std::set<FixedPart>& parts);

// Immutable and thread-safe.
struct KeyMatcher {
  std::vector<MatchMode> modes;
  KeyTable keys;
  std::set<FixedPart> parts;
  std::vector<event::ColumnPtr> patterns;  // For each mode: the table's column if is_pattern().

  // `values` has a column for each mode. Matches are in table order, longest network prefix first.
  // Errors: kOutOfBudget. It may end early once query::interrupted().
  Result<Matches> match(std::span<const event::ColumnPtr> values, std::uint64_t matches_max,
                        base::MemoryBudget& budget) const;
};

}  // namespace lynxdb::lookups
