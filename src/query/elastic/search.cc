#include "query/elastic/search.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "platform/base/text.h"
#include "platform/base/utf8.h"
#include "query/elastic/aggregations/buckets.h"
#include "query/elastic/answers/hit_list.h"
#include "query/elastic/query/object_members.h"
#include "query/elastic/query/query_dsl.h"

namespace lynxdb::elastic {
namespace {

constexpr std::string_view kOneShard = R"({"total":1,"successful":1,"skipped":0,"failed":0})";

// They are about shards, caches and looks, and change no answer here.
constexpr auto kIdleParameters = std::to_array<std::string_view>({"allow_no_indices",
                                                                  "allow_partial_search_results",
                                                                  "analyze_wildcard",
                                                                  "batched_reduce_size",
                                                                  "ccs_minimize_roundtrips",
                                                                  "error_trace",
                                                                  "expand_wildcards",
                                                                  "human",
                                                                  "ignore_throttled",
                                                                  "ignore_unavailable",
                                                                  "lenient",
                                                                  "max_concurrent_searches",
                                                                  "max_concurrent_shard_requests",
                                                                  "pre_filter_shard_size",
                                                                  "preference",
                                                                  "pretty",
                                                                  "request_cache",
                                                                  "routing",
                                                                  "search_type",
                                                                  "timeout"});

bool is_blank(std::string_view text) { return base::trim(text, base::kBlanksAndNewlines).empty(); }

// A body with what the address says, which wins.
struct Question {
  Json body{.kind = Json::Kind::kObject, .name = "request"};
  bool has_typed_keys = false;
  bool has_plain_total = false;

