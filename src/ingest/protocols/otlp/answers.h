// What an OTLP client is told, so that it waits, repeats or gives up.
#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "ingest/core/records.h"
#include "ingest/protocols/otlp/logs_request.h"

namespace lynxdb::protocols::otlp {

// An ExportLogsServiceResponse: empty, or a partial success that counts the refused records.
std::string export_response(const ingest::RecordsOutcome& outcome, Encoding encoding);

// The HTTP status for one of ours. Clients repeat 429 and 503, and drop what gets a 500.
int http_status(int status);
// The code of gRPC that means the same to a client as an HTTP status of ours.
int grpc_code(int status);

// A google.rpc.Status. In protobuf that of a request that should come again has a RetryInfo.
std::string rpc_status(int status, std::string_view message, std::chrono::seconds retry_after,
                       Encoding encoding);
// The message of a google.rpc.Status in protobuf; "" when it is none.
std::string message_of_rpc_status(std::string_view protobuf);

}  // namespace lynxdb::protocols::otlp
