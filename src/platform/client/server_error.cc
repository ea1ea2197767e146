#include "platform/client/server_error.h"

#include <algorithm>

#include "platform/base/json.h"

namespace lynxdb::client {
namespace {

ServerError error_of(const base::Json& object, int status) {
  return {status,
          object["code"].text(),
          object["message"].text(),
          object["suggestion"].text(),
          object["position"].count(),
          object["length"].count().value_or(0)};
}

// A proxy's page, an empty body: what the status alone says.
ServerError error_of_status(const Response& response) {
  ServerError error;
  error.status = response.status;
  error.message = "the server answered with status " + std::to_string(response.status);
  constexpr std::size_t kShownMax = 200;
  std::string shown = response.body.substr(0, kShownMax);
  std::ranges::replace_if(shown, [](unsigned char c) { return c < 0x20 || c >= 0x7f; }, ' ');
  if (shown.find_first_not_of(' ') != std::string::npos) error.message += ": " + shown;
  return error;
}

}  // namespace

ServerError read_error_object(std::string_view json, int status) {
  if (const base::Json object(json); object.is_object()) return error_of(object, status);
  ServerError error;
  error.status = status;
  error.message = "the server reports an error that cannot be read";
  return error;
}

ServerError read_server_error(const Response& response) {
  const base::Json object = base::Json(response.body)["error"];
  if (!object.is_object()) return error_of_status(response);
  ServerError error = error_of(object, response.status);
  if (error.message.empty()) error.message = error_of_status(response).message;
  return error;
}

Refusal refusal_of(const ServerError& error) {
  if (error.status == 401 || error.status == 403 || error.code == "AUTH_REQUIRED" ||
      error.code == "INVALID_TOKEN" || error.code == "FORBIDDEN")
    return Refusal::kAccess;
  if (error.status == 408 || error.code == "QUERY_TIMEOUT") return Refusal::kTimeout;
  if (error.code == "INVALID_QUERY" || error.code == "PARSE_ERROR" ||
      error.code == "QUERY_TOO_LARGE" || error.code == "UNSUPPORTED_COMMAND")
    return Refusal::kQuery;
  if (error.code == "VALIDATION_ERROR") return Refusal::kRequest;
  if (error.status == 429 || error.status == 503) return Refusal::kBusy;
  return Refusal::kOther;
}

}  // namespace lynxdb::client
