// A few bytes at fixed distances that each match of a pattern holds, each within some ranges: of
// \d{1,3}\.\d{1,3} a digit, a dot and a digit. For patterns whose fixed texts stand everywhere.
#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <string_view>

#include "query/expression/patterns/regex_landmark.h"
#include "query/expression/patterns/regex_tree.h"

namespace lynxdb::query {

struct RegexStencil {
  static constexpr std::size_t kProbes = 4;
  struct Range {
    unsigned char low = 0;
    unsigned char width = 0;  // The highest byte is low + width.
  };
  struct Probe {
    std::size_t offset = 0;
    std::array<Range, 2> ranges{};
  };

  // The first place from `start` on where all probes fit, or npos.
  std::size_t find(std::string_view text, std::size_t start) const;

  std::array<Probe, kProbes> probes{};  // One may stand several times.
  std::size_t bytes = 0;                // Beyond the largest offset.
  // What can stand before it in a match.
  RegexTree::Bytes before{};
  std::size_t before_bytes_max = 0;
};

// Nullopt unless there is one that is rare in logs, and far rarer than `landmarks`. It has
// their bytes too, since no estimate knows that a log lacks one.
std::optional<RegexStencil> stencil_of(const RegexTree& tree,
                                       const std::optional<RegexLandmarks>& landmarks);

}  // namespace lynxdb::query
