// One optional scalar per group, compactly: what min, max, first, last, earliest and latest hold.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/value.h"

namespace lynxdb::query {

// Not thread-safe. Strings are copied; a group's string is reused when it changes.
class ScalarStore {
 public:
  struct Cell {
    std::int64_t word = 0;  // bool, int, timestamp or the bits of a float.
    std::uint32_t text = kNoText;
    event::Type type = event::Type::kNull;
    std::uint8_t fraction_digits = 0;  // Of a float.
  };

  void resize(std::size_t groups) { cells_.resize(groups); }
  std::size_t size() const { return cells_.size(); }
  Cell& cell(std::size_t group) { return cells_[group]; }
  const Cell& cell(std::size_t group) const { return cells_[group]; }

  void set(std::size_t group, event::ValueView scalar);
  event::ValueView view(std::size_t group) const;
  // Empty if the group holds no string.
  std::string_view text(std::size_t group) const {
    const Cell& cell = cells_[group];
    return cell.type == event::Type::kString ? texts_[cell.text] : std::string_view();
  }
  std::size_t memory_bytes() const {
    return cells_.capacity() * sizeof(Cell) + texts_.capacity() * sizeof(std::string) + text_bytes_;
  }

 private:
  static constexpr std::uint32_t kNoText = 0xffffffffU;

  std::vector<Cell> cells_;
  std::vector<std::string> texts_;
  std::size_t text_bytes_ = 0;
};

}  // namespace lynxdb::query