  void set(Json member) {
    std::erase_if(body.children, [&](const Json& old) { return old.name == member.name; });
    body.children.push_back(std::move(member));
  }
};

Json text_member(std::string_view name, std::string_view text) {
  return {Json::Kind::kString, std::string(name), std::string(text)};
}

// "@timestamp:desc,n"
Json sort_member(std::string_view text) {
  Json sort{Json::Kind::kObject, "sort"};
  while (!text.empty()) {
    const std::string_view key = base::take_until(text, ',');
    const std::size_t colon = key.rfind(':');
    sort.children.push_back(
        text_member(key.substr(0, colon), colon == key.npos ? "asc" : key.substr(colon + 1)));
  }
  return sort;
}

Result<Question> read_question(const SearchRequest& request) {
  Question question;
  if (!is_blank(request.body)) question.body = TRY(Json::parse(request.body));
  TRY(question.body.members());
  Json words{Json::Kind::kObject, "query_string"};
  for (const auto& [name, value] : request.parameters) {
    if (!base::is_utf8(value))
      return invalid(fmt::format("the parameter [{}] is not valid UTF-8", name));
    if (name == "q" || name == "df" || name == "default_operator")
      words.children.push_back(text_member(name == "q"    ? "query"
                                           : name == "df" ? "default_field"
                                                          : name,
                                           value));
    else if (name == "size" || name == "from" || name == "track_total_hits")
      question.set(text_member(name, value));
    else if (name == "sort")
      question.set(sort_member(value));
    else if (name == "typed_keys")
      question.has_typed_keys = value != "false";
    else if (name == "rest_total_hits_as_int")
      question.has_plain_total = value != "false";
    else if (!std::ranges::contains(kIdleParameters, name))
      return invalid(fmt::format("the parameter [{}] is not supported", name),
                     name == "scroll" ? "get further hits with search_after" : "");
  }
  if (words.find("query") != nullptr) question.set({Json::Kind::kObject, "query", "", {words}});
  return question;
}

Result<Condition> read_condition(const IndexPattern& pattern, const Json& body, Clauses& clauses) {
  const Json* query = body.find("query");
  Condition asked = query != nullptr ? TRY(read_query(*query, clauses)) : Condition();
  return all_of({pattern.condition, std::move(asked)});
}

// A first reading of the request tells which names may be objects, and in which time range.
Result<Clauses> prepare_clauses(const SearchRequest& request, const IndexPattern& pattern,
                                const Json& body, Events& events) {
  Clauses first(request.now_ns);
  const Selection selection(pattern.from_clause, TRY(read_condition(pattern, body, first)));
  TRY(read_aggregations(body, first));
  ObjectMembers objects;
  for (const auto& [name, none] : first.objects())
    objects[name] = TRY(find_members(name, pattern, selection.range, events));
  return Clauses(request.now_ns, request.matches_words, std::move(objects));
}

Result<> expect_search_body(const Json& body) {
  TRY(body.expect({"query", "size", "from", "sort", "search_after", "aggs", "aggregations",
                   "_source", "fields", "docvalue_fields", "highlight", "track_total_hits",
                   "timeout", "script_fields", "runtime_mappings"}));
  for (const Json* scripts : {body.find("script_fields"), body.find("runtime_mappings")})
    if (scripts != nullptr && !scripts->children.empty())
      return invalid(fmt::format("[{}] must be empty: scripts are not supported", scripts->name));
  return {};
}

Result<SearchRequest> with_header(std::string_view line, SearchRequest request) {
  if (is_blank(line)) return request;
  const Json header = TRY(Json::parse(line));
  for (const Json& member : TRY(header.members())) {
    if (member.name != "index" && !std::ranges::contains(kIdleParameters, member.name))
      return invalid(fmt::format("[{}] in the header of a search is not supported", member.name));
    if (member.name != "index" || member.kind == Json::Kind::kNull) continue;
    std::string names;
    for (const Json& name : member.items())
      if (!TRY(name.text()).empty()) names += (names.empty() ? "" : ",") + name.scalar;
    if (!names.empty()) request.index = std::move(names);
  }
  return request;
}

}  // namespace

Result<std::string> answer_search(const SearchRequest& request, Events& events) {
  const Question question = TRY(read_question(request));
  const Json& body = question.body;
  TRY(expect_search_body(body));
  const IndexPattern pattern = TRY(IndexPattern::read(request.index));
  Clauses clauses = TRY(prepare_clauses(request, pattern, body, events));
  const Condition condition = TRY(read_condition(pattern, body, clauses));
  const Aggregations aggregations = TRY(read_aggregations(body, clauses));
  const HitList list = TRY(HitList::read(body, clauses, request.rows_max));
  const bool wants_total = TRY(body.text("track_total_hits", "true")) != "false";

  const Bucket all =
      TRY(collect_buckets(aggregations, pattern.from_clause, condition, wants_total, events));
  const bool has_none = wants_total && all.count == 0;
  const std::string hits =
      has_none ? "[]" : TRY(list.find(Selection(pattern.from_clause, condition), events));

  std::string text;
  event::JsonWriter out(text);
  out.member("timed_out", false).name("_shards").raw(kOneShard).name("hits").begin_object();
  if (wants_total && question.has_plain_total)
    out.member("total", all.count);
  else if (wants_total)
    out.name("total")
        .begin_object()
        .member("value", all.count)
        .member("relation", "eq")
        .end_object();
  out.name("max_score").null().name("hits").raw(hits).end_object();
  if (aggregations.is_empty()) return text;
  out.name("aggregations").raw(TRY(aggregations_json(aggregations, all, question.has_typed_keys)));
  return text;
}

Result<std::string> answer_count(const SearchRequest& request, Events& events) {
  const Question question = TRY(read_question(request));
  TRY(question.body.expect({"query"}));
  const IndexPattern pattern = TRY(IndexPattern::read(request.index));
  Clauses clauses = TRY(prepare_clauses(request, pattern, question.body, events));
  const Condition condition = TRY(read_condition(pattern, question.body, clauses));
  const Bucket all = TRY(collect_buckets({}, pattern.from_clause, condition, true, events));
  return fmt::format(R"({{"count":{},"_shards":{}}})", all.count, kOneShard);
}

Result<std::vector<Result<SearchRequest>>> split_searches(const SearchRequest& whole) {
  std::vector<Result<SearchRequest>> searches;
  std::string_view rest = whole.body;
  while (!is_blank(rest)) {
    if (searches.size() == kSearchesMax)
      return invalid(fmt::format("the request has more than {} searches", kSearchesMax));
    const std::string_view header = base::take_until(rest, '\n');
    SearchRequest search = whole;
    search.body = base::take_until(rest, '\n');
    if (is_blank(search.body))
      return invalid(fmt::format("search {} has a header, but no body", searches.size() + 1),
                     "send two lines for each search");
    searches.push_back(with_header(header, std::move(search)));
  }
  if (searches.empty())
    return invalid("the request has no search", "send two lines for each search");
  return searches;
}

}  // namespace lynxdb::elastic
