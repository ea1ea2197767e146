#include "platform/client/http_client.h"

#include <curl/curl.h>

#include <array>
#include <memory>
#include <optional>

#include "platform/base/check.h"
#include "platform/client/address.h"
#include "platform/curl/handles.h"

namespace lynxdb::client {

// What one exchange with one server collects.
struct HttpClient::Transfer {
  curl::Easy* easy = nullptr;
  const Request* request = nullptr;
  std::size_t sent_bytes = 0;  // Of a body whose end waits for may_complete.
  const OnBody* on_body = nullptr;
  std::size_t body_bytes_max = 0;
  Response response;
  curl::HeaderCollector collector;
  bool answered = false;         // A byte of the answer came.
  std::optional<Error> refused;  // By on_body, or by a limit.
  curl::List headers;
  std::array<char, CURL_ERROR_SIZE> detail{};

  bool streams() {
    const int status = easy->status();
    return *on_body != nullptr && status >= 200 && status < 300;
  }

  bool take_body(std::string_view bytes) {
    if (streams()) {
      Result<> taken = (*on_body)(bytes);
      if (!taken.has_value()) refused = std::move(taken).error();
    } else if (bytes.size() > body_bytes_max - response.body.size()) {
      refused = Error{ErrorCode::kOutOfBudget, "the server's response is larger than " +
                                                   std::to_string(body_bytes_max) + " bytes"};
    } else {
      response.body.append(bytes);
    }
    return !refused;
  }

  bool take_header(std::string_view line) {
    answered = true;
    if (collector.add(line, response.headers)) return true;
    refused = Error{ErrorCode::kOutOfBudget, "the server's response headers are too large"};
    return false;
  }

  static std::size_t give_body(char* room, std::size_t one, std::size_t count, void* user) {
    auto& transfer = *static_cast<Transfer*>(user);
    std::string_view rest = transfer.request->body.substr(transfer.sent_bytes);
    if (rest.size() == 1 && !transfer.request->may_complete()) return CURL_READFUNC_ABORT;
    if (rest.size() > 1) rest.remove_suffix(1);
    const std::size_t size = rest.copy(room, one * count);
    transfer.sent_bytes += size;
    return size;
  }
  static int seek_body(void* user, curl_off_t offset, int /*from_start*/) {
    static_cast<Transfer*>(user)->sent_bytes = static_cast<std::size_t>(offset);
    return CURL_SEEKFUNC_OK;
  }
  static std::size_t on_body_bytes(char* data, std::size_t one, std::size_t count, void* user) {
    const std::size_t size = one * count;
    return static_cast<Transfer*>(user)->take_body({data, size}) ? size : 0;
  }
  static std::size_t on_header_line(char* data, std::size_t one, std::size_t count, void* user) {
    const std::size_t size = one * count;
    return static_cast<Transfer*>(user)->take_header({data, size}) ? size : 0;
  }

  Error error(CURLcode code, const std::string& server) const {
    const std::string why = detail[0] != '\0' ? detail.data() : curl_easy_strerror(code);
    double connected_s = 0;
    curl_easy_getinfo(easy->get(), CURLINFO_PRETRANSFER_TIME, &connected_s);
    if (answered)
      return {code == CURLE_OPERATION_TIMEDOUT ? ErrorCode::kTimeout : ErrorCode::kIo,
              "the response from " + server + " broke off: " + why};
    if (code == CURLE_OPERATION_TIMEDOUT && connected_s > 0)
      return {ErrorCode::kTimeout, server + " does not answer: " + why};
    if (code == CURLE_SSL_PINNEDPUBKEYNOTMATCH)
      return {ErrorCode::kUnavailable, server + " presents a different certificate than at login",
              "if you know that it was replaced, run lynxdb logout --server URL and log in again"};
    Error unreached{ErrorCode::kUnavailable, "cannot reach " + server + ": " + why,
                    "is the server running? specify another one with --server URL"};
    const bool is_rejected =
        code == CURLE_PEER_FAILED_VERIFICATION || code == CURLE_SSL_ISSUER_ERROR;
    if (is_rejected)
      unreached.suggestion =
          "add its certificate authority to the system trust store; or, if you know the server, "
          "accept its certificate with `lynxdb login` as this user, or pass --tls-skip-verify";
    if (is_rejected || code == CURLE_SSL_CACERT_BADFILE)
      unreached.cause = ErrorCause::kUntrustedCertificate;
    return unreached;
  }
};

namespace {

void set_connection(curl::Easy& easy, const std::string& server, bool skip_verify) {
  easy.set(CURLOPT_BUFFERSIZE, 256L << 10U);
  easy.set(CURLOPT_UPLOAD_BUFFERSIZE, 256L << 10U);
  if (is_loopback(server)) easy.set(CURLOPT_PROXY, "");
  if (!skip_verify) return;
  easy.set(CURLOPT_SSL_VERIFYPEER, 0L);
  easy.set(CURLOPT_SSL_VERIFYHOST, 0L);
}

void set_request(curl::Easy& easy, const Request& request) {
  easy.set_timeouts(request.connect_max, request.total_max);
  easy.set(CURLOPT_LOW_SPEED_LIMIT, 1L);
  easy.set(CURLOPT_LOW_SPEED_TIME, static_cast<long>(request.silence_max.count()));
  if (request.compressed_answer) easy.set(CURLOPT_ACCEPT_ENCODING, "gzip, deflate");
  if (request.method == "POST" || request.method == "PUT" || request.method == "PATCH" ||
      (request.method == "DELETE" && !request.body.empty())) {
    if (request.may_complete) {  // The body comes from Transfer::give_body().
      easy.set(CURLOPT_POST, 1L);
      easy.set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(request.body.size()));
    } else {
      easy.set_body(request.body);
    }
  }
  easy.set(CURLOPT_CUSTOMREQUEST, request.method.c_str());
}

}  // namespace

