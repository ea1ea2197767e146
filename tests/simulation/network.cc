#include "tests/simulation/network.h"

#include <google/protobuf/message_lite.h>

#include <algorithm>
#include <array>
#include <deque>
#include <optional>
#include <vector>

#include "platform/base/check.h"

namespace lynxdb::simulation {
namespace {

using cluster::PortHandler;
using cluster::PortState;
using cluster::RpcMessage;
using namespace std::chrono_literals;

// As the product sets up gRPC.
constexpr Time kKeepaliveTimeout = 4s;
constexpr Time kConnectTimeout = 2s;
constexpr Time kReconnectPause = 50ms;

constexpr std::size_t kSmallPacketBytes = 1400;

std::shared_ptr<RpcMessage> copy_of(const RpcMessage& message) {
  std::shared_ptr<RpcMessage> copy(message.New());
  LYNXDB_CHECK(copy->ParseFromString(message.SerializeAsString()));
  return copy;
}

// What has come back for one call.
struct Responses {
  std::deque<std::string> replies;
  std::optional<Error> end;
  bool is_cancelled = false;
};

}  // namespace

struct Switch::Connection {
  struct Packet {
    Time arrives_at;
    std::size_t size_bytes;
    std::function<void()> deliver;
  };

  std::string from;
  std::string to;
  Scheduler::Process& client;
  Scheduler::Process& server;
  Listener* listener;
  std::array<std::deque<Packet>, 2> packets{};  // By Loss.
  std::optional<Time> silent_since{};
  bool is_open = true;
};

class Switch::Listener final : public cluster::PortListener {
 public:
  Listener(Switch& network, std::string address, Scheduler::Process& its_process,
           PortHandler& its_handler)
      : process(its_process),
        handler(its_handler),
        network_(network),
        address_(std::move(address)) {
    network_.listeners_[address_] = this;
  }
  ~Listener() override {
    network_.listeners_.erase(address_);
    for (const ConnectionPtr& connection : network_.connections_)
      if (connection->listener == this) network_.close(*connection);
    while (running > 0) network_.scheduler_.wait_until(this, kNever);
  }
  int port() const override { return std::stoi(address_.substr(address_.rfind(':') + 1)); }

  Scheduler::Process& process;
  PortHandler& handler;
  int running = 0;

 private:
  Switch& network_;
  const std::string address_;
};

class Switch::Endpoint final : public cluster::Network {
 public:
  Endpoint(Switch& its_network, std::string its_machine, Scheduler::Process& its_process)
      : network(its_network), machine(std::move(its_machine)), process(its_process) {}

  std::unique_ptr<cluster::PeerCalls> open_calls(cluster::Traffic traffic,
                                                 cluster::ClusterTlsPtr tls) override;
  std::unique_ptr<cluster::PeerStream> open_stream(cluster::PeerStream::Options options) override;
  Result<std::unique_ptr<cluster::PortListener>> listen(
      const std::string& address, PortHandler& handler,
      const cluster::ClusterTlsPtr& /*tls*/) override {
    LYNXDB_CHECK(address == machine && !network.listeners_.contains(address));
    return std::unique_ptr<cluster::PortListener>(
        std::make_unique<Listener>(network, address, process, handler));
  }
  PortState probe(const std::string& address, std::chrono::milliseconds timeout) override {
    network.scheduler_.sleep(network.latency());
    const PortState state = network.port_state(machine, address);
    network.scheduler_.sleep(state == PortState::kUnknown ? Time(timeout) : network.latency());
    return state;
  }

  Switch& network;
  const std::string machine;
  Scheduler::Process& process;
};

class Switch::Calls final : public cluster::PeerCalls {
 public:
  using Handle = std::function<Result<>(PortHandler&, const PortHandler::Replies&)>;
  struct Call {
    std::string address;
    Time deadline;
    ConnectionPtr connection{};
    std::shared_ptr<Responses> responses = std::make_shared<Responses>();
  };

  explicit Calls(Endpoint& endpoint)
      : endpoint_(endpoint), network_(endpoint.network), scheduler_(network_.scheduler_) {}

  bool is_connected(const std::string& address, base::SteadyTime deadline) override {
    return await_connection(address,
                            std::min(scheduler_.true_time(deadline), scheduler_.time() + 200ms));
  }
  bool has_connection(const std::string& address) override {
    ConnectionPtr& connection = connections_[address];
    if (connection != nullptr && connection->is_open) return true;
    connection = network_.connect(endpoint_, address);
    return false;
  }

