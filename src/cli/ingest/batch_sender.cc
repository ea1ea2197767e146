#include "cli/ingest/batch_sender.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "data/event/value.h"
#include "platform/base/json.h"
#include "platform/base/random_id.h"
#include "platform/client/address.h"
#include "platform/client/gzip.h"

namespace lynxdb::cli {
namespace {

using std::chrono::milliseconds;
using Clock = std::chrono::steady_clock;

constexpr milliseconds kLeastTime{1'000};  // For a request.

std::string new_batch_id() { return "cli-" + base::random_id(); }

bool is_busy(const client::Response& response) {
  return response.status == 429 || response.status == 503;
}

bool is_lost(ErrorCode code) {
  return code == ErrorCode::kUnavailable || code == ErrorCode::kIo || code == ErrorCode::kTimeout;
}

std::vector<BatchSender::RefusedLine> refused_lines(const base::Json& list,
                                                    const LineBatch& batch) {
  std::vector<BatchSender::RefusedLine> lines;
  for (const base::Json& error : list.items()) {
    const std::uint64_t index = error["index"].count().value_or(batch.lines());
    if (index >= batch.lines()) continue;
    lines.push_back({batch.numbers[batch.line_of(index)], error["code"].text(),
                     error["message"].text("refused")});
    const auto file =
        std::ranges::upper_bound(batch.files, batch.line_of(index), {}, &LineBatch::File::end_line);
    if (file != batch.files.end()) lines.back().file = file->name;
  }
  return lines;
}

// What became of the lines: in a success, or in a refusal of all of them. Nullopt when the answer
// is something else.
std::optional<BatchSender::Outcome> outcome_of(const client::Response& response,
                                               const LineBatch& batch) {
  const base::Json root(response.body);
  const base::Json object = response.ok() ? root["data"] : root["error"]["details"];
  const auto refused = object["failed"].count();
  const auto accepted = response.ok() ? object["accepted"].count() : 0;
  if (!refused || !accepted) return std::nullopt;
  BatchSender::Outcome outcome;
  outcome.refused = *refused;
  outcome.accepted = *accepted;
  outcome.lines = refused_lines(object["errors"], batch);
  outcome.oversized = object["oversized"].texts();
  outcome.hints = root["meta"]["hints"].texts();
  return outcome;
}

LineBatch part_of(const LineBatch& batch, std::size_t first_line, std::size_t end_line,
                  std::size_t begin, std::size_t end) {
  LineBatch part;
  part.clock_jump = batch.clock_jump;
  part.body = batch.body.substr(begin, end - begin);
  part.numbers.assign(batch.numbers.begin() + static_cast<std::ptrdiff_t>(first_line),
                      batch.numbers.begin() + static_cast<std::ptrdiff_t>(end_line));
  for (const std::size_t line : batch.events)
    if (line >= first_line && line < end_line) part.events.push_back(line - first_line);
  for (const LineBatch::File& file : batch.files) {
    if (file.end_line <= first_line) continue;
    part.files.push_back(file);
    part.files.back().end_line = std::min(file.end_line, end_line) - first_line;
    part.files.back().end_byte = std::min(file.end_byte, end) - begin;
    if (file.end_line >= end_line) break;
  }
  if (!batch.id.empty()) part.id = batch.id + (first_line == 0 ? "a" : "b");
  return part;
}

std::string bundle_body(const LineBatch& batch) {
  std::string body;
  std::size_t begin = 0;
  for (const LineBatch::File& file : batch.files) {
    body += fmt::format("{} {} {}\n", file.end_byte - begin, file.written_ns, file.source);
    body.append(batch.body, begin, file.end_byte - begin);
    begin = file.end_byte;
  }
  return body;
}

}  // namespace

BatchSender::BatchSender(client::HttpClient& client, Options options)
    : client_(client),
      options_(std::move(options)),
      // Over a real network bytes cost more than a core's time.
      compress_(!client::is_loopback(client.server())),
      backoff_(base::random_number()) {}

void BatchSender::stop() {
  const base::MutexLock lock(mutex_);
  stopped_ = true;
  changed_.notify_all();
}

// False when it was stopped.
bool BatchSender::wait(milliseconds time) {
  const Clock::time_point until = Clock::now() + time;
  const base::MutexLock lock(mutex_);
  while (!stopped_)
    if (!changed_.wait_until(mutex_, until)) break;
  return !stopped_;
}

// Borrows its body from one of the two.
client::Request BatchSender::request_for(const LineBatch& batch, std::string& encoded) const {
  const bool is_bundle = !batch.files.empty();
  if (is_bundle) encoded = bundle_body(batch);
  if (compress_) encoded = client::gzip(is_bundle ? encoded : batch.body);
  client::Request request;
  request.method = "POST";
  // Not a header: if a proxy dropped that, the bundle would be stored as plain lines.
  request.path = is_bundle ? "/api/v1/ingest/raw?format=files" : "/api/v1/ingest/raw";
  request.headers = options_.labels;
  request.headers.emplace_back("Content-Type", "text/plain");
  if (batch.written_ns) {
    std::erase_if(request.headers, [](const auto& header) { return header.first == "X-Time"; });
    request.headers.emplace_back("X-Time", event::timestamp_text(*batch.written_ns));
  }
  if (!batch.clock_jump.empty())
    request.headers.emplace_back(event::kClockJumpHeader, batch.clock_jump);
  // Its first line begins no file, whatever it looks like.
  request.headers.emplace_back("X-LynxDB-Part", "lines");
  request.headers.emplace_back("X-LynxDB-Batch-Id", !batch.id.empty() ? batch.id
                                                    : batch_id_       ? batch_id_(batch)
                                                                      : new_batch_id());
  if (options_.returns_oversized) {
    request.headers.emplace_back("X-LynxDB-Return-Oversized", "true");
    request.response_bytes_max += 6 * batch.body.size();  // JSON may escape each of those bytes.
  }
  if (compress_) request.headers.emplace_back("Content-Encoding", "gzip");
  request.body = compress_ || is_bundle ? std::string_view(encoded) : std::string_view(batch.body);
  return request;
}

BatchSender::Attempt BatchSender::attempt(const LineBatch& batch,
                                          std::function<bool()> may_complete,
                                          milliseconds wait_max) {
  std::string encoded;
  client::Request request = request_for(batch, encoded);
  request.may_complete = std::move(may_complete);
  request.total_max = std::max(options_.retry_max, kLeastTime) + wait_max;
  const Clock::time_point began = Clock::now();
  Result<client::Response> response = client_.send(request);
  const bool is_committed = response.has_value() && outcome_of(*response, batch).has_value();
  return {std::move(response), began, is_committed};
}

Result<client::Response> BatchSender::deliver(const LineBatch& batch,
                                              std::optional<Attempt> first) {
  if (first && first->is_committed) return std::move(first->response);
  if (!wait(milliseconds(0))) return Error{ErrorCode::kCancelled, "interrupted"};
  std::string encoded;
  client::Request request = request_for(batch, encoded);
  constexpr std::chrono::seconds kQuietRetries{3};
  const Clock::time_point began = first ? first->began : Clock::now();
  const Clock::time_point deadline = began + options_.retry_max;
  bool is_reported = !options_.on_delay;
  backoff_.reset();
  while (true) {
    const auto left = std::chrono::duration_cast<milliseconds>(deadline - Clock::now());
    request.total_max = std::max(left, kLeastTime);
    Result<client::Response> response =
        first ? std::exchange(first, {})->response : client_.send(request);
    const bool again = response.has_value() ? is_busy(*response) : is_lost(response.error().code);
    if (!again) return response;
    const auto asked = response.has_value()
                           ? client::parse_retry_after(response->header("retry-after"))
                           : std::nullopt;
    const milliseconds pause = backoff_.next(asked);
    if (Clock::now() + pause >= deadline) return response;
    if (Clock::now() + pause >= began + kQuietRetries && !std::exchange(is_reported, true))
      options_.on_delay(response ? client::read_server_error(*response).message
                                 : response.error().message);
    client_.pass_on();
    ++retries_;
    if (!wait(pause)) return Error{ErrorCode::kCancelled, "interrupted"};
  }
}

Result<BatchSender::Outcome> BatchSender::send(const LineBatch& batch,
                                               std::optional<Attempt> first) {
  const client::Response response = TRY(deliver(batch, std::move(first)));
  if (std::optional<Outcome> outcome = outcome_of(response, batch)) return *std::move(outcome);
  if (response.ok())
    return Error{ErrorCode::kCorruption, "the server's response to a batch cannot be read"};
  if (response.status == 413 && batch.lines() > 1) return send_halves(batch);
  if (batch.has_lost_files && client::read_server_error(response).code == "BATCH_ID_CONFLICT") {
    Outcome stored_before;
    stored_before.accepted = batch.event_count();
    stored_before.is_conflict = true;
    return stored_before;
  }
  refusal_ = client::read_server_error(response);
  return Error{ErrorCode::kInvalidArgument, refusal_->message, refusal_->suggestion};
}

Result<BatchSender::Outcome> BatchSender::send_halves(const LineBatch& batch) {
  std::size_t half = batch.lines() / 2;
  if (batch.events.size() > 1) half = batch.events[batch.events.size() / 2];
  if (batch.files.size() > 1) half = batch.files[batch.files.size() / 2 - 1].end_line;
  std::size_t cut = 0;
  for (std::size_t line = 0; line < half; ++line) cut = batch.body.find('\n', cut) + 1;
  Outcome outcome = TRY(send(part_of(batch, 0, half, 0, cut)));
  const Outcome rest = TRY(send(part_of(batch, half, batch.lines(), cut, batch.body.size())));
  outcome.accepted += rest.accepted;
  outcome.refused += rest.refused;
  outcome.lines.insert(outcome.lines.end(), rest.lines.begin(), rest.lines.end());
  outcome.hints.insert(outcome.hints.end(), rest.hints.begin(), rest.hints.end());
  outcome.oversized.append_range(rest.oversized);
  return outcome;
}

}  // namespace lynxdb::cli
