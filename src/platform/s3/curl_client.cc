#include "platform/s3/curl_client.h"

#include <curl/curl.h>

#include <array>
#include <optional>
#include <utility>

#include "platform/base/check.h"
#include "platform/base/stop_scope.h"
#include "platform/curl/handles.h"
#include "platform/s3/uri.h"

namespace lynxdb::s3 {
namespace {

// Who waits for a connection looks so often whether anybody waits for it.
constexpr std::chrono::milliseconds kLook{100};

// What callbacks of one transfer write to.
struct Transfer {
  const std::atomic<bool>* cancelled = nullptr;
  HttpResponse response;
  std::size_t body_bytes_max = 0;
  curl::HeaderCollector collector;
  bool too_long = false;
  // curl's own low-speed limit counts an average, and notices silence late.
  std::chrono::milliseconds stall_max{};
  std::chrono::steady_clock::time_point last_byte = std::chrono::steady_clock::now();
  curl_off_t bytes = 0;
  bool stalled = false;
  bool unwanted = false;  // base::must_stop()
};

std::size_t on_body(char* data, std::size_t one, std::size_t count, void* user) {
  auto& transfer = *static_cast<Transfer*>(user);
  const std::size_t size = one * count;
  if (size > transfer.body_bytes_max - transfer.response.body.size()) {
    transfer.too_long = true;
    return 0;
  }
  transfer.response.body.append(data, size);
  return size;
}

std::size_t on_header(char* data, std::size_t one, std::size_t count, void* user) {
  auto& transfer = *static_cast<Transfer*>(user);
  const std::string_view line(data, one * count);
  if (transfer.collector.add(line, transfer.response.headers)) return line.size();
  transfer.too_long = true;
  return 0;
}

// Called at least once a second.
int on_progress(void* user, curl_off_t, curl_off_t received, curl_off_t, curl_off_t sent) {
  auto& transfer = *static_cast<Transfer*>(user);
  const auto now = std::chrono::steady_clock::now();
  if (received + sent != transfer.bytes) {
    transfer.bytes = received + sent;
    transfer.last_byte = now;
  }
  transfer.stalled = now - transfer.last_byte > transfer.stall_max;
  transfer.unwanted = base::must_stop();
  return transfer.stalled || transfer.unwanted || transfer.cancelled->load() ? 1 : 0;
}

void add_request_headers(const Headers& headers, curl::List& list) {
  // "name;" is how curl writes a header without a value.
  for (const auto& [name, value] : headers)
    list.add(value.empty() ? name + ";" : name + ": " + value);
  // curl would wait a second for a "100 Continue" that many servers never send.
  list.add("Expect:");
}

bool is_certificate_problem(CURLcode code) {
  return code == CURLE_PEER_FAILED_VERIFICATION || code == CURLE_SSL_CACERT_BADFILE ||
         code == CURLE_SSL_ISSUER_ERROR;
}

Error error_of(CURLcode code, const Transfer& transfer, std::string_view detail) {
  if (transfer.cancelled->load()) return {ErrorCode::kCancelled, "stopped"};
  if (transfer.too_long) {
    return {ErrorCode::kCorruption, "the response is longer than what was asked for"};
  }
  if (transfer.stalled) return {ErrorCode::kTimeout, "the server stopped responding"};
  if (transfer.unwanted) return {ErrorCode::kTimeout, "no answer in time"};
  // `detail` names hosts and addresses, never headers or bodies.
  std::string message(detail.empty() ? curl_easy_strerror(code) : detail);
  if (code == CURLE_OPERATION_TIMEDOUT) return {ErrorCode::kTimeout, std::move(message)};
  if (is_certificate_problem(code)) {
    return {ErrorCode::kInvalidArgument, std::move(message),
            "the server's certificate is not trusted: add its authority to the system's "
            "certificates, or name the file in AWS_CA_BUNDLE"};
  }
  return {ErrorCode::kUnavailable, std::move(message)};
}

// A request that is under way in `multi` while this lives.
class Exchange {
 public:
  Exchange(curl::Multi& multi, const HttpRequest& request, const CurlClient::Options& options,
           const std::atomic<bool>& cancelled)
      : multi_(multi) {
    transfer_.cancelled = &cancelled;
    transfer_.body_bytes_max = request.response_bytes_max;
    transfer_.stall_max = request.stall_max;
    add_request_headers(request.headers, headers_);
    easy_.reset_for_http(request.url);
    set_connection(request, options);
    easy_.set_timeouts(request.connect_max, request.total_max);
    set_callbacks(transfer_);
    set_request(request);
    easy_.set(CURLOPT_HTTPHEADER, headers_.get());
    easy_.set(CURLOPT_ERRORBUFFER, detail_.data());
    multi_.add(easy_);
  }
  ~Exchange() { multi_.remove(easy_); }
  Exchange(const Exchange&) = delete;
  Exchange& operator=(const Exchange&) = delete;

  const curl::Easy& easy() const { return easy_; }