  Result<> call(const std::string& address, cluster::Method method, const RpcMessage& request,
                RpcMessage& reply, base::SteadyTime deadline) override {
    Call call{address, scheduler_.true_time(deadline)};
    const Time timeout = call.deadline - scheduler_.time();
    TRY(begin(call, request.ByteSizeLong(),
              [method, timeout, asked = copy_of(request), answer = copy_of(reply)](
                  PortHandler& handler, const PortHandler::Replies& replies) -> Result<> {
                TRY(handler.call(method, *asked, *answer, base::steady_now() + timeout));
                replies.write(*answer);
                return {};
              }));
    return read(call, reply);
  }

  std::unique_ptr<cluster::ReplyStream> run_share(const std::string& address,
                                                  const RpcMessage& request,
                                                  base::SteadyTime deadline) override;

  void stop() override {
    is_stopped_ = true;
    for (const auto& [address, connection] : connections_)
      if (connection != nullptr) network_.close(*connection);
  }

  Result<> begin(Call& call, std::size_t request_bytes, Handle handle) {
    const bool is_refused =
        network_.port_state(endpoint_.machine, call.address) == PortState::kRefused;
    const Time patience = is_refused ? network_.latency() : kConnectTimeout;
    if (!await_connection(call.address, std::min(call.deadline, scheduler_.time() + patience)))
      return failure(call, "failed to connect");
    call.connection = connections_[call.address];
    auto serve = [&network = network_, call, handle = std::move(handle)](PortHandler& handler) {
      const auto respond = [&](std::size_t size_bytes, std::function<void(Responses&)> change) {
        network.send(call.connection, Loss::kReplies, size_bytes,
                     [call, change = std::move(change)] {
                       change(*call.responses);
                       base::simulated_runtime->wake_all(call.connection.get());
                     });
      };
      const auto cancelled = [&] {
        return call.responses->is_cancelled || !call.connection->is_open;
      };
      const auto write = [&](const RpcMessage& reply) {
        respond(reply.ByteSizeLong(), [bytes = reply.SerializeAsString()](Responses& to) {
          to.replies.push_back(bytes);
        });
        return !cancelled();
      };
      const Result<> done = handle(handler, {.write = write, .cancelled = cancelled});
      respond(0,
              [why = done ? "stopped in the middle" : done.error().message, call](Responses& to) {
                to.end = Error{ErrorCode::kUnavailable, call.address + ": " + why};
              });
    };
    network_.send(call.connection, Loss::kRequests, request_bytes,
                  [&network = network_, connection = call.connection, serve = std::move(serve)] {
                    network.serve(connection, serve);
                  });
    return {};
  }

  Result<> read(const Call& call, RpcMessage& reply) {
    Responses& responses = *call.responses;
    while (responses.replies.empty()) {
      if (responses.end) return *responses.end;
      if (responses.is_cancelled || !call.connection->is_open || scheduler_.time() >= call.deadline)
        return failure(call, "the connection was closed");
      scheduler_.wait_until(call.connection.get(), call.deadline);
    }
    LYNXDB_CHECK(reply.ParseFromString(responses.replies.front()));
    responses.replies.pop_front();
    return {};
  }

 private:
  bool await_connection(const std::string& address, Time deadline) {
    while (!is_stopped_) {
      if (has_connection(address)) return true;
      const bool is_opening = connections_[address] != nullptr;
      if (!is_opening && scheduler_.time() >= deadline) break;
      scheduler_.sleep(is_opening ? network_.latency()
                                  : std::min(kReconnectPause, deadline - scheduler_.time()));
    }
    return false;
  }

  Error failure(const Call& call, const std::string& why) const {
    if (scheduler_.time() >= call.deadline)
      return Error{ErrorCode::kTimeout, call.address + ": did not answer in time"};
    return Error{ErrorCode::kUnavailable, call.address + ": " + why};
  }

  Endpoint& endpoint_;
  Switch& network_;
  Scheduler& scheduler_;
  std::map<std::string, ConnectionPtr> connections_;
  bool is_stopped_ = false;
};

class Switch::Replies final : public cluster::ReplyStream {
 public:
  Replies(Calls& calls, Calls::Call call, const RpcMessage& request)
      : calls_(calls), call_(std::move(call)), request_(request) {}
  ~Replies() override { Replies::cancel(); }

  Result<> read(RpcMessage& reply) override {
    if (call_.connection == nullptr)
      TRY(calls_.begin(
          call_, request_.ByteSizeLong(),
          [asked = copy_of(request_)](PortHandler& handler, const PortHandler::Replies& replies) {
            return handler.run_share(*asked, replies);
          }));
    return calls_.read(call_, reply);
  }
  void cancel() override {
    call_.responses->is_cancelled = true;
    base::simulated_runtime->wake_all(call_.connection.get());
  }

