#include "server/http/body_reader.h"

#include <algorithm>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <cstring>
#include <memory>
#include <string_view>

#include "platform/base/string_capacity.h"
#include "server/http/chunked_decoder.h"
#include "server/http/compression.h"

namespace lynxdb::server {
namespace {

namespace asio = boost::asio;

// A Content-Length is believed up to so much at first, then up to a multiple of what has come.
constexpr std::size_t kBodyStepBytes = 1U << 20U;
constexpr std::size_t kBodyGrowth = 4;
constexpr std::uint64_t kBodyBytesPerSecond = 1024;
// How soon a body that waits sees that memory is free.
constexpr std::chrono::milliseconds kBodyRoomInterval{20};

}  // namespace

asio::awaitable<BodyOutcome> BodyReader::read(Request& request, const Framing& framing,
                                              std::size_t bytes_max) {
  if (framing.length > bytes_max) co_return BodyOutcome::kTooLarge;
  if (!co_await wire_.ask_for_body(request)) co_return BodyOutcome::kLost;
  started_ = std::chrono::steady_clock::now();
  auto body = std::make_shared<std::string>();
  const std::string_view encoding = request.headers.get("Content-Encoding");
  // What will be unpacked may come to anything.
  const std::size_t whole_bytes =
      encoding.empty() ? static_cast<std::size_t>(framing.length) : std::string::npos;
  BodyOutcome outcome = framing.chunked ? co_await read_chunked(*body, bytes_max)
                                        : co_await read_length(*body, framing.length, whole_bytes);
  request.body_bytes = body->size();
  const std::size_t unpacked = std::min(unpacked_bytes(*body, encoding), bytes_max + 1);
  if (outcome == BodyOutcome::kRead && unpacked > 0 &&
      !co_await has_room(body->size() + unpacked, 0))
    outcome = BodyOutcome::kNoMemory;
  base::pad(*body, kBodyPaddingBytes);
  request.body = std::move(body);
  co_return outcome;
}

// Whether there is room for so much of a body. The client does not notice that it waits for
// others, but that it cannot send on.
asio::awaitable<bool> BodyReader::has_room(std::size_t bytes, std::size_t whole_bytes) {
  const Time began = std::chrono::steady_clock::now();
  while (!memory_.grow(bytes, whole_bytes)) {
    if (wire_.is_closing() || std::chrono::steady_clock::now() - began >= options_.body_wait)
      co_return false;
    asio::steady_timer pause(context_, kBodyRoomInterval);
    boost::system::error_code error;
    co_await pause.async_wait(asio::redirect_error(asio::use_awaitable, error));
  }
  started_ += std::chrono::steady_clock::now() - began;
  co_return true;
}

asio::awaitable<BodyOutcome> BodyReader::read_length(std::string& body, std::uint64_t length,
                                                     std::size_t whole_bytes) {
  std::size_t filled = 0;
  while (filled < length) {
    if (filled == body.size()) {
      // The steps end at the length, so that little is copied from one to the next.
      auto size = static_cast<std::size_t>(length);
      while (size > std::max(kBodyStepBytes, kBodyGrowth * filled))
        size = (size + kBodyGrowth - 1) / kBodyGrowth;
      if (!co_await has_room(size, whole_bytes)) co_return BodyOutcome::kNoMemory;
      base::set_capacity(body, size + kBodyPaddingBytes);
      body.resize(size);
    }
    if (buffer_.size() > 0) {
      const std::size_t take = std::min(buffer_.size(), body.size() - filled);
      std::memcpy(body.data() + filled, buffer_.data().data(), take);
      buffer_.consume(take);
      filled += take;
      continue;
    }
    const auto [outcome, size] = co_await wire_.read_some(
        asio::buffer(body.data() + filled, body.size() - filled), deadline(filled));
    if (outcome != BodyOutcome::kRead) co_return outcome;
    filled += size;
  }
  co_return BodyOutcome::kRead;
}

asio::awaitable<BodyOutcome> BodyReader::read_chunked(std::string& body, std::size_t bytes_max) {
  ChunkedDecoder decoder;
  while (true) {
    if (!co_await has_room(body.size() + kSocketReadBytes, std::string::npos))
      co_return BodyOutcome::kNoMemory;
    std::string_view in(static_cast<const char*>(buffer_.data().data()), buffer_.size());
    const std::size_t before = in.size();
    const ChunkedDecoder::State state = decoder.feed(in, body, bytes_max + 1 - body.size());
    buffer_.consume(before - in.size());
    if (body.size() > bytes_max) co_return BodyOutcome::kTooLarge;
    if (state == ChunkedDecoder::State::kDone) co_return BodyOutcome::kRead;
    if (state == ChunkedDecoder::State::kBad) co_return BodyOutcome::kBad;
    if (buffer_.size() > 0) continue;
    const auto [outcome, size] =
        co_await wire_.read_some(buffer_.prepare(kSocketReadBytes), deadline(body.size()));
    if (outcome != BodyOutcome::kRead) co_return outcome;
    buffer_.commit(size);
  }
}

BodyReader::Time BodyReader::deadline(std::size_t received_bytes) const {
  return started_ + options_.body_grace +
         std::chrono::seconds(received_bytes / kBodyBytesPerSecond);
}

ApiError body_error(BodyOutcome outcome, std::size_t bytes_max, const Route& route) {
  if (outcome == BodyOutcome::kTooLarge) return too_large(bytes_max, route.body_setting);
  if (outcome == BodyOutcome::kNoMemory)
    return {.status = 429,
            .code = "BACKPRESSURE",
            .message = "too many request bodies are being processed"};
  // Shippers drop what gets a 408.
  if (outcome == BodyOutcome::kTimeout)
    return {.status = route.refusal != nullptr ? 503 : 408,
            .code = "BAD_REQUEST",
            .message = "the body arrived too slowly"};
  return {.status = 400, .code = "BAD_REQUEST", .message = "bad chunked framing"};
}

std::optional<ApiError> unpack_for(const Route& route, Request& request, BodyMemory& memory) {
  if (route.needs == auth::Permission::kIngest || route.body_bytes_max == 0) return std::nullopt;
  if (!route.body_setting.empty()) return std::nullopt;
  return unpack_body(request, route.body_bytes_max,
                     [&](std::size_t bytes) { return memory.grow(request.body_bytes + bytes, 0); });
}

}  // namespace lynxdb::server
