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

namespace lynxdb::pipelines {

struct Match {
  std::size_t start = 0;  // Of what identifies the secret, such as `password=`.
  std::size_t begin = 0;  // The secret, never empty.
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
    std::size_t number_digits_min = kNoNumbers;  // Of a number that can match.
  };

  explicit Finder(Traits traits) : traits_(traits) {}
  virtual ~Finder() = default;

  // The first match that ends after `from`.
  virtual std::optional<Match> find(std::string_view text, std::size_t from) const = 0;
  // Runs on every event, so it must be cheap. False promises that no part of `text` matches
  // either, which spares searching the fields that were cut from it.
  virtual bool may_match(std::string_view text) const { return find(text, 0).has_value(); }

  const Traits& traits() const { return traits_; }

 private:
  const Traits traits_;
};

using FinderPtr = std::shared_ptr<const Finder>;
using Finders = std::vector<FinderPtr>;

// The secret is the group named `secret`, or else the whole match. `hint`, unless empty, is in
// every match, ignoring case. Errors: kInvalidArgument.
Result<FinderPtr> make_regex_finder(const std::string& pattern, std::string_view hint = {});

// Finds copies of a known secret: a short one only as a whole word.
FinderPtr make_copy_finder(std::string_view secret);

// Whether a later word of a name begins at `at`, as in db_password, db-password and dbPassword.
bool begins_later_word(std::string_view text, std::size_t at);

// Finds the value in `name=value`, `"name": value`, `--name value` and the like, ignoring the
// name's case and any words before it. If `only_value` is not empty, finds no other.
FinderPtr make_field_finder(std::string_view name, std::string_view only_value = {});

// "card", "email" or "token". Errors: kInvalidArgument.
Result<Finders> preset_finders(std::string_view name);

}  // namespace lynxdb::pipelines
