// Finders locate secrets in plain text. Escapes and JSON are handled by text_mask.h.
#pragma once

#include <cstddef>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/result.h"
#include "query/expression/patterns/regex.h"
#include "query/spl2/stored_rules.h"

namespace lynxdb::pipelines {

struct Match {
  std::size_t start = 0;  // Of what identifies the secret, such as `password=`.
  std::size_t begin = 0;  // The secret.
  std::size_t end = 0;
};

// Immutable and thread-safe.
class Finder {
 public:
  static constexpr std::size_t kNoNumbers = std::numeric_limits<std::size_t>::max();

  struct Traits {
    // A match depends on the text around it, so copies of the secret must be searched separately.
    bool uses_context = false;
    // A match depends on where the text begins or ends, or on its JSON structure.
    bool uses_structure = false;
    bool may_span_tokens = false;                // Of JSON, as "password":"x" does.
    bool skips_names = false;                    // Of fields and JSON members.
    bool follows_name = false;                   // The secret is a whole value, after its name.
    bool may_rescan = false;                     // A search may read far beyond its match.
    std::size_t number_digits_min = kNoNumbers;  // Of a number that can match.
  };

  // What a finder keeps between its searches of one text.
  struct Notes {
    query::Regex::TextNotes of_regex;
    std::optional<std::vector<Match>> matches;  // All of them, in order.

    std::optional<Match> first_match(std::size_t from) const;
  };

  explicit Finder(Traits traits) : traits_(traits) {}
  virtual ~Finder() = default;

  // The first match from `from` on. An empty one only tells where to go on, at its `end`; use
  // MatchScan, which skips those.
  virtual std::optional<Match> find(std::string_view text, std::size_t from,
                                    Notes& notes) const = 0;
  // Runs on every event, so it must be cheap. False promises that no part of `text` matches
  // either, which spares searching the fields that were cut from it.
  virtual bool may_match(std::string_view text) const {
    Notes notes;
    return find(text, 0, notes).has_value();
  }

  const Traits& traits() const { return traits_; }

 private:
  const Traits traits_;
};

using FinderPtr = std::shared_ptr<const Finder>;
using Finders = std::vector<FinderPtr>;

// The secret is the group named `secret`, or else the whole match. `hint`, unless empty, is in
// every match, ignoring case. Errors: kInvalidArgument.
Result<FinderPtr> make_regex_finder(const std::string& pattern, std::string_view hint = {},
                                    spl2::StoredRules rules = {});

// Find copies of known secrets, none of which is empty: a short one only as a whole word.
Finders make_copy_finders(std::vector<std::string> secrets);

// Finds the value in `name=value`, `"name": value`, `--name value` and the like, in any
// spelling of the name (see field_name.h) and ignoring any words before it.
FinderPtr make_field_finder(std::string_view name);
// The same for several names, but finds only the given short values. No name may be empty.
FinderPtr make_known_value_finder(std::vector<std::string> names, std::vector<std::string> values);
// Finds the passwords in SQL's `IDENTIFIED BY 'x'`.
FinderPtr make_sql_password_finder();
// The same text for every spelling of a number.
std::string comparable(std::string_view value);

// "card", "email" or "token". Errors: kInvalidArgument.
Result<Finders> preset_finders(std::string_view name);

}  // namespace lynxdb::pipelines
