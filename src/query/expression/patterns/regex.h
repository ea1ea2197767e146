// A compiled regular expression: RE2 syntax, the limits of BoundedRegex, errors fit for users.
//
// `(?<name>...)` is accepted beside `(?P<name>...)`. Look-around and back-references are errors
// that say so: no linear-time engine has them. `\w` and `\W` know the letters of all languages,
// where RE2 has those of ASCII; `\b` and `\B` do not.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/result.h"
#include "platform/base/text_search.h"
#include "query/expression/patterns/regex_direct.h"
#include "query/spl2/stored_rules.h"

namespace lynxdb::query {

class BoundedRegex;
class Regex;
using RegexPtr = std::shared_ptr<const Regex>;

// Immutable, thread-safe. Matches are unanchored and case-sensitive unless the pattern says `^`,
// `$`, `(?i)`. Bytes that are not UTF-8 never fit `.` but do not stop a match elsewhere.
class Regex {
 public:
  struct NamedGroup {
    std::string name;
    std::size_t index = 0;  // Group number, 1 or more.
  };

  // What is found out once about a text in which several matches are looked for.
  struct TextNotes {
    std::optional<bool> is_ascii;
    std::string with_stand_ins = {};  // What a pattern with thousands of \w searches instead.
  };

  // `ascii_words`: \w is [0-9A-Za-z_], as in RE2 and LogQL.
  // Error: kInvalidArgument, "invalid regex: missing closing )" and the like; or that of the
  // thread's query, if it must stop.
  static Result<RegexPtr> compile(std::string_view pattern, bool ascii_words = false,
                                  spl2::StoredRules rules = {});
  ~Regex();
  Regex(const Regex&) = delete;
  Regex& operator=(const Regex&) = delete;

  std::size_t compile_cost() const;  // As in BoundedRegex.
  // Groups in parentheses, named or not; group 0, the whole match, is not counted.
  std::size_t group_count() const { return group_count_; }
  const std::vector<NamedGroup>& named_groups() const { return named_groups_; }  // By index.

  bool matches(std::string_view text) const;

  // The first match that begins at or after byte `start`. Fills groups[0] with the whole match and
  // groups[i] with group i, as far as `groups` has room (at most group_count() + 1 are filled). A
  // group that took no part has data() == nullptr. Views point into `text`.
  bool find(std::string_view text, std::span<std::string_view> groups, std::size_t start = 0) const;
  // `notes` belong to `text` and this regex, and are empty at first.
  bool find(std::string_view text, std::span<std::string_view> groups, std::size_t start,
            TextNotes& notes) const;

  // Where to look for the match after `match`, so that empty matches do not repeat: its end, or one
  // character further when it is empty. Beyond text.size() when there is none left.
  static std::size_t after(std::string_view text, std::string_view match);

 private:
  struct WordEngine;

  Regex();
  const BoundedRegex& engine_for(std::string_view text, TextNotes& notes) const;
  bool search(std::string_view text, std::span<std::string_view> groups, std::size_t start,
              TextNotes& notes) const;

  // Text that every match contains: looked for before the engine starts.
  std::optional<base::SubstringFinder> literal_;
  bool is_literal_ = false;              // The pattern is that text and nothing else.
  std::optional<DirectMatcher> direct_;  // Answers where it can.
  std::size_t group_count_ = 0;
  std::vector<NamedGroup> named_groups_;
  std::unique_ptr<const BoundedRegex> engine_;  // Its \w is that of ASCII.
  // For texts beyond ASCII; null when it would not differ.
  std::unique_ptr<WordEngine> word_engine_;
};

// For patterns that are computed row by row: null if it does not compile.
RegexPtr regex_or_null(std::string_view pattern, spl2::StoredRules rules);

// What `replace` puts in place of a match: text with `$1`, `\1`, `${name}`, `${1}`; `$$` and `\\`
// give the character itself. Immutable, thread-safe.
class RegexReplacement {
 public:
  // A reference to a group that `regex` does not have stands for nothing.
  RegexReplacement(RegexPtr regex, std::string_view replacement);

  // `text` with the matches numbered `first` to `last` replaced, appended to `out`. False (and
  // nothing appended) when there is none. Stops in the middle when `out` has more than `bytes_max`.
  bool apply(std::string_view text, std::string& out, std::size_t bytes_max = SIZE_MAX,
             std::size_t first = 1, std::size_t last = SIZE_MAX) const;

 private:
  struct Piece {
    std::string literal;
    std::size_t group = 0;
    bool is_group = false;
  };
  void add_literal(std::string_view text);
  void add_group(std::string_view reference);

  RegexPtr regex_;
  std::vector<Piece> pieces_;
  std::size_t groups_used_ = 1;  // With the whole match.
};

}  // namespace lynxdb::query
