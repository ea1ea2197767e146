#include "server/query/batch_request.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "server/query/json_values.h"

namespace lynxdb::server {
namespace {

constexpr std::size_t kBatchQueriesMax = 100;

Result<BatchRequest::Query> read_batch_query(std::string_view json, std::size_t position) {
  constexpr auto kMembers =
      std::to_array<std::string_view>({"id", "q", "limit", "max_value_bytes", "filters"});
  if (!json.starts_with('{'))
    return Error{ErrorCode::kInvalidArgument, "expected an object", R"(send {"q": "QUERY"})"};
  auto members = TRY(event::read_known_members(json, kMembers));
  BatchRequest::Query query{.id = std::to_string(position), .request = {}, .filters = {}};
  for (event::JsonMember& member : members) {
    if (member.json == "null") continue;
    if (member.name == "filters")
      query.filters = TRY(read_filters(member.json));
    else if (member.name != "id")
      TRY(set_query_member(std::move(member), query.request));
    else
      query.id = TRY(member.string("text"));
  }
  if (query.request.text.empty()) return Error{ErrorCode::kInvalidArgument, "q is missing"};
  return query;
}

Result<std::vector<BatchRequest::Query>> read_batch_queries(std::string_view json) {
  std::vector<BatchRequest::Query> queries;
  for (const base::Json& element : TRY(read_json_list(json, "queries", kBatchQueriesMax))) {
    Result<BatchRequest::Query> query = read_batch_query(element.source(), queries.size());
    if (!query) return std::move(query).error().in(fmt::format("queries[{}]", queries.size()));
    if (std::ranges::count(queries, query->id, &BatchRequest::Query::id) > 0)
      return Error{ErrorCode::kInvalidArgument, "two queries have the id '" + query->id + "'"};
    queries.push_back(*std::move(query));
  }
  return queries;
}

}  // namespace

Result<BatchRequest> read_batch_request(std::string_view body) {
  constexpr auto kMembers =
      std::to_array<std::string_view>({"queries", "from", "to", "tz", "filters", "variables",
                                       "cache", "partial_results", "dialect"});
  auto members = TRY(event::read_known_members(body, kMembers));
  BatchRequest batch;
  for (event::JsonMember& member : members) {
    if (member.json == "null") continue;
    if (member.name == "queries")
      batch.queries = TRY(read_batch_queries(member.json));
    else if (member.name == "filters")
      batch.filters = TRY(read_filters(member.json));
    else
      TRY(set_query_member(std::move(member), batch.shared));
  }
  if (batch.queries.empty())
    return Error{ErrorCode::kInvalidArgument, "queries is missing or empty",
                 R"(send {"queries": [{"q": "level=error | stats count"}]})"};
  return batch;
}

}  // namespace lynxdb::server
