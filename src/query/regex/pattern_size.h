// Estimates what a pattern in RE2's syntax costs, without compiling it. Accepts any bytes.
#pragma once

#include <cstddef>
#include <string_view>

namespace lynxdb::query {

// Counts with the repetitions written out, so `(ab){2,3}` counts like `(ab)(ab)(ab)?`.
struct PatternSize {
  // Characters, classes and groups. At worst, a search visits each for every byte of its text.
  std::size_t positions = 0;
  // Parts that may be left out. Compiling takes quadratic time in a run of them.
  std::size_t optionals = 0;
  std::size_t word_classes = 0;  // Each `\w` and `\W`, also in brackets.
};

PatternSize measure_pattern(std::string_view pattern);

// The length of the escape, quotation or character class that starts `text`; otherwise 1.
std::size_t regex_atom_length(std::string_view text);

}  // namespace lynxdb::query
