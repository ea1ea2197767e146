#include "server/http/connection.h"

#include <openssl/ssl.h>
#include <poll.h>

#include <boost/asio/awaitable.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/ssl/context.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/core/tcp_stream.hpp>
#include <boost/beast/http/read.hpp>

#include <list>

#include "server/http/body_reader.h"
#include "server/http/body_stream.h"
#include "server/http/client_address.h"
#include "server/http/compression.h"
#include "server/http/errors.h"
#include "server/http/request_framing.h"
#include "server/http/response_head.h"
#include "server/http/upload_pump.h"
#include "server/http/websocket.h"
#include "server/http/websocket_messages.h"

namespace lynxdb::server {
namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;
namespace http = boost::beast::http;
using asio::ip::tcp;
using boost::system::error_code;
using namespace std::chrono_literals;
using SteadyTime = std::chrono::steady_clock::time_point;

// How soon a client's leaving is seen while its answer is made.
constexpr auto kWatchInterval = 20ms;
constexpr auto kAskAgainTime = 500ms;
constexpr std::size_t kFirstReadBytes = 4U << 10U;  // What an idle connection costs.
constexpr std::size_t kIgnoredBodyBytesMax = 64U << 10U;
constexpr std::size_t kWriteBytes = 256U << 10U;
// A refused body is read for a while, so that its sender gets to see the answer.
constexpr auto kLingerTime = 2s;
constexpr std::size_t kLingerBytesMax = 64U << 20U;

// A request's way back to its connection's thread. Members are destroyed in reverse order: the
// timer must go before its context.
struct Waker {
  struct Signal {
    explicit Signal(asio::io_context& context) : timer(context) {}
    asio::steady_timer timer;
    bool woken = false;
  };

  std::shared_ptr<asio::io_context> context;
  std::shared_ptr<Signal> signal;

