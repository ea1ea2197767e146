// Where some rows are among those that were decoded before.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

namespace lynxdb::segment {

// Where each of `rows` is in `known`; nullopt when one is not. Both ascend.
inline std::optional<std::vector<std::uint32_t>> places_in(std::span<const std::uint32_t> known,
                                                           std::span<const std::uint32_t> rows) {
  std::vector<std::uint32_t> places(rows.size());
  std::uint32_t place = 0;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    while (place < known.size() && known[place] < rows[i]) ++place;
    if (place == known.size() || known[place] != rows[i]) return std::nullopt;
    places[i] = place;
  }
  return places;
}

}  // namespace lynxdb::segment
