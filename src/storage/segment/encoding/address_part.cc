#include "storage/segment/encoding/address_part.h"

#include <algorithm>
#include <string>

namespace lynxdb::segment {
namespace {

// `piece`: what the text has between two points, or between a point and one of its ends.
bool fits_octet(std::string_view octet, std::string_view piece, bool is_first, bool is_last) {
  if (is_first && is_last) return octet.find(piece) != std::string_view::npos;
  if (is_first) return octet.ends_with(piece);
  return is_last ? octet.starts_with(piece) : octet == piece;
}

}  // namespace

AddressPart::AddressPart(std::string_view text) {
  const auto pieces = static_cast<std::size_t>(std::ranges::count(text, '.')) + 1;
  if (pieces > kOctets) return;
  const std::size_t starts = kOctets - pieces + 1;
  for (auto& of_octet : starts_) of_octet.fill(static_cast<std::uint8_t>((1U << starts) - 1));
  for (std::size_t i = 0; i < pieces; ++i) {
    const std::string_view piece = text.substr(0, text.find('.'));
    text.remove_prefix(std::min(text.size(), piece.size() + 1));
    for (unsigned value = 0; value < 256; ++value) {
      if (fits_octet(std::to_string(value), piece, i == 0, i + 1 == pieces)) continue;
      for (std::size_t start = 0; start < starts; ++start)
        starts_[start + i][value] &= static_cast<std::uint8_t>(~(1U << start));
    }
  }
}

}  // namespace lynxdb::segment
