#include "cli/follow/delivery.h"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <tuple>
#include <utility>

#include "data/event/parse/event_starts.h"
#include "platform/client/retry.h"
#include "platform/client/server_error.h"
#include "query/output/number_text.h"

namespace lynxdb::cli {
namespace {

constexpr std::chrono::seconds kRejectionWarningInterval{10};

// An event boundary near the middle, else a line boundary; 0 if there is only one line.
std::size_t middle_of_batch(std::string_view text) {
  const std::size_t end = text.find('\n', text.size() / 2) + 1;
  const std::string_view front = text.substr(0, end);
  const event::EventStarts starts = event::EventStarts::learn(front);
  if (const std::size_t start = starts.joins() ? starts.last_start(front) : 0; start > 0)
    return start;
  return end < text.size() || text.size() < 2 ? end % text.size()
                                              : text.rfind('\n', text.size() - 2) + 1;
}

}  // namespace

FollowDelivery::FollowDelivery(Options options)
    : options_(std::move(options)),
      client_(options_.client),
      sender_(client_, {.labels = {}, .retry_max = options_.request_max}) {}

std::optional<FollowDelivery::Failure> FollowDelivery::attempt(const follow::Batch& batch) {
  const std::pair counted(accepted_, rejected_);
  sender_.set_labels(batch.labels);
  std::optional<Failure> failure = attempt_part(batch, batch.id, batch.text);
  // The user may have corrected a label, such as an index that the key may not write to.
  const bool is_refused =
      failure && (failure->status == 400 || failure->status == 403 || failure->status == 422);
  if (is_refused && options_.labels_of(batch.source) != batch.labels) {
    sender_.set_labels(options_.labels_of(batch.source));
    failure = attempt_part(batch, batch.id, batch.text);
  }
  if (!failure) return failure;
  std::tie(accepted_, rejected_) = counted;
  client_.pass_on();
  return failure;
}

std::optional<FollowDelivery::Failure> FollowDelivery::attempt_part(const follow::Batch& batch,
                                                                    const std::string& id,
                                                                    std::string_view text) {
  LineBatch lines{.body = std::string(text), .numbers = {}, .written_ns = batch.modified_ns};
  lines.numbers.resize(static_cast<std::size_t>(std::ranges::count(text, '\n')));
  std::iota(lines.numbers.begin(), lines.numbers.end(), 1);
  sender_.set_batch_id([id](const LineBatch& /*lines*/) { return id; });
  BatchSender::Attempt sent = sender_.attempt(lines, nullptr, {});
  if (!sent.response.has_value()) return Failure{.reason = sent.response.error().message};
  if (sent.is_committed) {
    const Result<BatchSender::Outcome> outcome = sender_.send(lines, std::move(sent));
    if (outcome.has_value()) count(batch, *outcome);
    return std::nullopt;
  }
  const client::ServerError error = client::read_server_error(*sent.response);
  // Ids are random, so an earlier attempt stored this batch under other labels.
  if (error.code == "BATCH_ID_CONFLICT") return std::nullopt;
  if (error.status != 413)
    return Failure{.reason = fmt::format("HTTP {}: {}{}{}", error.status, error.message,
                                         error.suggestion.empty() ? "" : "; ", error.suggestion),
                   .retry_after = client::parse_retry_after(sent.response->header("retry-after")),
                   .status = error.status};
  const std::size_t middle = middle_of_batch(text);
  if (middle == 0) {
    count(batch, {.refused = 1, .lines = {{.code = {}, .message = error.message}}, .hints = {}});
    return std::nullopt;
  }
  if (auto failure = attempt_part(batch, id + "a", text.substr(0, middle))) return failure;
  return attempt_part(batch, id + "b", text.substr(middle));
}

void FollowDelivery::count(const follow::Batch& batch, const BatchSender::Outcome& outcome) {
  accepted_ += outcome.accepted;
  rejected_ += outcome.refused;
  const auto now = std::chrono::steady_clock::now();
  if (outcome.refused == 0 || now < next_warning_) return;
  next_warning_ = now + kRejectionWarningInterval;
  const std::string range =
      batch.end == 0 ? "" : fmt::format(", bytes {} to {}", batch.begin, batch.end);
  options_.warn(fmt::format("{}{}: the server rejected {} ({} so far): {}", batch.source, range,
                            output::counted(outcome.refused, "event"), rejected_,
                            outcome.lines.empty() ? "no reason given" : outcome.lines[0].message));
}

}  // namespace lynxdb::cli
