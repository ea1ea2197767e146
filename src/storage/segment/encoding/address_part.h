// Whether an IPv4 address has a text in it, told from its number.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace lynxdb::segment {

// Immutable and thread-safe.
class AddressPart {
 public:
  explicit AddressPart(std::string_view text);

  bool is_in(std::uint64_t address) const {
    return (starts_[0][(address >> 24U) & 0xffU] & starts_[1][(address >> 16U) & 0xffU] &
            starts_[2][(address >> 8U) & 0xffU] & starts_[3][address & 0xffU]) != 0;
  }

 private:
  static constexpr std::size_t kOctets = 4;

  // For each value of each octet. Bit i: it allows the text to start in octet i.
  std::array<std::array<std::uint8_t, 256>, kOctets> starts_{};
};

}  // namespace lynxdb::segment
