// Where some rows, or their codes, are among others.
#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <memory>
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

// Gives the different `codes`, which are below `limit`, in order, and replaces each by its place.
inline std::vector<std::uint32_t> renumber(std::span<std::uint32_t> codes, std::size_t limit) {
  std::vector<std::uint64_t> words(limit / 64 + 1);
  for (const std::uint32_t code : codes) words[code / 64] |= std::uint64_t{1} << (code % 64);
  std::vector<std::uint32_t> used;
  used.reserve(codes.size());
  const auto places = std::make_unique_for_overwrite<std::uint32_t[]>(limit);  // Of used codes.
  for (std::uint32_t word = 0; word < words.size(); ++word) {
    for (std::uint64_t rest = words[word]; rest != 0; rest &= rest - 1) {
      const std::uint32_t code = 64 * word + std::countr_zero(rest);
      places[code] = static_cast<std::uint32_t>(used.size());
      used.push_back(code);
    }
  }
  for (std::uint32_t& code : codes) code = places[code];
  return used;
}

}  // namespace lynxdb::segment
