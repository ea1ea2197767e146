// The conditions on one field, which the query DSL and query strings have in common.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "platform/base/result.h"
#include "query/elastic/query/condition.h"
#include "query/elastic/query/dates.h"
#include "query/elastic/query/fields.h"
#include "query/elastic/query/text_patterns.h"

namespace lynxdb::elastic {

struct Bound {
  std::string value;
  bool is_inclusive = true;
};

// What to highlight: group 1 of the regular expression.
struct Mark {
  std::string field;
  std::string regex;
};

// Fields below each name that is tested for existence (object_members.h).
using ObjectMembers = std::map<std::string, std::vector<std::string>>;

// Makes those of one search, and keeps count. Texts are UTF-8. Errors: kInvalidArgument.
class Clauses {
 public:
  static constexpr std::size_t kClausesMax = 1024;

  explicit Clauses(std::int64_t now_ns, bool matches_words = false, ObjectMembers objects = {})
      : now_ns_(now_ns), matches_words_(matches_words), objects_(std::move(objects)) {}

  // Words in a text field, else the whole value. `text` may hold wildcards (text_patterns.h).
  Result<Condition> text(const Field& field, std::string_view text);
  // An unquoted term: as text(), but with `matches_words` it also finds words in other fields.
  Result<Condition> term(const Field& field, std::string_view value);
  bool has_words(const Field& field) const {
    return field.kind == Field::Kind::kText || (matches_words_ && field.may_have_words);
  }
  Result<Condition> one_of(const Field& field, std::span<const std::string> values);
  Result<Condition> near(const Field& field, std::string_view phrase, std::size_t slop);
  Result<Condition> fuzzy(const Field& field, std::string_view word,
                          std::optional<std::size_t> edits);
  Result<Condition> regex(const Field& field, std::string_view pattern, bool ignores_case = false);
  Result<Condition> exists(const Field& field);
  // With a `format`, the bounds are dates whatever they look like.
  Result<Condition> range(const Field& field, const std::optional<Bound>& lower,
                          const std::optional<Bound>& upper,
                          const std::optional<DateFormat>& format = std::nullopt);

  // With all names that exists() has seen.
  const ObjectMembers& objects() const { return objects_; }
  std::int64_t now_ns() const { return now_ns_; }
  // Also true of `ts` and its kin, once a range has taken them for dates.
  bool is_event_time(const Field& field) const;

  // Of all clauses so far. Whoever negates some drops theirs.
  std::vector<Mark>& marks() { return marks_; }

 private:
  Result<> count_clause();
  Result<Condition> matching(const Field& field, std::string regex, std::string wider = "");
  Result<Condition> date_range(const Field& field, const std::optional<Bound>& lower,
                               const std::optional<Bound>& upper, const DateFormat& format);

  std::int64_t now_ns_;
  bool matches_words_;
  ObjectMembers objects_;
  std::size_t clauses_ = 0;
  std::size_t regex_bytes_ = 0;
  std::set<std::string> time_names_;
  std::vector<Mark> marks_;
};

// Events whose field has one of the values, in any case. These may hold kAnyRun.
Condition stored_among(std::string_view name, std::span<const std::string> values);
// Events that have the field, or any of `members`.
Condition field_or_members(std::string_view name, std::span<const std::string> members);
// `_audit`, or `_audit:SOURCE` as hits show it.
bool names_audit_log(std::string_view name);
// Events in an index, or from a source, of that name. `name` may hold kAnyRun.
Condition index_named(std::string_view name);

}  // namespace lynxdb::elastic
