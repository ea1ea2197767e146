// Finds a field's value in text that the parser has not split into fields.
#include <algorithm>
#include <utility>

#include "data/event/value.h"
#include "ingest/pipelines/masks/characters.h"
#include "ingest/pipelines/masks/field_name.h"
#include "ingest/pipelines/masks/finders.h"
#include "ingest/pipelines/masks/named_value.h"
#include "ingest/pipelines/masks/needle_set.h"
#include "platform/base/text.h"
#include "platform/base/text_search.h"

namespace lynxdb::pipelines {
namespace {

constexpr Finder::Traits kNamedValueTraits{.uses_context = true,
                                           .uses_structure = true,
                                           .may_span_tokens = true,
                                           .skips_names = true,
                                           .follows_name = true};

class FieldFinder final : public Finder {
 public:
  explicit FieldFinder(std::string_view name) : Finder(kNamedValueTraits), name_(name) {}

  std::optional<Match> find(std::string_view text, std::size_t from,
                            Notes& /*notes*/) const override {
    for (auto name = name_.find(text, from); name; name = name_.find(text, from + 1)) {
      const std::string_view before = text.substr(0, name->begin);
      for (std::size_t at = from; (at = value_.find(before, at)) != kNowhere; ++at)
        if (const Match match = value_before_name(text, at, name_); match.begin < match.end)
          return match;
      const Match match = value_after_name(text, name->begin, name->end);
      if (match.begin < match.end) return match;
      from = name->begin;
    }
    return std::nullopt;
  }

  bool may_match(std::string_view text) const override { return name_.find(text).has_value(); }

 private:
  const FieldName name_;
  const base::SubstringFinder value_{kValueKey, base::LetterCase::kIgnoreAscii};
};

class SqlPasswordFinder final : public Finder {
 public:
  SqlPasswordFinder() : Finder(kNamedValueTraits) {}

  std::optional<Match> find(std::string_view text, std::size_t from,
                            Notes& /*notes*/) const override {
    if (const Match old = from > 0 ? replaced_value(text, from) : Match(); old.begin < old.end)
      return old;
    for (std::size_t at = from; (at = keyword_.find(text, at)) != kNowhere; ++at)
      if (const Match match = identifying_value(text, at); match.begin < match.end) return match;
    return std::nullopt;
  }

  bool may_match(std::string_view text) const override {
    return keyword_.find(text, 0) != kNowhere;
  }

 private:
  const base::SubstringFinder keyword_{kIdentified, base::LetterCase::kIgnoreAscii};
};

class KnownValueFinder final : public Finder {
 public:
  KnownValueFinder(const std::vector<std::string>& names, std::vector<std::string> values)
      : Finder(kNamedValueTraits), names_(names), values_(std::move(values)) {}

  std::optional<Match> find(std::string_view text, std::size_t from, Notes& notes) const override {
    if (!notes.matches) notes.matches = find_all(text);
    return notes.first_match(from);
  }

  bool may_match(std::string_view text) const override {
    return std::ranges::count(names_.occurring(base::lower_case(text)), true) > 0;
  }

 private:
  std::vector<Match> find_all(std::string_view text) const {
    // The values are short, and reading every long one to its end would be quadratic.
    constexpr std::size_t kWindowBytes = 256;
    std::vector<Match> matches;
    names_.find_all(base::lower_case(text), [&](std::size_t start, std::size_t end) {
      if (base::is_alphanumeric(byte_at(text, end))) return true;
      const Match match = value_after_name(text.substr(0, end + kWindowBytes), start, end);
      if (match.begin >= match.end) return false;
      if (!matches.empty() && matches.back().end > start) return true;
      const std::string_view value = text.substr(match.begin, match.end - match.begin);
      // Without quotes, the words after the value are part of the match.
      const std::string_view word = value.substr(0, value.find_first_of(" \t"));
      if (std::ranges::binary_search(values_, comparable(value)))
        matches.push_back(match);
      else if (!is_quote(byte_at(text, match.begin - 1)) &&
               std::ranges::binary_search(values_, comparable(word)))
        matches.push_back({match.start, match.begin, match.begin + word.size()});
      return true;
    });
    return matches;
  }

  const NeedleSet names_;
  const std::vector<std::string> values_;  // Comparable and sorted.
};

}  // namespace

std::string comparable(std::string_view value) {
  const std::optional<event::ValueView> number = event::parse_number(value);
  return number ? event::text(event::to_number(*number)) : std::string(value);
}

FinderPtr make_field_finder(std::string_view name) { return std::make_shared<FieldFinder>(name); }

FinderPtr make_sql_password_finder() { return std::make_shared<SqlPasswordFinder>(); }

FinderPtr make_known_value_finder(std::vector<std::string> names, std::vector<std::string> values) {
  for (std::string& name : names) name = base::lower_case(name);
  for (std::string& value : values) value = comparable(value);
  std::ranges::sort(values);
  return std::make_shared<KnownValueFinder>(names, std::move(values));
}

}  // namespace lynxdb::pipelines
