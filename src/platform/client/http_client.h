// HTTP to a LynxDB server, or to the first of several that can be reached.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "platform/base/result.h"

namespace lynxdb::curl {
class Easy;
class Multi;
}  // namespace lynxdb::curl

namespace lynxdb::client {

using Headers = std::vector<std::pair<std::string, std::string>>;

struct Request {
  std::string method = "GET";
  std::string path;  // "/api/v1/status?x=y", behind the server's base URL.
  Headers headers{};
  std::string_view body{};  // Borrowed while send() runs.
  // Called, and may wait, when all of a body but its last byte is sent. With false the server never
  // gets the request whole, and send() ends with kCancelled.
  std::function<bool()> may_complete{};
  std::chrono::milliseconds connect_max{5'000};
  std::chrono::milliseconds total_max{0};                   // 0 = no limit.
  std::size_t response_bytes_max = std::size_t{64} << 20U;  // Of bodies that are collected.
  bool compressed_answer = true;  // Streams go without: rows should not wait in a compressor.
  bool wants_certificate = false;
  std::chrono::seconds silence_max{0};  // Then kTimeout; 0 = no limit.
};

struct Response {
  int status = 0;
  Headers headers{};  // Names in lower case.
  std::string body{};

  bool ok() const { return status >= 200 && status < 300; }
  // The first of that name (lower case), or "".
  std::string_view header(std::string_view name) const;
};

// Takes pieces of a body as they come; its error ends the transfer and is what send() gives.
using OnBody = std::function<Result<>(std::string_view bytes)>;

// Belongs to one thread, but for cancel(). Connections are used again.
class HttpClient {
 public:
  struct Options {
    std::vector<std::string> servers;  // Base URLs (address.h), at least one.
    std::string token{};               // Sent as a bearer token when not empty.
    bool tls_skip_verify = false;
    // Certificate::pin of the certificates that are trusted, and no others; with ; between.
    std::string tls_pins{};
    std::string user_agent = "lynxdb";
    std::string ca_file{};  // Authorities to trust instead of those in the system's bundle.
  };

  explicit HttpClient(Options options);
  ~HttpClient();

  // Any status is a success here. The body of a 2xx goes to `on_body` when there is one, other
  // bodies are collected. Servers that cannot be reached are passed over; later requests start
  // with the one that answered. Errors: kUnavailable (no server reached, or the connection broke
  // before any answer: the request may have been carried out), kIo (it broke within the answer),
  // kTimeout (total_max), kCancelled, kOutOfBudget (response_bytes_max), those of `on_body`.
  Result<Response> send(const Request& request, const OnBody& on_body = nullptr);

  // What the server showed, as PEM, to a first request with `wants_certificate`; else "".
  std::string certificate() const;

  // Thread-safe. What is under way, and everything later, ends at once with kCancelled.
  void cancel();

  // The next request starts with the server behind the current one: that one is busy.
  void pass_on() { current_ = (current_ + 1) % options_.servers.size(); }

  const std::string& server() const { return options_.servers[current_]; }
  std::size_t server_count() const { return options_.servers.size(); }

 private:
  struct Transfer;

  Result<Response> send_to(const std::string& server, const Request& request,
                           const OnBody& on_body);
  void prepare(const std::string& server, const Request& request, Transfer& transfer);

  const Options options_;
  std::size_t current_ = 0;
  const std::unique_ptr<curl::Easy> easy_;
  const std::unique_ptr<curl::Multi> multi_;
  std::atomic<bool> cancelled_{false};
};

}  // namespace lynxdb::client