std::string_view Response::header(std::string_view name) const {
  for (const auto& [known, value] : headers)
    if (known == name) return value;
  return {};
}

HttpClient::HttpClient(Options options)
    : options_(std::move(options)),
      easy_(std::make_unique<curl::Easy>()),
      multi_(std::make_unique<curl::Multi>()) {
  LYNXDB_CHECK(!options_.servers.empty());
}

HttpClient::~HttpClient() = default;

std::string HttpClient::certificate() const {
  constexpr std::string_view kLabel = "Cert:";
  curl_certinfo* chain = nullptr;
  curl_easy_getinfo(easy_->get(), CURLINFO_CERTINFO, &chain);
  if (chain == nullptr || chain->num_of_certs == 0) return "";
  for (const curl_slist* line = chain->certinfo[0]; line != nullptr; line = line->next)
    if (std::string_view(line->data).starts_with(kLabel)) return line->data + kLabel.size();
  return "";
}

void HttpClient::cancel() {
  cancelled_.store(true);
  multi_->wake();
}

Result<Response> HttpClient::send(const Request& request, const OnBody& on_body) {
  std::optional<Error> first;
  for (std::size_t tries = 0; tries < options_.servers.size(); ++tries) {
    Result<Response> response = send_to(server(), request, on_body);
    if (response.has_value() || response.error().code != ErrorCode::kUnavailable) return response;
    if (!first) first = std::move(response).error();
    pass_on();
  }
  return *std::move(first);
}

void HttpClient::prepare(const std::string& server, const Request& request, Transfer& transfer) {
  curl::Easy& easy = *easy_;
  easy.reset_for_http(server + request.path);
  set_connection(easy, server, options_.tls_skip_verify || !options_.tls_pins.empty());
  if (!options_.tls_pins.empty()) easy.set(CURLOPT_PINNEDPUBLICKEY, options_.tls_pins.c_str());
  if (!options_.ca_file.empty()) easy.set(CURLOPT_CAINFO, options_.ca_file.c_str());
  if (request.wants_certificate) easy.set(CURLOPT_CERTINFO, 1L);
  set_request(easy, request);
  for (const auto& [name, value] : request.headers) transfer.headers.add(name + ": " + value);
  if (!options_.token.empty()) transfer.headers.add("Authorization: Bearer " + options_.token);
  transfer.headers.add("Expect:");  // No round trip before a body that will be taken anyway.
  easy.set(CURLOPT_HTTPHEADER, transfer.headers.get());
  easy.set(CURLOPT_USERAGENT, options_.user_agent.c_str());
  if (request.may_complete) {
    easy.set(CURLOPT_READFUNCTION, &Transfer::give_body);
    easy.set(CURLOPT_READDATA, &transfer);
    easy.set(CURLOPT_SEEKFUNCTION, &Transfer::seek_body);
    easy.set(CURLOPT_SEEKDATA, &transfer);
  }
  easy.set(CURLOPT_WRITEFUNCTION, &Transfer::on_body_bytes);
  easy.set(CURLOPT_WRITEDATA, &transfer);
  easy.set(CURLOPT_HEADERFUNCTION, &Transfer::on_header_line);
  easy.set(CURLOPT_HEADERDATA, &transfer);
  easy.set(CURLOPT_ERRORBUFFER, transfer.detail.data());
}

Result<Response> HttpClient::send_to(const std::string& server, const Request& request,
                                     const OnBody& on_body) {
  Transfer transfer;
  transfer.easy = easy_.get();
  transfer.request = &request;
  transfer.on_body = &on_body;
  transfer.body_bytes_max = request.response_bytes_max;
  prepare(server, request, transfer);
  const CURLcode code =
      multi_->perform(*easy_, std::chrono::seconds(1), [this] { return cancelled_.load(); });
  easy_->set(CURLOPT_ERRORBUFFER, static_cast<char*>(nullptr));
  if (transfer.refused) return *std::move(transfer.refused);
  if (code == CURLE_ABORTED_BY_CALLBACK) return Error{ErrorCode::kCancelled, "interrupted"};
  if (code != CURLE_OK) return transfer.error(code, server);
  transfer.response.status = easy_->status();
  return std::move(transfer.response);
}

}  // namespace lynxdb::client
