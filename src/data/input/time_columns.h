// Which columns of a table hold the time of its rows, whatever they are called.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "data/input/table_record.h"

namespace lynxdb::input {

struct TimeColumns {
  enum class Kind : std::uint8_t {
    kNone,
    kNamed,         // In the column `date`, whose name says so to everybody.
    kColumn,        // In the column `date`.
    kDateAndClock,  // The day in `date`, the time of day in `clock`.
  };

  Kind kind = Kind::kNone;
  std::size_t date = 0;
  std::size_t clock = 0;
  // The names are of a language that writes 04/03/2026 for the 4th of March.
  bool have_day_first = false;
};

// As the row `cells` shows.
TimeColumns find_time_columns(const std::vector<std::string>& names,
                              const std::vector<TableCell>& cells);

// Removes the zone from a name such as `Time [UTC]`, `time_utc` or `Date (GMT+2)`, and returns it
// as a timestamp would spell it. Empty if there is none.
std::string take_zone(std::string& name);

// A day without the midnight that databases write behind it: `2026-01-05 00:00:00`.
std::string_view day_of(std::string_view text);

// Whether the name of a column says that it holds a day or a time.
bool speaks_of_time(std::string_view name);

}  // namespace lynxdb::input
