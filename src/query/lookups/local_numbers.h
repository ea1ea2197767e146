// Numbers as spreadsheets write them: `1,250.5`, `1.250,5`, `1,5`. A table holds their values, so a
// key that is spelled like that must be read as one, too.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "query/lookups/key_matcher.h"

namespace lynxdb::lookups {

enum class NumberStyle : std::uint8_t {
  kDecimalPoint,           // Commas group digits.
  kDecimalComma,           // Dots group them only before a comma.
  kDecimalCommaAndGroups,  // 1.250 is above a thousand.
};

// Sets `plain` to the number with a point and without groups. False if `text` is no number in that
// style, or is plain already.
bool read_local_number(std::string_view text, NumberStyle style, std::string& plain);

// KeyMatcher::match(), but strings with a comma that match nothing are tried again as such numbers.
Result<Matches> match_with_local_numbers(const KeyMatcher& matcher,
                                         std::span<const event::ColumnPtr> values,
                                         std::uint64_t matches_max, base::MemoryBudget& budget);

}  // namespace lynxdb::lookups