  Result<HttpResponse> take_result(CURLcode code) {
    if (code != CURLE_OK) return error_of(code, transfer_, detail_.data());
    transfer_.response.status = easy_.status();
    return std::move(transfer_.response);
  }

  bool has_sent_request() const {
    long bytes = 0;
    return curl_easy_getinfo(easy_.get(), CURLINFO_REQUEST_SIZE, &bytes) == CURLE_OK && bytes > 0;
  }

 private:
  void set_connection(const HttpRequest& request, const CurlClient::Options& options) {
    constexpr long kConnectionIdleMaxS = 30;  // Servers and balancers close idle ones at will.
    easy_.set(CURLOPT_MAXAGE_CONN, kConnectionIdleMaxS);
    easy_.set(CURLOPT_USERAGENT, "LynxDB");
    if (!options.ca_file.empty()) easy_.set(CURLOPT_CAINFO, options.ca_file.c_str());
    const auto url = parse_url(request.url.substr(0, request.url.find('?')));
    if (request.direct || !url || curl::is_loopback_host(url->host)) easy_.set(CURLOPT_PROXY, "");
  }

  void set_callbacks(Transfer& transfer) {
    easy_.set(CURLOPT_WRITEFUNCTION, &on_body);
    easy_.set(CURLOPT_WRITEDATA, &transfer);
    easy_.set(CURLOPT_HEADERFUNCTION, &on_header);
    easy_.set(CURLOPT_HEADERDATA, &transfer);
    easy_.set(CURLOPT_XFERINFOFUNCTION, &on_progress);
    easy_.set(CURLOPT_XFERINFODATA, &transfer);
    easy_.set(CURLOPT_NOPROGRESS, 0L);
  }

  void set_request(const HttpRequest& request) {
    if (request.method == "HEAD") {
      easy_.set(CURLOPT_NOBODY, 1L);
    } else if (request.method == "PUT" || request.method == "POST") {
      easy_.set_body(request.body);
    }
    easy_.set(CURLOPT_CUSTOMREQUEST, request.method == "HEAD" ? nullptr : request.method.c_str());
  }

  curl::Multi& multi_;
  Transfer transfer_;
  curl::List headers_;
  std::array<char, CURL_ERROR_SIZE> detail_{};
  curl::Easy easy_;  // Last: it points to the above.
};

Result<HttpResponse> send_hedged(curl::Multi& multi, const HttpRequest& request,
                                 const CurlClient::Options& options,
                                 const std::atomic<bool>& cancelled) {
  Exchange first(multi, request, options, cancelled);
  std::optional<Exchange> second;
  const auto hedge_at = std::chrono::steady_clock::now() + request.hedge_after;
  for (bool may_hedge = request.may_hedge != nullptr;;) {
    if (const auto ended = multi.step(kLook)) {
      const auto [easy, code] = *ended;
      if (!second || easy != second->easy().get()) {
        if (request.was_sent != nullptr) *request.was_sent = first.has_sent_request();
        return first.take_result(code);
      }
      if (code == CURLE_OK && second->easy().status() < 300) return second->take_result(code);
    } else if (may_hedge && std::chrono::steady_clock::now() >= hedge_at) {
      may_hedge = false;
      if (request.may_hedge()) second.emplace(multi, request, options, cancelled);
    }
  }
}

}  // namespace

CurlClient::CurlClient(Options options) : options_(std::move(options)) {
  LYNXDB_CHECK(options_.connections_max > 0);
  curl::initialise();
}

CurlClient::~CurlClient() {
  const base::MutexLock lock(mutex_);
  LYNXDB_CHECK(in_use_ == 0);
}

Result<HttpResponse> CurlClient::send(const HttpRequest& request) {
  std::unique_ptr<Handle> handle = take();
  if (handle == nullptr)
    return cancelled_.load() ? Error{ErrorCode::kCancelled, "stopped"}
                             : Error{ErrorCode::kTimeout, "all connections were busy"};
  Result<HttpResponse> response = send_hedged(*handle, request, options_, cancelled_);
  give_back(std::move(handle));
  return response;
}

void CurlClient::cancel() {
  cancelled_.store(true);
  const base::MutexLock lock(mutex_);
  changed_.notify_all();
}

std::unique_ptr<CurlClient::Handle> CurlClient::take() {
  const base::MutexLock lock(mutex_);
  while (in_use_ == options_.connections_max && !cancelled_.load()) {
    if (base::must_stop()) return nullptr;
    changed_.wait_until(mutex_, std::chrono::steady_clock::now() + kLook);
  }
  if (cancelled_.load()) return nullptr;
  ++in_use_;
  if (idle_.empty()) return std::make_unique<Handle>();
  std::unique_ptr<Handle> handle = std::move(idle_.back());
  idle_.pop_back();
  return handle;
}

void CurlClient::give_back(std::unique_ptr<Handle> handle) {
  const base::MutexLock lock(mutex_);
  idle_.push_back(std::move(handle));
  --in_use_;
  changed_.notify_one();
}

}  // namespace lynxdb::s3