  void operator()() const {
    asio::post(*context, [signal = signal] {
      signal->woken = true;
      signal->timer.cancel();
    });
  }
};

asio::ssl::context adopted(const std::shared_ptr<SSL_CTX>& context) {
  ::SSL_CTX_up_ref(context.get());
  return asio::ssl::context(context.get());
}

using Plain = beast::tcp_stream;
using Tls = asio::ssl::stream<beast::tcp_stream>;

beast::tcp_stream& transport(Plain& stream) { return stream; }
beast::tcp_stream& transport(Tls& stream) { return stream.next_layer(); }

// One client, request after request. Belongs to its thread.
template <typename Stream>
class Connection final : public ConnectionBase,
                         private BodyWire,
                         private UploadWire,
                         private WebSocketWire,
                         public std::enable_shared_from_this<Connection<Stream>> {
 public:
  Connection(ConnectionContext& server, IoThread& thread, Stream stream, std::string client)
      : server_(server),
        thread_(thread),
        stream_(std::move(stream)),
        client_(std::move(client)),
        buffer_(server.options.header_bytes_max + kSocketReadBytes),
        patience_(*thread.context),
        signal_(std::make_shared<Waker::Signal>(*thread.context)) {
    thread_.connections.insert(this);
    set_idle(true);
    number_ = ++counters().connections_total;
  }
  ~Connection() override {
    set_idle(false);
    thread_.connections.erase(this);
    --counters().connections_active;
  }
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  void close() override {
    set_idle(false);
    closing_ = true;
    // What is answered is cancelled first; the socket goes with the connection.
    if (!waiting_) transport(stream_).close();
    signal_->timer.cancel();
  }

  asio::awaitable<void> run() {
    const auto self = this->shared_from_this();
    if (!co_await handshake()) co_return;
    while (!closing_ && co_await serve_one()) {
    }
    co_await shut_down();
  }

 private:
  HttpCounters& counters() { return server_.front.counters(); }
  // A connection is idle until it has sent the headers of a request. Allocates nothing.
  void set_idle(bool is_idle) {
    if (is_idle == busy_entry_.empty()) return;
    if (is_idle) {
      thread_.idle.splice(thread_.idle.end(), busy_entry_);
    } else {
      busy_entry_.splice(busy_entry_.end(), thread_.idle, entry_);
    }
  }
  void expire_after(std::chrono::nanoseconds time) { transport(stream_).expires_after(time); }
  // What is read until stop_waiting() ends after `time`, with the stream open for an answer that
  // says so; a time limit of the stream itself would close it.
  void be_patient(std::chrono::nanoseconds time) {
    expire_after(time + kLingerTime);
    ran_out_ = false;
    patience_.expires_after(time);
    patience_.async_wait(
        [self = this->shared_from_this(), turn = ++patience_turn_](error_code error) {
          if (error || turn != self->patience_turn_) return;
          self->ran_out_ = true;
          transport(self->stream_).cancel();
        });
  }
  void stop_waiting() {
    ++patience_turn_;
    patience_.cancel();
  }
  static auto into(error_code& error) { return asio::redirect_error(asio::use_awaitable, error); }

  asio::awaitable<bool> handshake() {
    if constexpr (std::is_same_v<Stream, Tls>) {
      expire_after(server_.options.read_header_timeout);
      error_code error;
      co_await stream_.async_handshake(asio::ssl::stream_base::server, into(error));
      if (error.category() == asio::error::get_ssl_category())
        server_.front.track_refusal(
            client_, {.code = "TLS_FAILED", .message = "TLS handshake failed: " + error.message()});
      co_return !error;
    }
    co_return true;
  }

  asio::awaitable<void> shut_down() {
    error_code error;
    if (closing_) co_return;
    if constexpr (std::is_same_v<Stream, Tls>) {
      expire_after(1s);
      co_await stream_.async_shutdown(into(error));
    } else {
      transport(stream_).socket().shutdown(tcp::socket::shutdown_both, error);
    }
  }

  // False: the connection is done.
  asio::awaitable<bool> serve_one() {
    set_idle(true);
    if (!co_await wait_for_request() || closing_) co_return false;
    HeadParser parser;
    parser.header_limit(static_cast<std::uint32_t>(server_.options.header_bytes_max));
    parser.body_limit(boost::none);
    be_patient(server_.options.read_header_timeout);
    error_code error;
    co_await http::async_read_header(stream_, buffer_, parser, into(error));
    stop_waiting();
    set_idle(false);
    if (error) co_return co_await answer_broken_head(error);
    if (closing_) co_return false;

    ++counters().requests_total;
    ++server_.answering;
    const Counted done{server_.answering};
    Request request;
    keep_alive_ = parser.keep_alive();
    http_1_0_ = parser.get().version() == 10;
    request.method = method_named(parser.get().method_string());
    request.method_text = parser.get().method_string();
    for (const auto& field : parser.get()) request.headers.add(field.name_string(), field.value());
    request.peer = client_;
    request.connection = number_;
    request.client = client_address(client_, request.headers, server_.options.trusted_proxies);
    Framing framing;
    std::optional<Response> refusal =
        check_framing(parser, request, server_.options.header_bytes_max, framing);
    if (!refusal)
      if (const Result<> target = set_target(parser.get().target(), request); !target.has_value())
        refusal = bad_request(400, target.error().message);
    if (refusal) {
      ++counters().requests_bad;
      if (refusal->error != nullptr) server_.front.track_refusal(request, *refusal->error);
      co_return co_await refuse(request, std::move(*refusal), true);
    }
    const std::string path = request.path;
    Front::Plan plan = server_.front.plan(request);
    if (plan.may_wait) plan = co_await await_route(request, path, std::move(plan));
    if (plan.hangs_up) co_return false;
    if (plan.answer)
      co_return co_await refuse(request, std::move(*plan.answer), framing.has_body());
    if (plan.route->upload && !is_packed(request.headers.get("Content-Encoding")))
      co_return co_await serve_upload(request, framing, *plan.route);
    BodyMemory memory(server_.bodies);
    if (framing.has_body()) {
      const std::size_t taken_max =
          plan.route->body_bytes_max > 0 ? plan.route->body_bytes_max : kIgnoredBodyBytesMax;
      const std::size_t read_max = std::max(taken_max, plan.route->refused_body_bytes_max);
      BodyReader reader(server_.options, *thread_.context, *this, buffer_, memory);
      const BodyOutcome outcome = co_await reader.read(request, framing, read_max);
      if (outcome == BodyOutcome::kLost) co_return false;
      const bool may_send_again =
          outcome == BodyOutcome::kNoMemory || outcome == BodyOutcome::kTimeout;
      if (may_send_again && plan.route->hangs_up) {
        Response unsent = error_response(body_error(outcome, taken_max, *plan.route));
        server_.front.finish(request, unsent);  // Records the reason.
        co_return false;
      }
      if (outcome != BodyOutcome::kRead) {
        const ApiError why = body_error(outcome, taken_max, *plan.route);
        co_return co_await refuse(request, refusal_response(plan.route->refusal, request, why),
                                  true);
      }
      request.too_large = request.body_bytes > taken_max;
      const std::optional<ApiError> why = unpack_for(*plan.route, request, memory);
      if (why)
        co_return co_await refuse(request, refusal_response(plan.route->refusal, request, *why),
                                  false);
    }
    co_return co_await answer(std::move(request), std::move(memory), *plan.route);
  }

  // Asks again while the answer is "not yet". `path`: as it was sent.
  asio::awaitable<Front::Plan> await_route(Request& request, const std::string& path,
                                           Front::Plan plan) {
    const SteadyTime end = std::chrono::steady_clock::now() + server_.options.upload_hold;
    while (plan.may_wait && std::chrono::steady_clock::now() < end) {
      if (!co_await pause(kAskAgainTime) || client_left()) co_return Front::Plan{.hangs_up = true};
      request.path = path;
      plan = server_.front.plan(request);
    }
    co_return plan;
  }

  // Between requests a connection holds as little as possible.
  asio::awaitable<bool> wait_for_request() {
    if (buffer_.size() > 0) co_return true;
    buffer_.clear();
    buffer_.shrink_to_fit();
    expire_after(first_ ? server_.options.read_header_timeout : server_.options.idle_timeout);
    first_ = false;
    error_code error;
    const std::size_t size =
        co_await stream_.async_read_some(buffer_.prepare(kFirstReadBytes), into(error));
    if (error) co_return false;
    buffer_.commit(size);
    counters().bytes_received += size;
    co_return true;
  }

  asio::awaitable<bool> answer_broken_head(error_code error) {
    if (closing_) co_return false;
    const bool is_http_error =
        error.category() == http::make_error_code(http::error::bad_method).category();
    if (!ran_out_ && (!is_http_error || error == http::error::end_of_stream))
      co_return false;  // The client left, or the transport failed.
    ++counters().requests_bad;
    if (!ran_out_)
      server_.front.track_refusal(
          client_, {.message = "invalid HTTP request: " + error.message(),
                    .suggestion = "check the shipper's port, protocol and TLS setting"});
    const Request nothing;
    co_return co_await refuse(
        nothing,
        ran_out_ ? bad_request(408, "the request headers arrived too slowly") : header_error(error),
        true);
  }

  // --- Bodies

  asio::awaitable<bool> ask_for_body(const Request& request) override {
    constexpr std::string_view kContinue = "HTTP/1.1 100 Continue\r\n\r\n";
    if (!request.headers.find("Expect") || buffer_.size() > 0 || http_1_0_) co_return true;
    co_return co_await write({asio::buffer(kContinue), {}});
  }

  asio::awaitable<std::pair<BodyOutcome, std::size_t>> read_some(asio::mutable_buffer room,
                                                                 SteadyTime deadline) override {
    const auto left = deadline - std::chrono::steady_clock::now();
    if (left <= 0ns) co_return std::pair(BodyOutcome::kTimeout, std::size_t{0});
    be_patient(std::min<std::chrono::nanoseconds>(left, server_.options.idle_timeout));
    error_code error;
    const std::size_t size = co_await stream_.async_read_some(room, into(error));
    stop_waiting();
    counters().bytes_received += size;
    if (error && ran_out_ && !closing_) co_return std::pair(BodyOutcome::kTimeout, std::size_t{0});
    if (error) co_return std::pair(BodyOutcome::kLost, std::size_t{0});
    co_return std::pair(BodyOutcome::kRead, size);
  }

  bool is_closing() const override { return closing_; }

  // --- Uploads

  asio::awaitable<bool> serve_upload(const Request& request, const Framing& framing,
                                     const Route& route) {
    if (framing.has_body() && !co_await ask_for_body(request)) co_return false;
    const std::shared_ptr<Upload> upload = route.upload(request);
    UploadPump pump(server_, *this, framing, *upload);
    std::optional<Upload::Step> end = co_await pump.run();
    if (!end) co_return false;
    if (end->next == Upload::Step::Next::kRefusal)
      end->answer = refusal_response(route.refusal, request, end->refusal);
    co_return co_await refuse(request, std::move(end->answer), !pump.is_read());
  }

  std::string_view received() const override {
    return {static_cast<const char*>(buffer_.data().data()), buffer_.size()};
  }
  void consume(std::size_t bytes) override { buffer_.consume(bytes); }
  std::function<void()> waker() override { return Waker{thread_.context, signal_}; }

  asio::awaitable<bool> receive(std::chrono::nanoseconds patience) override {
    be_patient(patience);
    expire_after(server_.options.idle_timeout);  // A thread that is late must not end the upload.
    error_code error;
    const std::size_t size =
        co_await stream_.async_read_some(buffer_.prepare(kSocketReadBytes), into(error));
    stop_waiting();
    buffer_.commit(size);
    counters().bytes_received += size;
    co_return !closing_ && (!error || (ran_out_ && error == asio::error::operation_aborted));
  }

  // --- WebSocket

  asio::awaitable<bool> serve_websocket(const Response& response, Exchange& exchange) {
    transport(stream_).expires_never();
    asio::steady_timer ended(*thread_.context, SteadyTime::max());
    bool is_clean = false;
    const auto on_end = [&](bool was_clean) {
      is_clean = was_clean;
      ended.cancel();
    };
    start_websocket({*thread_.context, *this, exchange.request(), response,
                     server_.options.idle_timeout, on_end});
    error_code error;
    co_await ended.async_wait(into(error));
    exchange.cancel();
    if (!is_clean && !closing_) co_await linger();
    co_return false;
  }

  void read_frames(asio::mutable_buffer room, Done done) override {
    if (buffer_.size() == 0) return stream_.async_read_some(room, std::move(done));
    const std::size_t size = asio::buffer_copy(room, buffer_.data());
    buffer_.consume(size);
    asio::post(*thread_.context, [size, done = std::move(done)] { done({}, size); });
  }

  void write_frames(std::array<asio::const_buffer, 2> bytes, Done done) override {
    stream_.async_write_some(
        bytes, Done([this, done = std::move(done)](error_code error, std::size_t size) {
          counters().bytes_sent += size;
          done(error, size);
        }));
  }

  void cut() override { close(); }

  // --- Answers

  // An answer without a handler. With a body unread, the connection ends.
  asio::awaitable<bool> refuse(const Request& request, Response response, bool has_body) {
    if (has_body) response.close = true;
    server_.front.finish(request, response);
    const bool goes_on =
        co_await send(request.method == Method::kHead, std::move(response), nullptr);
    if (has_body && !closing_) co_await linger();
    co_return goes_on && !has_body;
  }

  // Reads and drops what the client sends on.
  asio::awaitable<void> linger() {
    error_code error;
    transport(stream_).socket().shutdown(tcp::socket::shutdown_send, error);
    const SteadyTime end = std::chrono::steady_clock::now() + kLingerTime;
    buffer_.clear();
    std::string waste(kSocketReadBytes, '\0');
    std::size_t dropped = 0;
    while (!error && dropped < kLingerBytesMax) {
      const auto left = end - std::chrono::steady_clock::now();
      if (left <= 0ns) break;
      expire_after(left);
      dropped += co_await transport(stream_).async_read_some(asio::buffer(waste), into(error));
    }
    transport(stream_).close();
    closing_ = true;
  }

  asio::awaitable<bool> answer(Request request, BodyMemory memory, const Route& route) {
    Front& front = server_.front;
    auto exchange = std::make_shared<Exchange>(
        std::move(request), std::move(memory),
        [&front](const Request& of, Response& response) { front.finish(of, response); });
    const bool watched = route.cancellable;
    route.handler(exchange);
    // Mostly the answer is there: then nobody needs to be woken.
    std::optional<Response> response = exchange->take_response();
    if (!response) {
      signal_->woken = false;
      exchange->set_wake(Waker{thread_.context, signal_});
      response = exchange->take_response();
    }
    while (!response) {
      // Until somebody wakes the connection, or it is time to look after the client.
      co_await pause(watched ? std::chrono::nanoseconds(kWatchInterval) : 1h);
      if (closing_ || (watched && client_left())) {
        exchange->cancel();
        co_return false;
      }
      response = exchange->take_response();
    }
    const bool is_head = exchange->request().method == Method::kHead;
    // A client that has its answer may send its next body: the memory of this one is free by then.
    if (response->stream == nullptr) exchange.reset();
    co_return co_await send(is_head, std::move(*response), std::move(exchange));
  }

  asio::awaitable<bool> pause(std::chrono::nanoseconds time) override {
    transport(stream_).expires_never();
    if (std::exchange(signal_->woken, false) || closing_) co_return !closing_;
    signal_->timer.expires_after(time);
    error_code error;
    waiting_ = true;
    co_await signal_->timer.async_wait(into(error));
    waiting_ = false;
    signal_->woken = false;
    co_return !closing_;
  }

  bool client_left() override {
    pollfd watched{transport(stream_).socket().native_handle(), POLLRDHUP, 0};
    return ::poll(&watched, 1, 0) > 0 &&
           (watched.revents & (POLLRDHUP | POLLHUP | POLLERR | POLLNVAL)) != 0;
  }

  // True when the connection goes on. Streams stop their exchange when the client leaves.
  asio::awaitable<bool> send(bool is_head, Response response, ExchangePtr exchange) {
    const int status_class = std::clamp(response.status / 100, 0, 5);
    ++counters().responses_by_class[status_class];
    if (response.status == kSwitchingProtocols)
      co_return co_await serve_websocket(response, *exchange);
    const bool goes_on = keep_alive_ && !response.close && !server_.front.shutting_down() &&
                         !(response.stream != nullptr && http_1_0_);
    const std::string head = head_of(response, http_1_0_, goes_on);
    if (response.stream == nullptr) {
      const bool has_body = !is_head && response.status != 204;
      const bool sent = co_await write(
          {asio::buffer(head), has_body ? asio::buffer(response.body) : asio::const_buffer()});
      co_return sent&& goes_on;
    }
    bool sent = co_await write({asio::buffer(head), {}});
    if (sent && !is_head) sent = co_await send_stream(*response.stream, watch_interval(response));
    response.stream->close();
    if (!sent && exchange != nullptr) exchange->cancel();
    co_return sent&& goes_on;
  }

  // A stream of events mostly waits, and its client's leaving frees little.
  static std::chrono::nanoseconds watch_interval(const Response& response) {
    return std::string_view(response.content_type).starts_with("text/event-stream")
               ? 250ms
               : kWatchInterval;
  }

  asio::awaitable<bool> send_stream(BodyStream& stream, std::chrono::nanoseconds watch_interval) {
    signal_->woken = false;
    stream.set_wake(Waker{thread_.context, signal_});
    std::string piece;
    while (!closing_) {
      switch (stream.take(piece)) {
        case BodyStream::State::kData:
          if (!co_await write_piece(piece)) co_return false;
          break;
        case BodyStream::State::kWaiting:
          co_await pause(watch_interval);
          if (client_left()) co_return false;
          break;
        case BodyStream::State::kFinished:
          if (http_1_0_) co_return true;
          co_return co_await write({asio::buffer(std::string_view("0\r\n\r\n")), {}});
        case BodyStream::State::kAborted:
          transport(stream_).close();
          closing_ = true;
          co_return false;
      }
    }
    co_return false;
  }

  asio::awaitable<bool> write_piece(const std::string& piece) {
    if (http_1_0_) co_return co_await write({asio::buffer(piece), {}});
    char size[32];
    const int digits = std::snprintf(size, sizeof size, "%zx\r\n", piece.size());
    if (!co_await write(
            {asio::buffer(size, static_cast<std::size_t>(digits)), asio::buffer(piece)}))
      co_return false;
    co_return co_await write({asio::buffer(std::string_view("\r\n")), {}});
  }

  // In pieces, so that the time limit is on progress and not on the whole.
  asio::awaitable<bool> write(std::array<asio::const_buffer, 2> buffers) {
    while (buffers[0].size() + buffers[1].size() > 0) {
      const std::size_t first = std::min(buffers[0].size(), kWriteBytes);
      const std::size_t second =
          first == buffers[0].size() ? std::min(buffers[1].size(), kWriteBytes - first) : 0;
      const std::array<asio::const_buffer, 2> piece = {asio::buffer(buffers[0], first),
                                                       asio::buffer(buffers[1], second)};
      expire_after(server_.options.idle_timeout);
      error_code error;
      const std::size_t sent = co_await asio::async_write(stream_, piece, into(error));
      counters().bytes_sent += sent;
      if (error) co_return false;
      buffers[0] += first;
      buffers[1] += second;
    }
    co_return true;
  }

  ConnectionContext& server_;
  IoThread& thread_;
  Stream stream_;
  const std::string client_;
  std::uint64_t number_ = 0;
  beast::flat_buffer buffer_;
  asio::steady_timer patience_;
  std::uint64_t patience_turn_ = 0;
  bool ran_out_ = false;  // It did, in the last read.
  std::shared_ptr<Waker::Signal> signal_;
  std::list<ConnectionBase*> busy_entry_{this};  // Holds entry_ while it is not in thread_.idle.
  const std::list<ConnectionBase*>::iterator entry_ = busy_entry_.begin();
  bool first_ = true;
  bool keep_alive_ = false;
  bool http_1_0_ = false;
  bool closing_ = false;
  bool waiting_ = false;  // For an answer, or more of one.
};

template <typename Stream>
void spawn(ConnectionContext& server, IoThread& thread, Stream stream, std::string client) {
  const auto connection =
      std::make_shared<Connection<Stream>>(server, thread, std::move(stream), std::move(client));
  asio::co_spawn(*thread.context, connection->run(), asio::detached);
}

}  // namespace

bool close_idle_connection(IoThread& thread) {
  if (thread.idle.empty()) return false;
  thread.idle.front()->close();
  return true;
}

void serve_connection(ConnectionContext& context, IoThread& thread, tcp::socket socket,
                      const std::shared_ptr<SSL_CTX>& tls) {
  error_code error;
  const tcp::endpoint peer = socket.remote_endpoint(error);
  (void)socket.set_option(tcp::no_delay(true), error);
  const std::string client = peer.address().to_string();
  if (tls != nullptr) {
    asio::ssl::context secure = adopted(tls);
    spawn(context, thread, Tls(beast::tcp_stream(std::move(socket)), secure), client);
  } else {
    spawn(context, thread, Plain(std::move(socket)), client);
  }
}

}  // namespace lynxdb::server
