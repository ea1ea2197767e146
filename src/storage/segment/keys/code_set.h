// Collects the codes of one kind of key in a row group.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace lynxdb::segment::keys {

class CodeSet {
 public:
  CodeSet() { clear(); }

  // Drops most repeats at once; sorted() drops the rest.
  __attribute__((always_inline)) void add(std::uint32_t code) {
    std::uint32_t& recent = recent_[slot_of(code)];
    if (recent == code) return;
    recent = code;
    codes_.push_back(code);
  }
  // At least the number of distinct codes.
  std::size_t size() const { return codes_.size(); }
  // Ascending and distinct. Leaves the set empty.
  std::vector<std::uint32_t> sorted();
  void clear();

 private:
  static constexpr unsigned kSlotBits = 12;
  static std::uint32_t slot_of(std::uint32_t code) {
    return code * 0x9e37'79b1U >> (32 - kSlotBits);
  }

  std::array<std::uint32_t, std::size_t{1} << kSlotBits> recent_;
  std::vector<std::uint32_t> codes_;
};

}  // namespace lynxdb::segment::keys
