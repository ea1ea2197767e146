// Requests of long-running commands, which must survive a node's failure or restart.
#pragma once

#include <atomic>
#include <chrono>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/mutex.h"
#include "platform/client/http_client.h"

namespace lynxdb::cli {

// Thread-safe, with one connection for each concurrent call.
class RetryingClient {
 public:
  explicit RetryingClient(client::HttpClient::Options options) : options_(std::move(options)) {}

  // Returns the body of a successful response to /api/v1`path`. Temporary failures are retried on
  // the next server for `retry_for`, unless no server has ever responded.
  Result<std::string> call(std::string_view method, const std::string& path,
                           std::string_view body = {},
                           std::chrono::seconds retry_for = std::chrono::minutes(2))
      EXCLUDES(mutex_);

 private:
  Result<std::string> attempt(client::HttpClient& connection, const client::Request& request);

  const client::HttpClient::Options options_;
  std::atomic<bool> has_responded_{false};
  base::Mutex mutex_;
  std::vector<std::unique_ptr<client::HttpClient>> idle_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::cli
