// Loki's patterns: literal text with captures such as `<name>` and `<_>`. A capture ends where the
// text after it first occurs, so matching never goes back.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/result.h"
#include "platform/base/text_search.h"

namespace lynxdb::logql::stages {

// Immutable and thread-safe.
struct LinePattern {
  struct Capture {
    std::string name;             // Empty for `<_>`.
    base::SubstringFinder until;  // Its needle is empty only at the end of the pattern.

    // Where the capture ends in `rest`, or npos.
    std::size_t end_in(std::string_view rest) const {
      const std::string& text = until.needle();
      if (text.empty()) return rest.size();
      return text.size() == 1 ? rest.find(text[0]) : until.find(rest);
    }
  };

  // Errors: kParse, for two captures with nothing between them.
  static Result<LinePattern> parse(std::string_view text);

  // As `|>`: the whole line matches, and no capture is empty.
  bool matches(std::string_view line) const;

  std::string prefix{};
  std::vector<Capture> captures{};
};

}  // namespace lynxdb::logql::stages
