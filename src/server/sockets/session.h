// What a protocol is to its port. All is called on the port's thread.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "platform/base/result.h"
#include "server/sockets/batch_queue.h"
#include "server/sockets/bind.h"

namespace lynxdb::server::sockets {

// Of one TCP connection. Outlives its session.
struct Link {
  BatchQueue& queue;
  std::string peer;
  std::function<void()> wake;  // Has the session's take() called soon, and `output` written.
  std::string output{};
  metadata::ApiKeyPtr key{};  // Once the sender has authenticated.
};

class Session {
 public:
  virtual ~Session() = default;

  // `bytes` may be empty: go on with what is held. An error ends the connection.
  virtual Result<> take(std::string_view bytes) = 0;
  // The connection is over: adds what is held to the queue.
  virtual void end(bool by_sender) = 0;
  virtual std::size_t held_bytes() const = 0;

  virtual bool is_shaking_hands() const { return false; }
  virtual bool owes_answers() const { return false; }
  // Nothing is read meanwhile. The session calls Link::wake to try again.
  virtual bool is_paused() const { return false; }
  // The server stops: takes nothing more that would need an answer.
  virtual void wind_down() {}
  // About once a second.
  virtual void tick(Instant) {}
};

using MakeSession = std::function<std::unique_ptr<Session>(Link&)>;

// Of one UDP port.
class DatagramReader {
 public:
  virtual ~DatagramReader() = default;

  virtual void take(std::string_view datagram, const Peer& peer, BatchQueue& queue) = 0;
  // About once a second, and with Instant::max() at the end.
  virtual void tick(Instant, PortReport&) {}
};

}  // namespace lynxdb::server::sockets
