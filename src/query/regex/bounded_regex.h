// RE2 with limits on the pattern and on each search. Every dialect compiles and searches through
// this class, and the `layers` test refuses any other use of a regex library.
//
// RE2 is linear in the text, but a search can cost the pattern's size for each byte and cannot be
// cancelled. A search that could be slow therefore runs only as long as RE2's fast automaton copes
// with it, as it does with long lists of words. Otherwise it moves to another thread, which a query
// that must stop leaves behind. It is refused if it could take more than a few seconds, unless it
// is of a short pattern on up to 1 MB, which can take about 20 seconds.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "platform/base/result.h"
#include "query/regex/pattern_size.h"

namespace re2 {
class RE2;
}

namespace lynxdb::query {

class BoundedRegex;
using BoundedRegexPtr = std::unique_ptr<const BoundedRegex>;

struct RegexOptions {
  bool matches_whole_text = false;
  bool dot_matches_newline = false;
  // For a pattern that is an accepted one with `\w` spelled as Unicode classes: the word_classes of
  // the original. The limits on length and memory then leave room for them.
  std::size_t unicode_word_classes = 0;
};

// Immutable and thread-safe. Takes at most 16 MB, and 32 KB for each Unicode word class.
class BoundedRegex {
 public:
  static constexpr std::size_t kPatternBytesMax = std::size_t{128} << 10U;

  // Error: kInvalidArgument with the bare reason, such as "missing ): (a", and a suggestion.
  static Result<BoundedRegexPtr> compile(std::string_view pattern, RegexOptions options = {});
  ~BoundedRegex();
  BoundedRegex(const BoundedRegex&) = delete;
  BoundedRegex& operator=(const BoundedRegex&) = delete;

  const std::string& pattern() const;
  // In RE2 instructions, of which a million take about a second.
  std::size_t compile_cost() const;
  std::size_t group_count() const;  // Without group 0, the whole match.
  const std::map<int, std::string>& group_names() const;
  const std::map<std::string, int>& group_numbers() const;

  // Finds the first match from byte `start` on, and fills `groups`, of which there are at most
  // group_count() + 1. A group that took no part has data() == nullptr. False once interrupted().
  // Error: kInvalidArgument if the search would cost too much.
  Result<bool> try_find(std::string_view text, std::span<std::string_view> groups = {},
                        std::size_t start = 0) const;
  // For code that cannot return an error: it goes to fail_query(). If the thread has no query, the
  // search runs to its end, because a false "no match" could expose what a mask should hide.
  bool find(std::string_view text, std::span<std::string_view> groups = {},
            std::size_t start = 0) const;

 private:
  enum class Outcome : std::uint8_t { kNoMatch, kMatch, kTooCostly };

  BoundedRegex(std::string_view pattern, RegexOptions options, PatternSize size);

  std::size_t worst_steps(std::size_t text_bytes, std::size_t groups) const;
  Outcome search(std::string_view text, std::span<std::string_view> groups,
                 std::size_t start) const;
  Outcome search_guarded(std::string_view text, std::span<std::string_view> groups,
                         std::size_t start, std::size_t steps_max) const;
  bool run_stoppable(std::string_view text, std::span<std::string_view> groups,
                     std::size_t start) const;
  bool run(std::string_view text, std::span<std::string_view> groups, std::size_t start) const;

  const std::shared_ptr<const re2::RE2> engine_;  // A search that was left behind keeps it.
  const PatternSize size_;
  const bool matches_whole_text_;
};

}  // namespace lynxdb::query
