// Reads the whole body of a request into memory: within its limit, the memory for bodies, and a
// deadline that moves on with what has come. UploadPump is for bodies that are taken in pieces.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/buffer.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "server/http/body_memory.h"
#include "server/http/errors.h"
#include "server/http/http_server.h"
#include "server/http/request_framing.h"
#include "server/http/router.h"

namespace lynxdb::server {

// Of one read into a connection's buffer, which must be able to grow by so much.
inline constexpr std::size_t kSocketReadBytes = 64U << 10U;

enum class BodyOutcome : std::uint8_t { kRead, kTooLarge, kBad, kNoMemory, kTimeout, kLost };

// What the reader needs of a connection.
class BodyWire {
 public:
  virtual ~BodyWire() = default;

  // Sends `100 Continue` if the client waits for it. False: the connection is lost.
  virtual boost::asio::awaitable<bool> ask_for_body(const Request& request) = 0;
  // kRead with the number of bytes, kTimeout or kLost.
  virtual boost::asio::awaitable<std::pair<BodyOutcome, std::size_t>> read_some(
      boost::asio::mutable_buffer room, std::chrono::steady_clock::time_point deadline) = 0;
  virtual bool is_closing() const = 0;
};

// For one request, on its connection's thread. All that it is given must outlive it. `buffer` has
// what was received after the head, and keeps what follows the body.
class BodyReader {
 public:
  BodyReader(const HttpOptions& options, boost::asio::io_context& context, BodyWire& wire,
             boost::beast::flat_buffer& buffer, BodyMemory& memory)
      : options_(options), context_(context), wire_(wire), buffer_(buffer), memory_(memory) {}

  // Sets the request's `body` and `body_bytes`. After any outcome but kRead they are not whole, and
  // the connection cannot serve another request.
  boost::asio::awaitable<BodyOutcome> read(Request& request, const Framing& framing,
                                           std::size_t bytes_max);

 private:
  using Time = std::chrono::steady_clock::time_point;

  boost::asio::awaitable<BodyOutcome> read_length(std::string& body, std::uint64_t length,
                                                  std::size_t whole_bytes);
  boost::asio::awaitable<BodyOutcome> read_chunked(std::string& body, std::size_t bytes_max);
  boost::asio::awaitable<bool> has_room(std::size_t bytes, std::size_t whole_bytes);
  Time deadline(std::size_t received_bytes) const;

  const HttpOptions& options_;
  boost::asio::io_context& context_;
  BodyWire& wire_;
  boost::beast::flat_buffer& buffer_;
  BodyMemory& memory_;
  Time started_;  // Later by the time spent waiting for memory.
};

// What the client is told. `outcome` is neither kRead nor kLost.
ApiError body_error(BodyOutcome outcome, std::size_t bytes_max, const Route& route);

// Unpacks the body that was read. Routes with large bodies do that themselves, on a worker.
std::optional<ApiError> unpack_for(const Route& route, Request& request, BodyMemory& memory);

}  // namespace lynxdb::server
