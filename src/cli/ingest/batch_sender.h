// Sends batches of lines to a server until each is committed, once.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "cli/ingest/line_batches.h"
#include "platform/base/mutex.h"
#include "platform/base/result.h"
#include "platform/client/http_client.h"
#include "platform/client/retry.h"
#include "platform/client/server_error.h"

namespace lynxdb::cli {

// Belongs to one thread, but for stop().
class BatchSender {
 public:
  struct Options {
    client::Headers labels;                       // X-Source, X-Index...
    std::chrono::milliseconds retry_max{60'000};  // For one batch.
    // Told why, once for each batch that is still being retried after a few seconds.
    std::function<void(const std::string&)> on_delay{};
    bool returns_oversized = false;
  };
  struct RefusedLine {
    std::uint64_t number = 0;
    std::string code;
    std::string message;
    std::string file{};  // Within a bundle.
  };
  struct Outcome {
    std::uint64_t accepted = 0;
    std::uint64_t refused = 0;
    std::vector<RefusedLine> lines;  // The first ones.
    std::vector<std::string> hints;
    bool is_conflict = false;  // Of a bundle that has lost files: an earlier attempt was stored.
    // If asked for: the text of each event that was refused for its size or number of fields.
    std::vector<std::string> oversized{};
  };

  // The id of a batch: the same for the same batch, so that it may be sent again.
  using BatchId = std::function<std::string(const LineBatch&)>;

  struct Attempt {
    Result<client::Response> response;
    std::chrono::steady_clock::time_point began;
    bool is_committed = false;
  };

  BatchSender(client::HttpClient& client, Options options);

  void set_labels(client::Headers labels) { options_.labels = std::move(labels); }
  // Without it each batch has an id by chance.
  void set_batch_id(BatchId batch_id) { batch_id_ = std::move(batch_id); }

  // Sent again with the same batch id while the server is busy (429, 503) or the connection fails,
  // so that what was committed without our learning of it is not stored twice. A batch that is too
  // large for the server goes in halves. Errors: the last one of the connection; kInvalidArgument
  // when the server refused, then refusal() says why; kCancelled.
  // `first`: of attempt(), to go on from.
  Result<Outcome> send(const LineBatch& batch, std::optional<Attempt> first = std::nullopt);
  // One request, with client::Request::may_complete, which waits for at most `wait_max`.
  Attempt attempt(const LineBatch& batch, std::function<bool()> may_complete,
                  std::chrono::milliseconds wait_max);
  const std::optional<client::ServerError>& refusal() const { return refusal_; }
  std::uint64_t retries() const { return retries_; }

  // Thread-safe: what is under way ends with kCancelled.
  void stop() EXCLUDES(mutex_);

 private:
  client::Request request_for(const LineBatch& batch, std::string& encoded) const;
  Result<client::Response> deliver(const LineBatch& batch, std::optional<Attempt> first);
  Result<Outcome> send_halves(const LineBatch& batch);
  bool wait(std::chrono::milliseconds time) EXCLUDES(mutex_);

  client::HttpClient& client_;
  Options options_;
  BatchId batch_id_;
  const bool compress_;
  client::Backoff backoff_;
  std::optional<client::ServerError> refusal_;
  std::uint64_t retries_ = 0;
  base::Mutex mutex_;
  base::CondVar changed_;
  bool stopped_ GUARDED_BY(mutex_) = false;
};

}  // namespace lynxdb::cli