 private:
  Calls& calls_;
  Calls::Call call_;
  const RpcMessage& request_;
};

std::unique_ptr<cluster::ReplyStream> Switch::Calls::run_share(const std::string& address,
                                                               const RpcMessage& request,
                                                               base::SteadyTime deadline) {
  return std::make_unique<Replies>(*this, Call{address, scheduler_.true_time(deadline)}, request);
}

class Switch::Stream final : public cluster::PeerStream {
 public:
  Stream(Endpoint& endpoint, Options options)
      : endpoint_(endpoint), network_(endpoint.network), options_(std::move(options)) {}
  ~Stream() override {
    if (connection_ != nullptr) network_.close(*connection_);
  }

  bool enqueue(std::string message) override {
    if (queue_.size() + inbox_->unread >= options_.queue_messages_max) return false;
    queue_.push_back(std::move(message));
    return true;
  }

  void flush() override {
    Frame frame = std::exchange(queue_, {});
    if (frame.empty()) return;
    if (!reconnect()) {
      ++breaks_;
      return;
    }
    inbox_->unread += frame.size();
    std::size_t size_bytes = 0;
    for (const std::string& message : frame) size_bytes += message.size();
    network_.send(connection_, Loss::kRequests, size_bytes,
                  [inbox = inbox_, frame = std::move(frame)]() mutable {
                    inbox->frames.push_back(std::move(frame));
                    base::simulated_runtime->wake_all(inbox->connection);
                  });
  }

  std::uint64_t breaks() const override {
    return breaks_ + (connection_ != nullptr && !connection_->is_open ? 1 : 0);
  }
  void set_cluster_id(const std::string& cluster_id) override { options_.cluster_id = cluster_id; }

 private:
  using Frame = std::vector<std::string>;
  struct Inbox {
    Connection* connection = nullptr;
    std::deque<Frame> frames{};
    std::size_t unread = 0;  // Messages, including those on their way.
  };

  static Result<> read_frames(PortHandler& handler, const Options& options, Inbox& inbox) {
    TRY(handler.admit(options.cluster_id));
    // Frames that have arrived are handled even if the connection has broken since.
    while (inbox.connection->is_open || !inbox.frames.empty()) {
      if (inbox.frames.empty()) {
        base::simulated_runtime->wait(inbox.connection, base::SteadyTime::max());
        continue;
      }
      const Frame frame = std::move(inbox.frames.front());
      inbox.frames.pop_front();
      inbox.unread -= frame.size();
      TRY(handler.receive(options.traffic,
                          std::vector<std::string_view>(frame.begin(), frame.end())));
    }
    return {};
  }

  bool reconnect() {
    if (connection_ != nullptr && connection_->is_open) return true;
    breaks_ = breaks();
    connection_ = nullptr;
    inbox_ = std::make_shared<Inbox>();
    if (network_.scheduler_.time() < next_attempt_) return false;
    next_attempt_ = network_.scheduler_.time() + kReconnectPause;
    connection_ = network_.connect(endpoint_, options_.address);
    if (connection_ == nullptr) return false;
    inbox_->connection = connection_.get();
    network_.serve(connection_,
                   [&network = network_, options = options_, inbox = inbox_](PortHandler& handler) {
                     (void)read_frames(handler, options, *inbox);
                     network.close(*inbox->connection);
                   });
    return true;
  }

