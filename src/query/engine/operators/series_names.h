// Keeps the name of a series apart from those of the columns NULL and OTHER.
#pragma once

#include <string_view>

namespace lynxdb::query {

inline constexpr std::string_view kSeriesValueSuffix = " (value)";

// Whether `series` is `name` with any number of suffixes. All of these get one more, so that no two
// end up with the same name.
constexpr bool is_spelled_like(std::string_view series, std::string_view name) {
  while (series != name && series.ends_with(kSeriesValueSuffix))
    series.remove_suffix(kSeriesValueSuffix.size());
  return series == name;
}

}  // namespace lynxdb::query
