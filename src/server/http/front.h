// What every request and response has in common, whatever the route: routing, CORS, request ids,
// compression, shutting down. No sockets: the listener (http_server.h) asks it.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "server/http/exchange.h"
#include "server/http/message.h"
#include "server/http/router.h"

namespace lynxdb::server {

// Counted for /metrics. Thread-safe.
struct HttpCounters {
  std::atomic<std::uint64_t> connections_total{0};
  std::atomic<std::uint64_t> connections_active{0};
  std::atomic<std::uint64_t> connections_refused{0};
  std::atomic<std::uint64_t> requests_total{0};
  std::atomic<std::uint64_t> requests_bad{0};             // Not HTTP, or against its limits.
  std::atomic<std::uint64_t> responses_by_class[6] = {};  // [4] = 4xx
  std::atomic<std::uint64_t> bytes_received{0};
  std::atomic<std::uint64_t> bytes_sent{0};
};

// Thread-safe once serving.
class Front {
 public:
  // All paths are also answered below `path_prefix` ("/logs").
  explicit Front(std::vector<std::string> cors_origins, std::string path_prefix = "")
      : cors_origins_(std::move(cors_origins)), path_prefix_(std::move(path_prefix)) {}

  Router& router() { return router_; }
  HttpCounters& counters() { return counters_; }

  // `admit` gives the refusal of a request that must not reach its route; `audit` sees the answer
  // to each one that was given a caller. While `defers`, requests wait for `admit`. Before open().
  struct Guard {
    std::function<std::optional<Response>(Request&, const Route&)> admit;
    std::function<void(const Request&, const Response&)> audit;
    std::function<bool(const Route&)> defers{};
  };
  void set_guard(Guard guard) { guard_ = std::move(guard); }

  // Tracks shippers. `begin` sees each request after the guard, with a null route if none matches;
  // `end` sees the response to each one that was given a delivery. Before open().
  struct Tracker {
    std::function<void(Request&, const Route*)> begin;
    std::function<void(const Request&, const Response&)> end;
    std::function<void(const Request&, const ApiError&)> refuse;
  };
  void set_tracker(Tracker tracker) { tracker_ = std::move(tracker); }
  // For a connection or call that is refused before plan().
  void track_refusal(const Request& head, const ApiError& why) const;
  void track_refusal(const std::string& peer, const ApiError& why) const;

  // Asked before router and guard: answers what is open to all and no route. Before open().
  using Files = std::function<std::optional<Response>(const Request&)>;
  void set_files(Files files) { files_ = std::move(files); }

  // From now on requests are refused with 503, but for routes that always answer or that hang up.
  void begin_shutdown() { shutting_down_.store(true); }
  bool shutting_down() const { return shutting_down_.load(); }

  // What to do with a request whose head was read: answer at once, close the connection, or read
  // the body and call the route. Sets the request's id and path parameters.
  struct Plan {
    const Route* route = nullptr;
    std::optional<Response> answer{};
    bool hangs_up = false;
    bool may_wait = false;  // The answer is "not yet", to a client that would give up: ask again.
  };
  Plan plan(Request& head) const;

  // Until open() `plan` says what becomes of every request, and routes may still be added. Before
  // the first request.
  void close(std::function<Plan(const Request&)> plan) {
    closed_ = std::move(plan);
    is_open_.store(false);
  }
  void open() { is_open_.store(true); }

  // Completes a response: request id, CORS, compression. No error repeats a key.
  void finish(const Request& request, Response& response) const;

 private:
  bool allows_origin(std::string_view origin) const;
  void add_cors(const Request& request, Response& response) const;
  static void compress(const Request& request, Response& response);

  const std::vector<std::string> cors_origins_;
  const std::string path_prefix_;
  Router router_;
  Guard guard_;
  Tracker tracker_;
  Files files_;
  HttpCounters counters_;
  std::atomic<bool> shutting_down_{false};
  std::function<Plan(const Request&)> closed_;
  std::atomic<bool> is_open_{true};
};

// 32 hex digits of chance.
std::string make_request_id();

}  // namespace lynxdb::server
