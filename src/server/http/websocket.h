// The WebSocket protocol on a connection whose route accepted the upgrade (websocket_messages.h).
#pragma once

#include <array>
#include <boost/asio/buffer.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/system/error_code.hpp>
#include <chrono>
#include <functional>

#include "server/http/message.h"

namespace lynxdb::server {

// The connection's bytes, with or without TLS, so that the protocol is compiled only once. One read
// and one write may be pending at a time. Neither has a time limit, or completes within its call.
class WebSocketWire {
 public:
  using Done = std::function<void(boost::system::error_code, std::size_t bytes)>;

  virtual ~WebSocketWire() = default;

  virtual void read_frames(boost::asio::mutable_buffer room, Done done) = 0;
  virtual void write_frames(std::array<boost::asio::const_buffer, 2> bytes, Done done) = 0;
  // Closes the socket, which fails whatever is pending.
  virtual void cut() = 0;
};

struct WebSocketParts {
  boost::asio::io_context& context;
  WebSocketWire& wire;
  const Request& request;
  const Response& response;
  std::chrono::nanoseconds write_timeout;  // For a client that takes no bytes at all.
  // Called when nothing is pending any more. `is_clean`: both sides sent their close frames.
  std::function<void(bool is_clean)> on_end;
};

// Sends the handshake, then the messages of the response's stream, and a ping after 15 seconds of
// silence. The client's messages are discarded; one of more than 4 KB closes the connection. Runs
// on the context's only thread, and all parts must last until `on_end`.
void start_websocket(WebSocketParts parts);

}  // namespace lynxdb::server
