// Two batches under way: one travels to the server while the one before it is being stored. They
// are committed in their order, and none after one that failed.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <future>
#include <optional>

#include "base/result.h"
#include "cli/batch_sender.h"
#include "cli/line_batches.h"
#include "client/http_client.h"

namespace lynxdb::cli {

// Belongs to one thread, but for stop(). Its end waits for the batches under way.
class BatchPipeline {
 public:
  BatchPipeline(const client::HttpClient::Options& client, const BatchSender::Options& sender)
      : lanes_{Lane(client, sender), Lane(client, sender)} {}

  // While it is empty. `batch_id` is called by other threads.
  void begin_input(const client::Headers& labels, const BatchSender::BatchId& batch_id);

  bool is_full() const { return under_way_ == lanes_.size(); }
  // While it is not full.
  void push(LineBatch batch);
  // Waits for the oldest batch. Errors: those of BatchSender::send; the pipeline is empty then.
  Result<BatchSender::Outcome> pop();

  // Of the batch that failed.
  const std::optional<client::ServerError>& refusal() const { return refusal_; }
  // While it is empty.
  std::uint64_t retries() const;
  // Thread-safe. A batch that the server has whole still gets its answer.
  void stop();

 private:
  struct Lane {
    Lane(const client::HttpClient::Options& client_options, const BatchSender::Options& options)
        : client(client_options), sender(client, options) {}
    client::HttpClient client;
    BatchSender sender;
    std::future<Result<BatchSender::Outcome>> outcome;
  };

  std::array<Lane, 2> lanes_;
  std::size_t oldest_ = 0;
  std::size_t under_way_ = 0;
  BatchSender::Turn newest_;
  std::optional<client::ServerError> refusal_;
};

}  // namespace lynxdb::cli
