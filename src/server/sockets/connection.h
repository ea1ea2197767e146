// One sender over TCP: moves bytes between its channel and its session.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>

#include "server/sockets/channel.h"
#include "server/sockets/session.h"

namespace lynxdb::server::sockets {

// Belongs to the thread of its port.
class Connection {
 public:
  enum class Next : std::uint8_t {
    kWait,  // Link::wake is called when there is more to do.
    kRoom,  // The queue is full.
    kTurn,  // There may be more, after the others.
    kEnd,
  };

  Connection(EventLoop& loop, int descriptor, SSL_CTX* tls, Link link, const MakeSession& make);

  Next pump(std::span<char> buffer);
  // After kEnd, or at any time before.
  void end() { session().end(is_ended_by_sender_); }
  void wind_down();

  // Credits this sender with whatever the session then adds to the queue.
  Session& session() {
    link_.queue.set_sender(link_.peer, link_.key);
    return *session_;
  }
  shippers::Sender sender() const { return {link_.peer, link_.key}; }
  // Why pump() said kEnd, if the sender is at fault.
  const std::optional<Error>& fault() const { return fault_; }
  shippers::Cause fault_cause() const { return fault_cause_; }
  bool is_shaking_hands() const;
  // Since when it has been the sender's turn; during a handshake, since its beginning.
  std::chrono::nanoseconds silence(Instant now) const;

 private:
  bool write_output();
  Next read_once(std::span<char> buffer);
  Next feed(std::string_view bytes);

  Channel channel_;
  Link link_;
  std::unique_ptr<Session> session_;
  Instant heard_ = std::chrono::steady_clock::now();
  std::optional<Error> fault_;
  shippers::Cause fault_cause_ = shippers::Cause::kMalformed;
  bool waits_for_room_ = false;
  bool is_ended_by_sender_ = false;
  bool is_winding_down_ = false;
  bool has_ended_writing_ = false;
};

}  // namespace lynxdb::server::sockets
