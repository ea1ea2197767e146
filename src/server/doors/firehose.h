// Amazon Data Firehose's HTTP endpoint. Firehose discards any reply that is not in its own format,
// so Front converts all of them here, including those that never reach the route.
#pragma once

#include <string_view>

#include "server/http/router.h"

namespace lynxdb::ingest {
class Ingester;
}

namespace lynxdb::server {

inline constexpr std::string_view kFirehosePath = "/api/v1/ingest/firehose";

// `ingester` must outlive the route.
Route firehose_route(ingest::Ingester& ingester);

// Gives kFirehosePath to a delivery that was sent to the general ingest routes.
void reroute_firehose(Request& head);

// Rewrites the response and returns true if it goes to Firehose. It must then not be compressed.
bool convert_for_firehose(const Request& request, Response& response);

}  // namespace lynxdb::server
