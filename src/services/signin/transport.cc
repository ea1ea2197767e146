#include "services/signin/transport.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace lynxdb::signin {
namespace {

constexpr std::chrono::seconds kCallTimeMax{10};
constexpr std::size_t kAnswerBytesMax = std::size_t{1} << 20U;

client::Request request_for(const Call& call, std::size_t path_at) {
  client::Request request{.method = call.form.empty() ? "GET" : "POST",
                          .path = call.url.substr(path_at),
                          .headers = {{"Accept", "application/json"}},
                          .body = call.form,
                          .total_max = kCallTimeMax,
                          .response_bytes_max = kAnswerBytesMax};
  if (!call.form.empty())
    request.headers.emplace_back("Content-Type", "application/x-www-form-urlencoded");
  if (!call.authorization.empty())
    request.headers.emplace_back("Authorization", call.authorization);
  return request;
}

}  // namespace

Result<client::Response> HttpTransport::send(const Call& call) {
  const std::size_t path_at =
      std::min(call.url.find('/', call.url.find("//") + 2), call.url.size());
  client::HttpClient http({.servers = {call.url.substr(0, path_at)}, .ca_file = call.ca_file});
  {
    const base::MutexLock lock(mutex_);
    if (is_stopped_) http.cancel();
    calling_.insert(&http);
  }
  Result<client::Response> response = http.send(request_for(call, path_at));
  const base::MutexLock lock(mutex_);
  calling_.erase(&http);
  if (response) return response;
  return Error{ErrorCode::kUnavailable,
               "the call to the provider failed: " + response.error().message,
               response.error().cause == ErrorCause::kUntrustedCertificate
                   ? "name the authority of its certificate in auth.oidc.ca_file"
                   : "try again later; API keys work without the provider"};
}

void HttpTransport::stop() {
  const base::MutexLock lock(mutex_);
  is_stopped_ = true;
  for (client::HttpClient* http : calling_) http->cancel();
}

}  // namespace lynxdb::signin
