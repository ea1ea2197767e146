// A query that names no index reads only main, which surprises those who have others.
#pragma once

#include <string>

#include "platform/client/http_client.h"
#include "query/spl2/ast.h"

namespace lynxdb::cli {

// Whether the query reads stored events without saying from which index, here or in a subsearch.
bool names_no_index(const spl2::Query& query);

// Whether it groups by source or index, and so looks like a list of all that is there.
bool groups_by_origin(const spl2::Query& query);

// Names the other indexes that the server shows to this caller. "" if there are none, or if it does
// not answer soon.
std::string other_indexes_hint(client::HttpClient& client);

}  // namespace lynxdb::cli
