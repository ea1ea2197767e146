// A port for TCP, plain or with TLS. While its queue is full nothing is read, so senders wait.
//
// At a stop it closes its own direction of each connection first. Senders that look at their socket
// then connect anew, and what they wrote before is still read.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <vector>

#include "server/connection_limit.h"
#include "server/sockets/connection.h"
#include "server/sockets/port.h"

namespace lynxdb::server::sockets {

struct StreamOptions {
  MakeSession make_session;
  std::shared_ptr<SSL_CTX> tls{};  // Null: plain.
  std::size_t connections_max = 10'000;
  ConnectionLimit* limit = nullptr;  // Is told when that is reached; null in tests.
  // Of unfinished messages of all senders; beyond it the one that holds most is cut off.
  std::size_t held_bytes_max = 256U << 20U;
  std::chrono::nanoseconds handshake_timeout{std::chrono::seconds(10)};
  // Long, as many senders lose the first message that they write to a closed connection.
  std::chrono::nanoseconds idle_timeout{std::chrono::hours(24)};
  // Takes its place while nine tenths of the connections are in use.
  std::chrono::nanoseconds crowded_idle_timeout{std::chrono::minutes(1)};
};

class StreamPort final : public Port {
 public:
  StreamPort(PortOptions options, ingest::Ingester& ingester, StreamOptions stream);
  ~StreamPort() override { stop(std::chrono::steady_clock::now()); }

  // Of connections to come. Thread-safe.
  void set_tls(std::shared_ptr<SSL_CTX> tls);

 private:
  using Id = std::uint64_t;
  struct Served {
    std::unique_ptr<Connection> connection;
    std::size_t held_bytes = 0;
    bool is_woken = false;
    bool is_paused = false;
  };

  void open(std::vector<std::unique_ptr<Socket>> sockets) override;
  void resume() override;
  void tick(Instant now) override;
  void wind_down() override;
  bool has_senders() const override { return !served_.empty(); }
  void close() override;

  void listen();
  bool accept_waiting(Socket& listener);
  void serve(int descriptor, const Peer& peer);
  void wake(Id id);
  void pump(Id id);
  void weigh(Served& served);
  void remove(Id id);
  std::chrono::nanoseconds patience(const Connection& connection) const;

  StreamOptions stream_;
  std::vector<std::unique_ptr<Socket>> listeners_;
  std::map<Id, Served> served_;
  std::deque<Id> paused_;  // In the order in which they get room.
  std::vector<char> buffer_;
  Id next_id_ = 0;
  std::size_t held_bytes_ = 0;
};

}  // namespace lynxdb::server::sockets
