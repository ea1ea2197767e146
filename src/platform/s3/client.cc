#include "platform/s3/client.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include <absl/cleanup/cleanup.h>

#include "platform/base/hex.h"
#include "platform/base/numbers.h"
#include "platform/base/stop_scope.h"
#include "platform/base/text.h"
#include "platform/s3/digest.h"
#include "platform/s3/iso_time.h"
#include "platform/s3/service_errors.h"
#include "platform/s3/sigv4.h"

namespace lynxdb::s3 {
namespace {

using std::chrono::milliseconds;

// However slow the network, a request ends: a minute, and 20 s for each MB both ways.
milliseconds total_max(const S3Request& request) {
  constexpr std::size_t kBytesPerMs = 50;
  return milliseconds(60'000 + (request.body.size() + request.response_bytes_max) / kBytesPerMs) +
         (request.slow ? milliseconds(240'000) : milliseconds(0));
}

bool is_worth_repeating(const Error& error) {
  return error.code == ErrorCode::kUnavailable || error.code == ErrorCode::kTimeout;
}

bool is_throttled(const S3Response& response) {
  return response.http.status == 503 || response.http.status == 429 ||
         response.error.code == "SlowDown";
}

// What a "bytes 0-9/100" promises; nothing when there is none.
std::optional<std::uint64_t> promised_bytes(const HttpResponse& response) {
  std::string_view text = response.header("content-range");
  std::uint64_t first = 0;
  std::uint64_t last = 0;
  if (!base::take_prefix(text, "bytes ") ||
      !base::read_number(base::take_until(text, '-'), first) ||
      !base::read_number(base::take_until(text, '/'), last) || last < first)
    return std::nullopt;
  return last - first + 1;
}

Result<S3Response> stopped() { return Error{ErrorCode::kCancelled, "stopped"}; }

// Seconds; dates are not worth the trouble.
milliseconds retry_after(const HttpResponse& response) {
  const std::string_view text = response.header("retry-after");
  std::uint16_t seconds = 0;
  std::from_chars(text.data(), text.data() + text.size(), seconds);
  return std::chrono::seconds(seconds);
}

// S3 refuses these headers on reads and on the parts of an upload.
void add_encryption_headers(const S3Options& options, const S3Request& request, Headers& headers) {
  const bool creates_object =
      request.query.empty() ? request.method == "PUT"
                            : request.method == "POST" && request.query.front().first == "uploads";
  if (!request.key || !creates_object) return;
  if (options.sse.empty() && options.sse_kms_key_id.empty()) return;
  headers.emplace_back("x-amz-server-side-encryption",
                       options.sse.empty() ? "aws:kms" : options.sse);
  if (!options.sse_kms_key_id.empty())
    headers.emplace_back("x-amz-server-side-encryption-aws-kms-key-id", options.sse_kms_key_id);
}

}  // namespace

S3Client::S3Client(const S3Options& options, Address address, CurlClient& http,
                   CredentialChain& credentials, const base::Clock& clock)
    : options_(options),
      address_(std::move(address)),
      http_(http),
      credentials_(credentials),
      clock_(clock),
      backoff_(options.backoff_first, options.backoff_max),
      reads_(options.connections_max, clock),
      writes_(options.connections_max, clock) {}

void S3Client::cancel() {
  backoff_.cancel();
  http_.cancel();
}

Result<S3Response> S3Client::send(const S3Request& request) {
  constexpr std::chrono::minutes kThrottledMax{10};
  RequestWindow& window = request.method == "GET" || request.method == "HEAD" ? reads_ : writes_;
  const auto began = clock_.monotonic();
  std::uint64_t served = window.served();
  bool may_fix = true;  // Credentials or clock: once.
  int failures = 0;
  for (int attempt = 1;; ++attempt) {
    const Result<Credentials> credentials = credentials_.get();
    // The place is kept during the pause, which is what lowers the rate.
    if (!request.is_probe && !window.enter())
      return Error{ErrorCode::kUnavailable, "the service asks for fewer requests (SlowDown)"};
    const absl::Cleanup leave = [&] {
      if (!request.is_probe) window.leave();
    };
    if (attempt > 1) counters_.retries.fetch_add(1, std::memory_order_relaxed);
    Result<S3Response> response =
        credentials ? send_once(request, *credentials, window) : credentials.error();
    const std::uint64_t served_before = std::exchange(served, window.served());
    if (response && is_throttled(*response) && served > served_before && !request.is_probe &&
        clock_.monotonic() - began < kThrottledMax)
      failures = 0;
    const bool is_last = ++failures >= options_.attempts_max;
    if (!response) {
      if (is_last || !is_worth_repeating(response.error())) return response;
      if (!backoff_.pause(failures)) return base::must_stop() ? std::move(response) : stopped();
      continue;
    }
    response->attempts = attempt;
    const Verdict verdict = judge(*response, *credentials, may_fix);
    if (verdict == Verdict::kDone || is_last) return response;
    if (verdict == Verdict::kAgainSoon) {
      may_fix = false;
    } else if (!backoff_.pause(failures, retry_after(response->http))) {
      return base::must_stop() ? std::move(response) : stopped();
    }
  }
}

bool S3Client::take_hedge() {
  if (reads_.is_narrowed() || !hedging_.take()) return false;
  counters_.requests.fetch_add(1, std::memory_order_relaxed);
  counters_.hedges.fetch_add(1, std::memory_order_relaxed);
  return true;
}

Result<S3Response> S3Client::send_once(const S3Request& request, const Credentials& credentials,
                                       RequestWindow& window) {
  counters_.requests.fetch_add(1, std::memory_order_relaxed);
  HttpRequest http = signed_request(request, credentials);
  if (request.is_hedged) {
    http.may_hedge = [this] { return take_hedge(); };
    http.hedge_after = hedging_.delay(request.response_bytes_max);
  }
  const auto began = clock_.monotonic();
  S3Response response;
  response.http = TRY(http_.send(http));
  counters_.bytes_sent.fetch_add(request.body.size(), std::memory_order_relaxed);
  counters_.bytes_received.fetch_add(response.http.body.size(), std::memory_order_relaxed);
  if (response.http.status >= 300) {
    response.error = parse_service_error(response.http.body);
    if (is_throttled(response)) {
      counters_.throttled.fetch_add(1, std::memory_order_relaxed);
      window.note_refused();
    }
    return response;
  }
  if (response.http.body.size() < promised_bytes(response.http).value_or(0))
    return Error{ErrorCode::kUnavailable, "the response was cut off"};
  window.note_served();
  if (request.is_hedged)
    hedging_.note_answer(request.response_bytes_max, clock_.monotonic() - began);
  return response;
}

HttpRequest S3Client::signed_request(const S3Request& request,
                                     const Credentials& credentials) const {
  const std::string time =
      amz_time(clock_.wall_ns() + clock_offset_ns_.load(std::memory_order_relaxed));
  SignedParts parts{request.method,
                    request.key ? address_.object_path(*request.key) : address_.bucket_path(),
                    request.query, request.headers, base::to_hex(as_text(sha256(request.body)))};
  add_encryption_headers(options_, request, parts.headers);
  parts.headers.emplace_back("Host", address_.authority());
  parts.headers.emplace_back("x-amz-content-sha256", parts.payload_sha256);
  parts.headers.emplace_back("x-amz-date", time);
  if (!credentials.session_token.empty()) {
    parts.headers.emplace_back("x-amz-security-token", credentials.session_token);
  }

  HttpRequest http;
  http.method = request.method;
  http.url = address_.url(parts.path, canonical_query(request.query));
  http.headers = parts.headers;
  http.headers.emplace_back("Authorization",
                            authorization(parts, credentials, {.region = address_.region()}, time));
  // Not signed, because Cloud Storage rewrites it on the way.
  if (request.accepts_gzip) http.headers.emplace_back("Accept-Encoding", "gzip");
  http.body = request.body;
  http.response_bytes_max = request.response_bytes_max;
  http.connect_max = options_.connect_max;
  http.stall_max = request.slow ? options_.slow_stall_max : options_.stall_max;
  http.total_max = total_max(request);
  return http;
}

S3Client::Verdict S3Client::judge(const S3Response& response, const Credentials& credentials,
                                  bool may_fix) {
  switch (advice_for(response.http.status, response.error.code)) {
    case Advice::kAccept:
      return Verdict::kDone;
    case Advice::kRepeat:
      return Verdict::kAgain;
    case Advice::kRenewCredentials:
      credentials_.refuse(credentials);
      return may_fix ? Verdict::kAgainSoon : Verdict::kDone;
    case Advice::kAdjustClock:
      return may_fix && adjust_clock(response.http) ? Verdict::kAgainSoon : Verdict::kDone;
  }
  return Verdict::kDone;
}

bool S3Client::adjust_clock(const HttpResponse& response) {
  const auto theirs = parse_http_time(response.header("date"));
  if (!theirs) return false;
  clock_offset_ns_.store(*theirs - clock_.wall_ns(), std::memory_order_relaxed);
  return true;
}

Error S3Client::error_of(const S3Response& response) const {
  return error_of_service(response.http, response.error, address_);
}

}  // namespace lynxdb::s3
