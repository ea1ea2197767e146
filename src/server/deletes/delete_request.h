// The body of POST /deletes, the filter that it becomes, and its preview.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>

#include "consensus/metadata/deletes.h"
#include "server/query/http_queries.h"

namespace lynxdb::deletes {
class Eraser;
}  // namespace lynxdb::deletes

namespace lynxdb::server {

struct DeleteRequest {
  std::string index;
  std::string filter;
  std::string from;
  std::string to;
  std::string zone;
  spl2::Dialect dialect = spl2::Dialect::kLynx;
  bool is_dry_run = false;
  bool is_immediate = false;
};

// Errors: kParse, kInvalidArgument.
Result<DeleteRequest> read_delete_request(std::string_view body);

// All of the filter but its offsets, or the refusal.
std::variant<metadata::DeleteFilter, ApiError> fix_delete_filter(queries::QueryContext& context,
                                                                 const DeleteRequest& request,
                                                                 const metadata::State& state);

// Of the events that are visible now. Errors: those of queries.
Result<std::uint64_t> count_delete_matches(queries::QueryContext& context,
                                           const metadata::DeleteFilter& filter);
bool ran_out_of_time(const queries::QueryContext& context, const Error& error);
// A JSON array of the other indexes with matches, or `null` if they could not be searched.
std::string matches_in_other_indexes(queries::QueryContext& context,
                                     const metadata::DeleteFilter& filter);
// A JSON object with those counts, samples, what would be rewritten, and the affected views.
Result<std::string> preview_delete(queries::QueryContext& context,
                                   const metadata::DeleteFilter& filter,
                                   const deletes::Eraser& eraser, const metadata::State& state,
                                   const auth::Caller* caller);

}  // namespace lynxdb::server
