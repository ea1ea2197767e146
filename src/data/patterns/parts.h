// What a part of a message becomes: a placeholder for a number, an address, a path or an id.
#pragma once

#include <string>
#include <string_view>

#include "data/patterns/characters.h"

namespace lynxdb::patterns {

// Copies a text from left to right, with placeholders for some stretches of it.
class Masking {
 public:
  Masking(std::string_view text, std::string& buffer);

  // `stretch` is of the text, not empty, and behind the one before.
  void replace(std::string_view stretch, std::string_view placeholder) {
    end_ = std::ranges::copy(placeholder, std::copy(rest_.data(), stretch.data(), end_)).out;
    rest_.remove_prefix(static_cast<std::size_t>(stretch.data() - rest_.data()) + stretch.size());
  }
  std::string_view finish() { return {begin_, std::ranges::copy(rest_, end_).out}; }

 private:
  std::string_view rest_;
  char* begin_;
  char* end_;
};

// `classes`: those of `part`.
void mask_part(std::string_view part, Classes classes, Masking& out);

// <size> or <duration> for a unit that may also stand a space behind its number; else "".
std::string_view placeholder_of_unit(std::string_view unit);

}  // namespace lynxdb::patterns
