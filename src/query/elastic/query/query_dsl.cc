#include "query/elastic/query/query_dsl.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <ranges>
#include <utility>

#include "platform/base/text.h"
#include "platform/base/utf8.h"
#include "query/elastic/query/query_string.h"

namespace lynxdb::elastic {
namespace {

Result<std::vector<Condition>> read_queries(const Json* queries, Clauses& clauses) {
  std::vector<Condition> conditions;
  if (queries == nullptr) return conditions;
  for (const Json& query : queries->items()) conditions.push_back(TRY(read_query(query, clauses)));
  return conditions;
}

Result<Condition> read_bool(const Json& body, Clauses& clauses) {
  TRY(body.expect({"must", "filter", "should", "must_not", "minimum_should_match", "boost"}));
  std::vector<Condition> parts = TRY(read_queries(body.find("must"), clauses));
  for (Condition& part : TRY(read_queries(body.find("filter"), clauses)))
    parts.push_back(std::move(part));
  std::vector<Condition> choices = TRY(read_queries(body.find("should"), clauses));
  const std::uint64_t wanted = TRY(body.count("minimum_should_match", 0));
  if (wanted > 1 && wanted < choices.size())
    return invalid("[minimum_should_match] must be 0, 1 or the number of [should] clauses");
  if (wanted > choices.size() && !choices.empty()) return Condition::none();
  if (!choices.empty() && (wanted > 0 || parts.empty()))
    parts.push_back(wanted > 1 ? all_of(std::move(choices)) : any_of(std::move(choices)));
  const std::size_t marks = clauses.marks().size();
  parts.push_back(negation(any_of(TRY(read_queries(body.find("must_not"), clauses)))));
  clauses.marks().resize(marks);
  return all_of(std::move(parts));
}

Result<bool> read_is_and(const Json& body, std::string_view member) {
  const std::string word = TRY(body.text(member, "or"));
  if (word == "and" || word == "AND") return true;
  if (word == "or" || word == "OR") return false;
  return invalid(fmt::format("[{}] must be AND or OR", member));
}

Result<Condition> read_string_query(const Json& body, Clauses& clauses) {
  TRY(body.expect({"query", "default_field", "fields", "default_operator", "analyze_wildcard",
                   "allow_leading_wildcard", "lenient", "boost"}));
  QueryStringOptions options{.joins_with_and = TRY(read_is_and(body, "default_operator"))};
  for (const Json* names : {body.find("default_field"), body.find("fields")}) {
    if (names == nullptr) continue;
    for (const Json& each : names->items()) {
      const std::string name = TRY(each.text());
      options.fields.push_back(
          TRY(Field::named(name == "*" ? event::kRaw : name.substr(0, name.find('^')))));
    }
  }
  return read_query_string(TRY(body.text("query")), options, clauses);
}

Result<std::optional<Bound>> read_bound(const Json& limits, std::string_view inclusive,
                                        std::string_view exclusive, std::string_view old,
                                        std::string_view old_is_inclusive) {
  if (const Json* value = limits.find(inclusive)) return std::optional(Bound{TRY(value->text())});
  if (const Json* value = limits.find(exclusive))
    return std::optional(Bound{TRY(value->text()), false});
  if (const Json* value = limits.find(old))
    return std::optional(Bound{TRY(value->text()), TRY(limits.flag(old_is_inclusive, true))});
  return std::optional<Bound>();
}

Result<Condition> read_range(const Json& body, Clauses& clauses) {
  const Json& limits = *TRY(body.only_member());
  TRY(limits.expect({"gte", "gt", "lte", "lt", "from", "to", "include_lower", "include_upper",
                     "format", "time_zone", "boost"}));
  std::optional<DateFormat> format;
  if (limits.find("format") != nullptr || limits.find("time_zone") != nullptr) {
    const auto names = TRY(limits.text("format", ""));
    format = TRY(DateFormat::named(names, TRY(limits.text("time_zone", ""))));
  }
  const auto field = TRY(Field::named(limits.name));
  const auto lower = TRY(read_bound(limits, "gte", "gt", "from", "include_lower"));
  const auto upper = TRY(read_bound(limits, "lte", "lt", "to", "include_upper"));
  return clauses.range(field, lower, upper, format);
}

// {"FIELD": VALUE} or {"FIELD": {"value": VALUE, ...}}
struct FieldValue {
  Field field;
  std::string value;
  const Json& options;
};

// The first of `known` names the value.
Result<FieldValue> read_field_value(const Json& body,
                                    std::initializer_list<std::string_view> known) {
  const Json& member = *TRY(body.only_member());
  if (member.is_object()) TRY(member.expect(known));
  return FieldValue{TRY(Field::named(member.name)),
                    TRY(member.is_object() ? member.text(*known.begin()) : member.text()), member};
}

Result<Condition> read_term(const Json& body, Clauses& clauses) {
  const FieldValue term = TRY(read_field_value(body, {"value", "case_insensitive", "boost"}));
  return clauses.text(term.field, term.value + (body.name == "prefix" ? std::string{kAnyRun} : ""));
}

Result<Condition> read_wildcard(const Json& body, Clauses& clauses) {
  const FieldValue term = TRY(read_field_value(body, {"value", "case_insensitive", "boost"}));
  std::string text;
  for (std::size_t i = 0; i < term.value.size(); ++i) {
    const char c = term.value[i];
    const bool is_escape = c == '\\' && i + 1 < term.value.size();
    text += is_escape ? term.value[++i] : c == '*' ? kAnyRun : c == '?' ? kAnyCharacter : c;
  }
  return clauses.text(term.field, text);
}

Result<Condition> read_regexp(const Json& body, Clauses& clauses) {
  const FieldValue term = TRY(read_field_value(body, {"value", "case_insensitive", "boost"}));
  return clauses.regex(term.field, term.value, TRY(term.options.flag("case_insensitive", false)));
}

Result<Condition> read_match(const Json& body, Clauses& clauses) {
  const FieldValue match = TRY(read_field_value(body, {"query", "operator", "lenient", "boost"}));
  const bool needs_all = TRY(read_is_and(match.options, "operator"));
  if (!clauses.has_words(match.field)) return clauses.text(match.field, match.value);
  std::vector<Condition> words;
  for (std::string_view rest = match.value; !rest.empty();) {
    const std::size_t end = std::min(rest.find_first_of(" \t\r\n"), rest.size());
    if (end > 0) words.push_back(TRY(clauses.term(match.field, rest.substr(0, end))));
    rest.remove_prefix(std::min(end + 1, rest.size()));
  }
  return needs_all && !words.empty() ? all_of(std::move(words)) : any_of(std::move(words));
}

Result<Condition> read_match_phrase(const Json& body, Clauses& clauses) {
  const FieldValue match = TRY(read_field_value(body, {"query", "slop", "boost"}));
  return clauses.near(match.field, match.value, TRY(match.options.count("slop", 0)));
}

Result<Condition> read_values(std::string_view field, const Json& list, Clauses& clauses) {
  std::vector<std::string> values;
  for (const Json& value : list.items()) values.push_back(TRY(value.text()));
  return clauses.one_of(TRY(Field::named(field)), values);
}

Result<Condition> read_terms(const Json& body, Clauses& clauses) {
  Json without_boost = body;
  std::erase_if(without_boost.children,
                [](const Json& member) { return member.name == "boost" && !member.is_array(); });
  const Json& list = *TRY(without_boost.only_member());
  return read_values(list.name, list, clauses);
}

Result<Condition> read_ids(const Json& body, Clauses& clauses) {
  TRY(body.expect({"values", "boost"}));
  return read_values(event::kId, *TRY(body.need("values")), clauses);
}

Result<Condition> read_exists(const Json& body, Clauses& clauses) {
  TRY(body.expect({"field", "boost"}));
  return clauses.exists(TRY(Field::named(TRY(body.text("field")))));
}

Result<Condition> read_constant_score(const Json& body, Clauses& clauses) {
  TRY(body.expect({"filter", "boost"}));
  return read_query(*TRY(body.need("filter")), clauses);
}

Result<Condition> read_all_or_none(const Json& body, Clauses& /*clauses*/) {
  TRY(body.expect({"boost"}));
  return body.name == "match_all" ? Condition() : Condition::none();
}

struct QueryKind {
  std::string_view name;
  Result<Condition> (*read)(const Json& body, Clauses& clauses);
};
constexpr auto kQueryKinds = std::to_array<QueryKind>({
    {"bool", read_bool},
    {"constant_score", read_constant_score},
    {"exists", read_exists},
    {"ids", read_ids},
    {"match", read_match},
    {"match_all", read_all_or_none},
    {"match_none", read_all_or_none},
    {"match_phrase", read_match_phrase},
    {"prefix", read_term},
    {"query_string", read_string_query},
    {"range", read_range},
    {"regexp", read_regexp},
    {"term", read_term},
    {"terms", read_terms},
    {"wildcard", read_wildcard},
});

}  // namespace

Result<Condition> read_query(const Json& query, Clauses& clauses) {
  const Json& body = *TRY(query.only_member());
  std::vector<std::string_view> names;
  for (const QueryKind& kind : kQueryKinds) {
    if (kind.name == body.name) return kind.read(body, clauses);
    names.push_back(kind.name);
  }
  return invalid(fmt::format("the query [{}] is not supported", body.name),
                 fmt::format("supported are {}", fmt::join(names, ", ")));
}

Result<IndexPattern> IndexPattern::read(std::string_view text) {
  constexpr std::size_t kBytesMax = 32U << 10U;
  if (!base::is_utf8(text) || text.size() > kBytesMax)
    return invalid("the index pattern must be UTF-8 of at most 32 KB");
  IndexPattern pattern{std::string(text.empty() ? "_all" : text), "FROM *", {}};
  std::vector<Condition> included;
  std::vector<Condition> excluded;
  for (std::string_view rest = pattern.text; !rest.empty();) {
    std::string name(base::trim(base::take_until(rest, ','), " "));
    if (name.empty()) continue;
    if (name.front() == '<')
      return invalid("date math in index names is not supported", "use a pattern such as logs-*");
    if (name == "_all") name = "*";
    // No pattern finds the audit log.
    if (names_audit_log(name)) pattern.from_clause = R"(FROM *, "_audit")";
    pattern.has_wildcard |= name.find('*') != std::string::npos;
    std::ranges::replace(name, '*', kAnyRun);
    if (name.front() == '-')
      excluded.push_back(index_named(name.substr(1)));
    else
      included.push_back(name == std::string{kAnyRun} ? Condition() : index_named(name));
  }
  if (included.empty())
    return invalid(fmt::format("the index pattern [{}] includes nothing", pattern.text),
                   "begin it with a name or with *, as in *,-old");
  pattern.condition = all_of({any_of(std::move(included)), negation(any_of(std::move(excluded)))});
  return pattern;
}

}  // namespace lynxdb::elastic
