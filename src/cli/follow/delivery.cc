#include "cli/follow/delivery.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <numeric>
#include <tuple>
#include <utility>
#include <vector>

#include "data/event/parse/event_starts.h"
#include "data/input/nul_runs.h"
#include "platform/base/text.h"
#include "platform/client/retry.h"
#include "platform/client/server_error.h"
#include "query/output/number_text.h"

namespace lynxdb::cli {
namespace {

constexpr std::chrono::seconds kRejectionWarningInterval{10};

// An event boundary near the middle, else a line boundary; 0 if there is only one line.
std::size_t middle_of_batch(std::string_view text, bool is_level_10) {
  const std::size_t end = text.find('\n', text.size() / 2) + 1;
  const std::string_view front = text.substr(0, end);
  event::EventStarts starts = event::EventStarts::learn(front);
  if (is_level_10) starts = starts.at_level_10();
  if (const std::size_t start = starts.joins() ? starts.last_start(front) : 0; start > 0)
    return start;
  return end < text.size() || text.size() < 2 ? end % text.size()
                                              : text.rfind('\n', text.size() - 2) + 1;
}

// A server of release 0.11 returns no events, but its message gives the limit on a line.
std::vector<std::string> lines_over_limit(std::string_view text, const BatchSender::Outcome& sent) {
  constexpr std::string_view kWords = "the event is longer than ";
  std::size_t bytes_max = 0;
  for (const BatchSender::RefusedLine& refused : sent.lines)
    if (const std::string& why = refused.message; why.starts_with(kWords))
      std::from_chars(why.data() + kWords.size(), why.data() + why.size(), bytes_max);
  if (bytes_max == 0) return {};
  // The server measures repaired lines. The first may be an array whose other elements are stored.
  const std::string repaired = input::repaired_lines(text).value_or(std::string(text));
  text = repaired;
  if (sent.accepted > 0 && text.starts_with("[{")) base::take_line(text);
  std::vector<std::string> lines;
  while (!text.empty())
    if (const auto line = base::take_line(text); line.size() > bytes_max) lines.emplace_back(line);
  return lines;
}

}  // namespace

FollowDelivery::FollowDelivery(Options options)
    : options_(std::move(options)),
      client_(options_.client),
      sender_(client_,
              {.labels = {}, .retry_max = options_.request_max, .returns_oversized = true}) {}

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
    Result<BatchSender::Outcome> outcome = sender_.send(lines, std::move(sent));
    if (!outcome.has_value()) return std::nullopt;
    std::vector<std::string>& too_long = outcome->oversized;
    if (too_long.empty()) too_long = lines_over_limit(text, *outcome);
    // A kept event that is stored in part has used up its id, so the rest is kept under new ones.
    if (outcome->accepted > 0) is_resending_ = false;
    for (std::size_t i = 0; i < too_long.size(); ++i)
      if (auto failure = keep_long_line(batch, fmt::format("{}-{}", id, i), too_long[i]))
        return failure;
    outcome->refused -= std::min<std::uint64_t>(outcome->refused, too_long.size());
    count(batch, *outcome);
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
  const std::size_t middle = middle_of_batch(text, false);
  if (middle == 0) return keep_long_line(batch, id, text.substr(0, text.size() - 1));
  // Other halves than those of release 0.11 must not pass for them.
  const std::string half = middle == middle_of_batch(text, true) ? id : id + "m";
  if (auto failure = attempt_part(batch, half + "a", text.substr(0, middle))) return failure;
  return attempt_part(batch, half + "b", text.substr(middle));
}

std::optional<FollowDelivery::Failure> FollowDelivery::keep_long_line(const follow::Batch& batch,
                                                                      const std::string& id,
                                                                      std::string_view line) {
  is_still_too_long_ |= is_resending_;
  if (is_resending_) return std::nullopt;
  const Result<> kept = long_lines_.keep({.id = id,
                                          .source = batch.source,
                                          .begin = batch.begin,
                                          .end = batch.end,
                                          .modified_ns = batch.modified_ns,
                                          .labels = batch.labels,
                                          .text = std::string(line) + '\n'});
  if (!kept && kept.error().code != ErrorCode::kOutOfBudget)
    return Failure{.reason = kept.error().message};
  const auto now = std::chrono::steady_clock::now();
  if (!kept) {
    count(batch,
          {.refused = 1, .lines = {{.code = {}, .message = kept.error().message}}, .hints = {}});
  } else if (now >= next_size_warning_) {
    next_size_warning_ = now + kRejectionWarningInterval;
    options_.warn(fmt::format("{}: the server rejected a line of {} bytes; {}", batch.source,
                              line.size(), long_lines_text()));
  }
  return std::nullopt;
}

void FollowDelivery::resend_long_lines() {
  using namespace std::chrono_literals;
  constexpr std::size_t kRefusedBytesMax = std::size_t{16} << 20U;  // In one round.
  const auto began = std::chrono::steady_clock::now();
  if (long_lines_.count() == 0 || began < next_resend_) return;
  if (untried_ == 0) untried_ = long_lines_.count();
  for (; untried_ > 0; --untried_) {
    if (std::chrono::steady_clock::now() > began + 1s) return;  // New lines get their turn.
    const Result<follow::Batch> line = long_lines_.next();
    if (!line) options_.warn(line.error().message);
    is_resending_ = true;
    is_still_too_long_ = false;
    const std::optional<Failure> failure = line ? attempt(*line) : std::nullopt;
    is_resending_ = false;
    if (line && !failure && !is_still_too_long_) {
      long_lines_.remove(line->id);
      resend_pause_ = 0s;
    } else if (line) {
      refused_bytes_ += line->text.size();
    }
    // A server that is down or busy would fail the other lines too.
    const bool is_unavailable = failure && (failure->status == 0 || failure->status >= 429);
    if (is_unavailable || refused_bytes_ >= kRefusedBytesMax) untried_ = 1;
  }
  refused_bytes_ = 0;
  resend_pause_ = long_lines_.count() == 0 ? 0s : std::clamp(2 * resend_pause_, 1s, 300s);
  next_resend_ = std::chrono::steady_clock::now() + resend_pause_;
}

std::string FollowDelivery::long_lines_text() const {
  if (long_lines_.count() == 0) return "";
  return fmt::format(
      "{} {} over the server's limit on size or fields, kept in {}, and sent once you raise "
      "ingest.max_line_bytes or ingest.max_fields_per_event",
      output::counted(long_lines_.count(), "line"), long_lines_.count() == 1 ? "is" : "are",
      long_lines_.pattern());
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