  Endpoint& endpoint_;
  Switch& network_;
  Options options_;
  Frame queue_;
  ConnectionPtr connection_;
  std::shared_ptr<Inbox> inbox_ = std::make_shared<Inbox>();
  std::uint64_t breaks_ = 0;
  Time next_attempt_{0};
};

std::unique_ptr<cluster::PeerCalls> Switch::Endpoint::open_calls(cluster::Traffic /*traffic*/,
                                                                 cluster::ClusterTlsPtr /*tls*/) {
  return std::make_unique<Calls>(*this);
}

std::unique_ptr<cluster::PeerStream> Switch::Endpoint::open_stream(
    cluster::PeerStream::Options options) {
  return std::make_unique<Stream>(*this, std::move(options));
}

cluster::Network& Switch::attach(const std::string& machine, Scheduler::Process& process) {
  return *endpoints_.emplace_back(std::make_shared<Endpoint>(*this, machine, process));
}

void Switch::detach(const Scheduler::Process& process) {
  std::erase_if(listeners_, [&](const auto& entry) { return &entry.second->process == &process; });
  review_connections();
}

void Switch::cut(const std::string& from, const std::string& to, Loss loss) {
  ++cuts_[{from, to, loss}];
  review_connections();
}

void Switch::mend(const std::string& from, const std::string& to, Loss loss) {
  if (--cuts_.at({from, to, loss}) == 0) cuts_.erase({from, to, loss});
  review_connections();
}

void Switch::set_drops_large_packets(const std::string& machine, bool drops) {
  if (drops)
    drops_large_packets_.insert(machine);
  else
    drops_large_packets_.extract(machine);
  review_connections();
}

void Switch::set_powered(const std::string& machine, bool has_power) {
  is_off_[machine] = !has_power;
  review_connections();
}

void Switch::reset_connections(const std::string& machine) {
  for (const ConnectionPtr& connection : connections_)
    if (connection->from == machine || connection->to == machine) close(*connection);
}

bool Switch::is_cut(const std::string& from, const std::string& to, Loss loss) const {
  const auto off = is_off_.find(loss == Loss::kRequests ? to : from);
  return (off != is_off_.end() && off->second) ||
         (!cuts_.empty() && cuts_.contains({from, to, loss}));
}

PortState Switch::port_state(const std::string& from, const std::string& to) const {
  if (is_cut(from, to, Loss::kRequests) || is_cut(from, to, Loss::kReplies))
    return PortState::kUnknown;
  return listeners_.contains(to) ? PortState::kListening : PortState::kRefused;
}

Time Switch::latency() { return random_time(random_, 50us, latency_max_); }

Switch::ConnectionPtr Switch::connect(const Endpoint& client, const std::string& address) {
  if (port_state(client.machine, address) != PortState::kListening) return nullptr;
  Listener* listener = listeners_.at(address);
  if (listener->process.is_paused) return nullptr;
  return connections_.emplace_back(std::make_shared<Connection>(
      client.machine, address, client.process, listener->process, listener));
}

void Switch::send(const ConnectionPtr& connection, Loss direction, std::size_t size_bytes,
                  std::function<void()> deliver) {
  if (!connection->is_open) return;
  const Time arrives_at = scheduler_.time() + latency();
  connection->packets[static_cast<std::size_t>(direction)].push_back(
      {arrives_at, size_bytes, std::move(deliver)});
  scheduler_.at(arrives_at, [this, connection, direction] {
    deliver_due(connection, direction);
    if (is_stalled(*connection, direction)) review(connection);
  });
}

bool Switch::is_stalled(const Connection& connection, Loss direction) const {
  const auto& packets = connection.packets[static_cast<std::size_t>(direction)];
  return !packets.empty() && packets.front().size_bytes > kSmallPacketBytes &&
         connection.from != connection.to &&
         (drops_large_packets_.contains(connection.from) ||
          drops_large_packets_.contains(connection.to));
}

void Switch::deliver_due(const ConnectionPtr& connection, Loss direction) {
  if (is_cut(connection->from, connection->to, direction)) return;
  auto& packets = connection->packets[static_cast<std::size_t>(direction)];
  while (!packets.empty() && packets.front().arrives_at <= scheduler_.time() &&
         !is_stalled(*connection, direction)) {
    const std::function<void()> deliver = std::move(packets.front().deliver);
    packets.pop_front();
    deliver();
  }
}

void Switch::review_connections() {
  std::erase_if(connections_, [](const ConnectionPtr& connection) { return !connection->is_open; });
  for (const ConnectionPtr& connection : connections_) review(connection);
}

void Switch::review(const ConnectionPtr& connection) {
  deliver_due(connection, Loss::kRequests);
  deliver_due(connection, Loss::kReplies);
  const bool has_route = port_state(connection->from, connection->to) != PortState::kUnknown &&
                         !is_stalled(*connection, Loss::kRequests) &&
                         !is_stalled(*connection, Loss::kReplies);
  if (has_route && (connection->client.is_dead || connection->server.is_dead)) {
    scheduler_.at(scheduler_.time() + latency(), [this, connection] { close(*connection); });
  } else if (has_route && !connection->client.is_paused && !connection->server.is_paused) {
    connection->silent_since.reset();
  } else if (!connection->silent_since) {
    const Time since = *(connection->silent_since = scheduler_.time());
    scheduler_.at(since + kKeepaliveTimeout, [this, connection, since] {
      if (connection->silent_since == since) close(*connection);
    });
  }
}

void Switch::close(Connection& connection) {
  connection.is_open = false;
  connection.packets = {};
  scheduler_.wake_all(&connection);
}

void Switch::serve(const ConnectionPtr& connection, std::function<void(PortHandler&)> handle) {
  if (!connection->is_open || connection->server.is_dead) return;
  Listener& listener = *connection->listener;
  ++listener.running;
  scheduler_.spawn_in(connection->server,
                      [this, &listener, connection, handle = std::move(handle)] {
                        handle(listener.handler);
                        if (--listener.running == 0) scheduler_.wake_all(&listener);
                      });
}

}  // namespace lynxdb::simulation
