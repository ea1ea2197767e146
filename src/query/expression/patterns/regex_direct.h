// Matches most patterns in most texts without RE2, which needs several passes and a lock to find
// groups. It goes to a text that every match holds, and tries the pattern's choices in their order
// from there. That gives RE2's answer; where it would take longer than linear time, it stops.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

#include "query/expression/patterns/regex_program.h"

namespace lynxdb::query {

// Immutable, thread-safe.
class DirectMatcher {
 public:
  // Of a pattern that RE2 accepts; `ascii_words` as in Regex::compile. Nullopt where parse_regex or
  // RegexProgram::compile say so.
  static std::optional<DirectMatcher> compile(std::string_view pattern, bool ascii_words = false);

  enum class Found : std::uint8_t { kNo, kYes, kUnknown };
  // As Regex::find, from `start` <= text.size(). kUnknown: ask the engine. A class that takes
  // some characters beyond ASCII met such bytes, or so many ways nearly match that the engine,
  // whose time is linear, is faster.
  Found find(std::string_view text, std::span<std::string_view> groups, std::size_t start) const;

  // Whether it has to try every place of a text.
  bool tries_all_places() const {
    return !program_.anchored && !program_.landmarks && !program_.stencil;
  }

 private:
  explicit DirectMatcher(RegexProgram program) : program_(std::move(program)) {}

  RegexProgram program_;
};

}  // namespace lynxdb::query
