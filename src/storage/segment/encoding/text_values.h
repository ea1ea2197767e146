// Strings as decoders hand them out: views, and what keeps their bytes alive.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

namespace lynxdb::segment {

struct TextValues {
  std::vector<std::string_view> values;
  std::shared_ptr<const void> owner;  // Null when the views borrow from the encoded bytes.

  TextValues at(std::span<const std::uint32_t> positions) const {
    TextValues some{std::vector<std::string_view>(positions.size()), owner};
    for (std::size_t i = 0; i < positions.size(); ++i) some.values[i] = values[positions[i]];
    return some;
  }
};

}  // namespace lynxdb::segment
