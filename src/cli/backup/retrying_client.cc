#include "cli/backup/retrying_client.h"

#include <optional>
#include <thread>
#include <utility>

#include "platform/base/random_id.h"
#include "platform/client/retry.h"
#include "platform/client/server_error.h"
#include "storage/backup/manifest.h"

namespace lynxdb::cli {
namespace {

ErrorCode error_code_of_status(int status) {
  if (status == 401 || status == 403) return ErrorCode::kForbidden;
  if (status == 404) return ErrorCode::kNotFound;
  if (status == 429 || (status >= 502 && status <= 504)) return ErrorCode::kUnavailable;
  return ErrorCode::kIo;
}

}  // namespace

Result<std::string> RetryingClient::attempt(client::HttpClient& connection,
                                            const client::Request& request) {
  Result<client::Response> response = connection.send(request);
  if (!response) {
    Error error = std::move(response).error();
    if (error.code == ErrorCode::kIo || error.code == ErrorCode::kTimeout)
      error.code = ErrorCode::kUnavailable;
    return error;
  }
  has_responded_ = true;
  if (response->ok()) return std::move(response->body);
  const client::ServerError refusal = client::read_server_error(*response);
  return Error{error_code_of_status(refusal.status), refusal.message, refusal.suggestion};
}

Result<std::string> RetryingClient::call(std::string_view method, const std::string& path,
                                         std::string_view body, std::chrono::seconds retry_for) {
  std::unique_ptr<client::HttpClient> connection;
  if (const base::MutexLock lock(mutex_); idle_.empty()) {
    connection = std::make_unique<client::HttpClient>(options_);
  } else {
    connection = std::move(idle_.back());
    idle_.pop_back();
  }
  // Verifying or repairing large segments keeps the server silent for minutes.
  client::Request request{
      .method = std::string(method),
      .path = "/api/v1" + path,
      .body = body,
      .response_bytes_max = backup::kManifestBytesMax,
      .compressed_answer = false,  // Segments are already compressed.
      .silence_max = std::chrono::minutes(path.starts_with("/segments") ? 15 : 2)};
  if (!body.empty()) request.headers.emplace_back("Content-Type", "application/octet-stream");
  client::Backoff backoff(base::random_number());
  Result<std::string> outcome = attempt(*connection, request);
  const auto deadline = std::chrono::steady_clock::now() + retry_for;
  while (!outcome && outcome.error().code == ErrorCode::kUnavailable && has_responded_ &&
         std::chrono::steady_clock::now() < deadline) {
    std::this_thread::sleep_for(backoff.next(std::nullopt));
    connection->pass_on();
    outcome = attempt(*connection, request);
  }
  const base::MutexLock lock(mutex_);
  idle_.push_back(std::move(connection));
  return outcome;
}

}  // namespace lynxdb::cli
