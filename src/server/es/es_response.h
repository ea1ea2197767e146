// Answers as Elasticsearch's clients know them.
#pragma once

#include <string>

#include "ingest/core/elasticsearch/bulk_answer.h"
#include "server/http/errors.h"
#include "server/http/message.h"

namespace lynxdb::server {

// Clients look for the product's name, and for the media type that they asked for.
Response es_response(const Request& request, int status, std::string body);

// An error of the API in the words of Elasticsearch.
ingest::EsFailure es_failure(const ApiError& error);
// `body`: JSON that tells it.
Response es_error_response(const Request& request, const ApiError& error, std::string body);
Response es_error_response(const Request& request, const ApiError& error);

// The _cat routes answer in plain text unless the client asks for JSON.
bool cat_wants_json(const Request& request);
Response cat_response(const Request& request, std::string body);

}  // namespace lynxdb::server
