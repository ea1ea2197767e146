// Brings a body to its Upload: in pieces, within the memory for bodies, and holding the request
// open while the upload cannot go on.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "server/http/chunked_decoder.h"
#include "server/http/connection.h"
#include "server/http/request_framing.h"
#include "server/http/upload.h"

namespace lynxdb::server {

// What the pump needs of a connection.
class UploadWire {
 public:
  virtual ~UploadWire() = default;

  // What was received and not consumed yet.
  virtual std::string_view received() const = 0;
  virtual void consume(std::size_t bytes) = 0;
  // Perhaps nothing within `patience`. False: the connection is lost.
  virtual boost::asio::awaitable<bool> receive(std::chrono::nanoseconds patience) = 0;
  // Ends early when it is woken. False: the server closes the connection.
  virtual boost::asio::awaitable<bool> pause(std::chrono::nanoseconds time) = 0;
  virtual std::function<void()> waker() = 0;  // For any thread, at any time.
  virtual bool client_left() = 0;
};

// For one request, on its connection's thread. All that it is given must outlive it.
class UploadPump {
 public:
  UploadPump(ConnectionContext& server, UploadWire& wire, const Framing& framing, Upload& upload)
      : server_(server),
        wire_(wire),
        upload_(upload),
        is_chunked_(framing.chunked),
        bytes_left_(framing.length),
        is_read_(!framing.has_body()) {}

  // A step of kRefusal or kAnswer; nullopt when there is nobody to tell.
  boost::asio::awaitable<std::optional<Upload::Step>> run();
  bool is_read() const { return is_read_; }  // All of the body.

 private:
  using Time = std::chrono::steady_clock::time_point;

  // These give false when the upload ends; `end_` then says how.
  boost::asio::awaitable<bool> gather(std::string& piece, BodyMemory& memory);
  boost::asio::awaitable<bool> work_off();
  boost::asio::awaitable<bool> hold(Time since, ApiError why);
  bool decode(std::string& piece);
  bool may_go_on();
  bool refuse(ApiError why);

  ConnectionContext& server_;
  UploadWire& wire_;
  Upload& upload_;
  const bool is_chunked_;
  ChunkedDecoder chunks_;
  std::uint64_t bytes_left_;  // Unless it is chunked.
  bool is_read_;
  std::optional<Upload::Step> end_;
};

}  // namespace lynxdb::server
