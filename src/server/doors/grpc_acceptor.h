// Accepts TCP connections for a gRPC server, which has no connection limit of its own.
#pragma once

#include <sys/types.h>

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <thread>
#include <unordered_map>
#include <vector>

#include "platform/base/result.h"
#include "platform/config/values.h"
#include "server/sockets/event_loop.h"

namespace lynxdb::server {

// Connections past the limit are closed at once; clients see UNAVAILABLE and retry.
class GrpcAcceptor {
 public:
  // Takes ownership of the connection's descriptor. Called on the acceptor's thread.
  using Serve = std::function<void(int listener, int connection)>;
  using Refused = std::function<void(const std::string& peer)>;
  // Gets the bytes that all connections have received since its last call, and returns whether
  // to go on counting.
  using Received = std::function<bool(std::uint64_t bytes)>;

  explicit GrpcAcceptor(std::size_t connections_max) : connections_max_(connections_max) {}
  ~GrpcAcceptor();
  GrpcAcceptor(const GrpcAcceptor&) = delete;
  GrpcAcceptor& operator=(const GrpcAcceptor&) = delete;

  // Errors: kIo.
  Result<> bind(const config::Address& address);
  void start(Serve serve, Refused refused, Received received);
  // Has `received` called every 20 ms until it returns false. Thread-safe.
  void count_bytes();
  // Closes the port, but not the connections. Idempotent.
  void stop();

 private:
  void listen(sockets::Socket& listener);
  bool accept_waiting(int listener);
  void measure();

  const std::size_t connections_max_;
  Serve serve_;
  Refused refused_;
  Received received_;
  sockets::EventLoop loop_;
  std::vector<std::unique_ptr<sockets::Socket>> listeners_;
  // gRPC does not report closed connections. One is open while its descriptor has the same inode.
  std::unordered_map<int, std::pair<ino_t, std::uint64_t>> connections_;  // With bytes received.
  int traffic_ = -1;  // An epoll descriptor that lists the connections with new bytes.
  std::atomic<bool> is_counting_{false};
  std::thread thread_;
};

}  // namespace lynxdb::server
