// Two batches under way: one travels to the server while the one before it is being stored. They
// are committed in their order, and none after one that failed. After any trouble they go one at a
// time for a while, on one connection: a second one may have been the cause.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <future>
#include <memory>
#include <optional>
#include <utility>

#include "cli/ingest/batch_sender.h"
#include "cli/ingest/line_batches.h"
#include "platform/base/mutex.h"
#include "platform/base/result.h"
#include "platform/client/http_client.h"

namespace lynxdb::cli {

// Belongs to one thread, but for stop(). Its end waits for the batches under way.
class BatchPipeline {
 public:
  BatchPipeline(client::HttpClient::Options client, BatchSender::Options sender)
      : client_options_(std::move(client)), sender_options_(std::move(sender)) {}

  // While it is empty. `batch_id` is called by other threads.
  void begin_input(client::Headers labels, BatchSender::BatchId batch_id);

  bool is_full() const { return flights_.size() >= (singles_left_ > 0 ? 1U : 2U); }
  // While it is not full.
  void push(LineBatch batch);
  // Waits for the oldest batch. Errors: those of BatchSender::send; nothing is under way then.
  Result<BatchSender::Outcome> pop();

  // Of the batch that failed.
  const std::optional<client::ServerError>& refusal() const { return refusal_; }
  std::uint64_t retries() const { return retries_; }
  // Thread-safe. A batch that the server has whole still gets its answer.
  void stop() EXCLUDES(mutex_);

 private:
  // One connection.
  struct Lane {
    Lane(const client::HttpClient::Options& client_options, const BatchSender::Options& options)
        : client(client_options), sender(client, options) {}
    client::HttpClient client;
    BatchSender sender;
  };
  // Whether a batch was committed at its first attempt.
  using Turn = std::shared_future<bool>;
  struct Flight {
    LineBatch batch;
    std::unique_ptr<Lane> lane;  // Null after it was called back.
    // Nullopt: it did not get its turn.
    std::future<std::optional<BatchSender::Attempt>> attempt;
    Turn committed;
  };

  std::unique_ptr<Lane> take_lane();
  std::optional<BatchSender::Attempt> attempt(Flight& flight, const Turn& turn) EXCLUDES(mutex_);
  void fall_back();
  Result<BatchSender::Outcome> finish(Flight& flight, std::optional<BatchSender::Attempt> first)
      EXCLUDES(mutex_);

  const client::HttpClient::Options client_options_;
  BatchSender::Options sender_options_;
  BatchSender::BatchId batch_id_;
  std::size_t singles_left_ = 0;
  std::size_t singles_next_ = 8;  // Doubles each time.
  std::uint64_t retries_ = 0;
  std::optional<client::ServerError> refusal_;
  base::Mutex mutex_;
  bool stopped_ GUARDED_BY(mutex_) = false;
  BatchSender* retrying_ GUARDED_BY(mutex_) = nullptr;
  std::unique_ptr<Lane> idle_;
  std::deque<Flight> flights_;  // Last: their threads use the above.
};

}  // namespace lynxdb::cli
