#include "server/http/errors.h"

#include "data/event/json_writer.h"

namespace lynxdb::server {

Response error_response(const ApiError& error) {
  Response response;
  response.status = error.status;
  response.error = std::make_shared<ApiError>(error);
  event::JsonWriter out(response.body);
  out.begin_object().name("error").begin_object();
  out.member("code", error.code).member("message", error.message);
  if (!error.suggestion.empty()) out.member("suggestion", error.suggestion);
  if (!error.more.empty()) response.body.append(",").append(error.more);
  out.end_object().end_object();
  response.body += '\n';
  if (error.status == 429 || error.status == 503)
    response.headers.add("Retry-After", std::to_string(error.retry_after_s));
  return response;
}

Response refusal_response(RefusalWords words, const Request& request, const ApiError& error) {
  if (words == nullptr) return error_response(error);
  Response response = words(request, error);
  response.error = std::make_shared<ApiError>(error);
  if ((response.status == 429 || response.status == 503) && !response.headers.find("Retry-After"))
    response.headers.add("Retry-After", std::to_string(error.retry_after_s));
  return response;
}

ApiError api_error(const Error& error) {
  const auto as = [&](int status, std::string_view code) {
    return ApiError{status, code, error.message, error.suggestion};
  };
  switch (error.code) {
    case ErrorCode::kInvalidArgument:
      break;
    case ErrorCode::kParse:
      return as(400, "PARSE_ERROR");
    case ErrorCode::kForbidden:
      return as(403, "FORBIDDEN");
    case ErrorCode::kNotFound:
      return as(404, "NOT_FOUND");
    case ErrorCode::kConflict:
      return as(409, "CONFLICT");
    case ErrorCode::kOverloaded:
      return as(429, "BACKPRESSURE");
    case ErrorCode::kUnavailable:
      return as(503, "UNAVAILABLE");
    case ErrorCode::kCancelled:
      return as(499, "CANCELLED");
    case ErrorCode::kTimeout:
      return as(408, "QUERY_TIMEOUT");
    case ErrorCode::kOutOfBudget:
      return error.cause == ErrorCause::kPoolFull ? as(503, "QUERY_POOL_EXHAUSTED")
                                                  : as(400, "QUERY_MEMORY_EXCEEDED");
    case ErrorCode::kCorruption:
    case ErrorCode::kIo:
    case ErrorCode::kTooNew:
      return as(500, "INTERNAL_ERROR");
  }
  return as(400, "VALIDATION_ERROR");
}

Response validation_error(std::string message, std::string suggestion) {
  return error_response(
      ApiError{.message = std::move(message), .suggestion = std::move(suggestion)});
}

}  // namespace lynxdb::server
