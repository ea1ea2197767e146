// Dates of numbers alone, where the day or the month may come first: `12/20/2026`, `20.12.2026`.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "data/event/time/civil.h"
#include "data/event/time/timestamp.h"

namespace lynxdb::event {

// Which order the dates of an input have, by the first that has but one meaning: one with a day
// above 12, or one that would lie in the future the other way round. Else by one that would be
// today, or by the number that stays the same from day to day: it is the month. A year of two
// digits, as in 25/11/14, is not the number that changes most, else the one that makes the date
// newer. `sample`: its beginning, some 64 KB; the last line may be cut. kUnknown: they do not tell.
// Nullopt: there are none.
std::optional<DateOrder> date_order_of(std::string_view sample, std::int64_t receipt_ns);

struct NumericDate {
  std::int32_t first = 0;
  std::int32_t second = 0;
  std::int32_t last = 0;  // A year, unless it has two digits: then the year may also come first.
  bool has_long_year = false;
  char separator = '/';  // With points the day comes first, wherever that is possible.
};

// A date at `p` and where it ends, or null.
const char* scan_numeric_date(const char* p, const char* end, NumericDate& date);

struct CivilDate {
  std::int32_t year = 0;
  std::int32_t month = 0;
  std::int32_t day = 0;
  bool is_undecided = false;  // The other order is as good.
};

// Nullopt when the date is impossible in any order.
std::optional<CivilDate> civil_date_of(const NumericDate& date, DateOrder order,
                                       std::int64_t receipt_ns);

}  // namespace lynxdb::event
