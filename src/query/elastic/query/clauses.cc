#include "query/elastic/query/clauses.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <utility>

#include "data/event/attached_fields.h"
#include "query/elastic/json.h"
#include "query/expression/patterns/regex.h"
#include "query/spl2/expressions/level_scale.h"
#include "query/spl2/printing/name_printer.h"

namespace lynxdb::elastic {
namespace {

// More would not fit into the text of a query.
constexpr std::size_t kRegexBytesMax = 1U << 20U;

Extent extent_of(const Field& field) {
  return field.kind == Field::Kind::kText ? Extent::kWords : Extent::kWholeValue;
}

Condition stored_equal(std::string_view name, std::string_view text) {
  const std::string value(text);
  return stored_among(name, {&value, 1});
}

Condition stored_exists(std::string_view name) { return stored_equal(name, {&kAnyRun, 1}); }

// Grafana shows the field of levels as `level`, also if it is `_level`, and filters by that name.
Condition level_equal(std::string_view text) {
  return any_of({stored_equal(kShownLevelField, text), stored_equal(spl2::kLevelField, text)});
}

// Much quicker than a regular expression. `message` stands for other fields where it is missing.
std::string wider_search_in(const Field& field, std::string_view text) {
  if (field.name == event::kRaw) return wider_search(text);
  const std::string search = wider_search(text, spl2::expression_name(field.name));
  return field.is_stored || search.empty() ? search
                                           : fmt::format("({} OR NOT {}=*)", search, field.name);
}

// The whole event is `_raw` and its attached fields. Two calls scan faster than one, but repeat the
// pattern, for which a long query has no room.
std::string match_call(const Field& field, const std::string& pattern, std::size_t regex_bytes) {
  constexpr std::size_t kRepeatedBytesMax = 8U << 10U;
  if (field.name != event::kRaw) return fmt::format("match({}, {})", field.expression, pattern);
  if (regex_bytes > kRepeatedBytesMax)
    return fmt::format("match(if(isnull(`{0}`), _raw, mvappend(_raw, `{0}`)), {1})",
                       event::kAttachedValues, pattern);
  return fmt::format("(match(_raw, {1}) OR match(`{0}`, {1}))", event::kAttachedValues, pattern);
}

// `sign`: '<' or '>'
Condition compared(const Field& field, char sign, const Bound& bound) {
  const std::string op = std::string(1, sign) + (bound.is_inclusive ? "=" : "");
  if (field.kind == Field::Kind::kLevel) {
    const bool is_on_scale = spl2::level_place(bound.value).has_value();
    return Condition::searched((is_on_scale ? "_level" : "level") + op + search_value(bound.value));
  }
  if (field.is_stored)
    return Condition::searched(field.expression + op + search_value(bound.value));
  return Condition::computed(
      fmt::format("{} {} {}", field.expression, op, spl2::in_quotes(bound.value)));
}

}  // namespace

// `earliest=` and `latest=` would bound the time.
Condition stored_among(std::string_view name, std::span<const std::string> values) {
  if (values.empty()) return Condition::none();
  std::vector<std::string> quoted;
  for (const std::string& value : values) quoted.push_back(search_value(value));
  const bool is_plain = values.size() == 1 && name != "earliest" && name != "latest";
  return Condition::searched(fmt::format(fmt::runtime(is_plain ? "{}={}" : "{} IN ({})"),
                                         spl2::expression_name(name), fmt::join(quoted, ", ")));
}

Condition field_or_members(std::string_view name, std::span<const std::string> members) {
  std::vector<Condition> ways{stored_exists(name)};
  for (const std::string& member : members) ways.push_back(stored_exists(member));
  return any_of(std::move(ways));
}

bool names_audit_log(std::string_view name) { return name.substr(0, name.find(':')) == "_audit"; }

Condition index_named(std::string_view name) {
  std::vector<Condition> ways{stored_equal(event::kIndex, name)};
  // Any shipper can choose its source, and must not add to the audit log that way.
  if (!names_audit_log(name)) ways.push_back(stored_equal(event::kSource, name));
  // As hits show it.
  if (const std::size_t colon = name.find(':'); colon != std::string_view::npos)
    ways.push_back(all_of({stored_equal(event::kIndex, name.substr(0, colon)),
                           stored_equal(event::kSource, name.substr(colon + 1))}));
  return any_of(std::move(ways));
}

Result<> Clauses::count_clause() {
  if (++clauses_ <= kClausesMax) return {};
  return invalid(fmt::format("the search has more than {} clauses", kClausesMax),
                 "list the values of one field in a terms query");
}

Result<Condition> Clauses::matching(const Field& field, std::string regex, std::string wider) {
  TRY(count_clause());
  if (field.kind == Field::Kind::kTime)
    return invalid(fmt::format("[{}] is a date, and does not accept patterns", field.name),
                   "use a range such as [now-1h TO now]");
  regex_bytes_ += regex.size();
  if (regex_bytes_ > kRegexBytesMax)
    return invalid("the search has too many words and patterns", "leave some out");
  std::string expression = match_call(field, spl2::in_quotes(regex), regex_bytes_);
  marks_.push_back({field.name, std::move(regex)});
  return Condition::computed(std::move(expression), std::move(wider));
}

Result<Condition> Clauses::text(const Field& field, std::string_view text) {
  if (!text.empty() && text.find_first_not_of(kAnyRun) == std::string_view::npos)
    return exists(field);
  const bool needs_regex = text.find(kAnyCharacter) != std::string_view::npos;
  if (field.kind == Field::Kind::kTime && !needs_regex && text.find(kAnyRun) == text.npos)
    return range(field, Bound{std::string(text)}, Bound{std::string(text)});
  if (field.kind == Field::Kind::kText) {
    if (text.find_first_not_of(" \t\r\n") == std::string_view::npos) return Condition::none();
    return matching(field, text_regex(text, Extent::kWords), wider_search_in(field, text));
  }
  Condition by_regex = TRY(matching(field, text_regex(text, Extent::kWholeValue)));
  if (needs_regex) return by_regex;
  if (field.kind == Field::Kind::kLevel) return level_equal(text);
  if (field.kind == Field::Kind::kIndex) return index_named(text);
  return field.is_stored ? stored_equal(field.name, text) : std::move(by_regex);
}

Result<Condition> Clauses::term(const Field& field, std::string_view value) {
  // Numbers and addresses are compared whole: `ms:5` must not find 5.25.
  const bool is_numeric = value.find_first_not_of("0123456789.-") == std::string_view::npos;
  if (!matches_words_ || !field.may_have_words || is_numeric) return text(field, value);
  Field as_text = field;
  as_text.kind = Field::Kind::kText;
  Condition whole = TRY(text(field, value));
  Condition words = TRY(text(as_text, value));
  return any_of({std::move(whole), std::move(words)});
}

Result<Condition> Clauses::one_of(const Field& field, std::span<const std::string> values) {
  if (field.kind == Field::Kind::kKeyword && field.is_stored && values.size() > 1) {
    TRY(count_clause());
    return stored_among(field.name, values);
  }
  std::vector<Condition> ways;
  for (const std::string& value : values) ways.push_back(TRY(text(field, value)));
  return any_of(std::move(ways));
}

Result<Condition> Clauses::near(const Field& field, std::string_view phrase, std::size_t slop) {
  if (slop == 0 || field.kind != Field::Kind::kText) return text(field, phrase);
  return matching(field, TRY(near_regex(phrase, slop)));
}

Result<Condition> Clauses::fuzzy(const Field& field, std::string_view word,
                                 std::optional<std::size_t> edits) {
  return matching(field, TRY(fuzzy_regex(word, edits, extent_of(field))));
}

Result<Condition> Clauses::regex(const Field& field, std::string_view pattern, bool ignores_case) {
  std::string regex = TRY(lucene_regex(pattern, extent_of(field), ignores_case));
  TRY(query::Regex::compile(regex));
  return matching(field, std::move(regex));
}

Result<Condition> Clauses::exists(const Field& field) {
  TRY(count_clause());
  if (field.kind == Field::Kind::kLevel)
    return any_of({stored_exists(kShownLevelField), stored_exists(spl2::kLevelField)});
  const bool is_always_there =
      !field.is_stored || field.kind == Field::Kind::kTime || field.name == event::kRaw;
  return is_always_there ? Condition() : field_or_members(field.name, objects_[field.name]);
}

Result<Condition> Clauses::range(const Field& field, const std::optional<Bound>& lower,
                                 const std::optional<Bound>& upper,
                                 const std::optional<DateFormat>& format) {
  if (!lower && !upper) return exists(field);
  TRY(count_clause());
  const auto is_date = [](const std::optional<Bound>& bound) {
    return bound && looks_like_date(bound->value);
  };
  if (format || field.kind == Field::Kind::kTime || is_date(lower) || is_date(upper))
    return date_range(field, lower, upper, format.value_or(DateFormat()));
  return all_of({lower ? compared(field, '>', *lower) : Condition(),
                 upper ? compared(field, '<', *upper) : Condition()});
}

Result<Condition> Clauses::date_range(const Field& field, const std::optional<Bound>& lower,
                                      const std::optional<Bound>& upper, const DateFormat& format) {
  TimeRange range;
  if (lower) {
    const TimeRange date = TRY(format.read(lower->value, now_ns_));
    range.from_ns = lower->is_inclusive ? date.from_ns : date.to_ns;
  }
  if (upper) {
    const TimeRange date = TRY(format.read(upper->value, now_ns_));
    range.to_ns = upper->is_inclusive ? date.to_ns : date.from_ns;
  }
  if (is_name_of_event_time(field.name)) time_names_.insert(field.name);
  if (is_event_time(field)) return Condition::during(range);
  const auto bound = [&](std::string_view op, std::int64_t ns) {
    return Condition::computed(fmt::format(R"({} {} "{}")", field.as_time(), op,
                                           event::text(event::ValueView::timestamp(ns))));
  };
  return all_of({bound(">=", range.from_ns), upper ? bound("<", range.to_ns) : Condition()});
}

bool Clauses::is_event_time(const Field& field) const {
  return field.kind == Field::Kind::kTime || time_names_.contains(field.name);
}

}  // namespace lynxdb::elastic
