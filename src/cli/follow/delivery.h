// Sends a follower's batches. Unlike plain `ingest` it never gives up: the caller tries again.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "cli/follow/long_lines.h"
#include "cli/ingest/batch_sender.h"
#include "ingest/follow/state.h"
#include "platform/client/http_client.h"

namespace lynxdb::cli {

// Belongs to one thread, except for cancel().
class FollowDelivery {
 public:
  struct Options {
    client::HttpClient::Options client;
    std::chrono::milliseconds request_max{};
    std::function<follow::Labels(const std::string& source)> labels_of{};  // Of this run.
    std::function<void(const std::string&)> warn{};
  };
  struct Failure {
    std::string reason;
    std::optional<std::chrono::milliseconds> retry_after{};
    int status = 0;  // 0 if there was no response.
  };

  explicit FollowDelivery(Options options);

  // Nullopt once the server has stored or rejected each event of the batch. A line that it rejects
  // for its size is kept for resend_long_lines().
  std::optional<Failure> attempt(const follow::Batch& batch);
  // Call it before the first attempt. `directory` must be locked.
  void keep_long_lines_in(std::string directory) { long_lines_ = LongLines(std::move(directory)); }
  // Call it often. It tries those lines in rounds, and pauses only between rounds.
  void resend_long_lines();
  // How many wait and what to do about it, or nothing.
  std::string long_lines_text() const;
  void cancel() { client_.cancel(); }

  std::uint64_t accepted() const { return accepted_; }
  std::uint64_t rejected() const { return rejected_; }

 private:
  std::optional<Failure> attempt_part(const follow::Batch& batch, const std::string& id,
                                      std::string_view text);
  std::optional<Failure> keep_long_line(const follow::Batch& batch, const std::string& id,
                                        std::string_view line);
  void count(const follow::Batch& batch, const BatchSender::Outcome& outcome);

  const Options options_;
  client::HttpClient client_;
  BatchSender sender_;
  LongLines long_lines_;
  bool is_resending_ = false;
  bool is_still_too_long_ = false;
  std::size_t untried_ = 0;        // In this round.
  std::size_t refused_bytes_ = 0;  // Likewise.
  std::chrono::seconds resend_pause_{0};
  std::chrono::steady_clock::time_point next_resend_{};
  std::uint64_t accepted_ = 0;
  std::uint64_t rejected_ = 0;
  std::chrono::steady_clock::time_point next_warning_{};
  std::chrono::steady_clock::time_point next_size_warning_{};
};

}  // namespace lynxdb::cli
