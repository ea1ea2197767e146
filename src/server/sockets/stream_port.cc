#include "server/sockets/stream_port.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <system_error>
#include <utility>

namespace lynxdb::server::sockets {
namespace {

constexpr std::size_t kReadBytes = 64U << 10U;
// More than the system holds for a connection, and an end though its sender goes on.
constexpr std::size_t kReadsAtClose = 512;
// After so long, what a sender wrote before it learnt of the stop has arrived.
constexpr std::chrono::milliseconds kStopSilence{500};

}  // namespace

StreamPort::StreamPort(PortOptions options, ingest::Ingester& ingester, StreamOptions stream)
    : Port(std::move(options), Transport::kTcp, ingester),
      stream_(std::move(stream)),
      buffer_(kReadBytes) {}

void StreamPort::set_tls(std::shared_ptr<SSL_CTX> tls) {
  loop().post([this, tls = std::move(tls)] { stream_.tls = tls; });
}

void StreamPort::open(std::vector<std::unique_ptr<Socket>> sockets) {
  listeners_ = std::move(sockets);
  listen();
}

void StreamPort::listen() {
  for (const auto& listener : listeners_) {
    listener->when_readable([this, &ready = *listener] {
      if (accept_waiting(ready)) return listen();
      loop().after(std::chrono::milliseconds(50), [this] { listen(); });
    });
  }
}

// False when the system is out of descriptors or memory.
bool StreamPort::accept_waiting(Socket& listener) {
  for (int i = 0; i < SOMAXCONN; ++i) {
    sockaddr_storage address{};
    socklen_t size = sizeof address;
    const int descriptor = ::accept4(listener.descriptor(), reinterpret_cast<sockaddr*>(&address),
                                     &size, SOCK_NONBLOCK | SOCK_CLOEXEC);
    if (descriptor >= 0) {
      serve(descriptor, peer_of(address));
    } else if (errno == EAGAIN) {
      break;
    } else if (errno != ECONNABORTED && errno != EINTR) {
      report().warn(PortReport::Topic::kSender,
                    {ErrorCode::kIo, "cannot accept: " + std::generic_category().message(errno)});
      return false;
    }
  }
  return true;
}

void StreamPort::serve(int descriptor, const Peer& peer) {
  const bool has_room = served_.size() < stream_.connections_max;
  if (!has_room && stream_.limit != nullptr) stream_.limit->note_reached();
  if (!has_room)
    report().refuse_sender({peer.text}, shippers::Cause::kOverloaded,
                           {ErrorCode::kOverloaded, "too many senders are connected",
                            stream_.limit == nullptr ? "" : stream_.limit->advice()});
  if (!has_room || !admits(peer)) {
    ::close(descriptor);
    return;
  }
  const Id id = next_id_++;
  served_[id].connection = std::make_unique<Connection>(
      loop(), descriptor, stream_.tls.get(),
      Link{.queue = queue(), .peer = peer.text, .wake = [this, id] { wake(id); }},
      stream_.make_session);
  report().counters().connections = served_.size();
  wake(id);
}

void StreamPort::wake(Id id) {
  const auto found = served_.find(id);
  if (found != served_.end() && !std::exchange(found->second.is_woken, true))
    loop().post([this, id] { pump(id); });
}

void StreamPort::pump(Id id) {
  const auto found = served_.find(id);
  if (found == served_.end()) return;
  Served& served = found->second;
  served.is_woken = false;
  const Connection::Next next = served.connection->pump(buffer_);
  if (next == Connection::Next::kEnd) return remove(id);
  if (next == Connection::Next::kTurn) wake(id);
  if (next == Connection::Next::kRoom && !std::exchange(served.is_paused, true))
    paused_.push_back(id);
  weigh(served);
}

// May remove any connection.
void StreamPort::weigh(Served& served) {
  held_bytes_ -= served.held_bytes;
  served.held_bytes = served.connection->session().held_bytes();
  held_bytes_ += served.held_bytes;
  while (held_bytes_ > stream_.held_bytes_max) {
    const auto largest = std::ranges::max_element(
        served_, {}, [](const auto& one) { return one.second.held_bytes; });
    report().refuse_sender(largest->second.connection->sender(), shippers::Cause::kOverloaded,
                           {ErrorCode::kOverloaded, "unfinished messages use too much memory"});
    remove(largest->first);
  }
}

void StreamPort::resume() {
  for (std::size_t left = paused_.size(); left > 0 && !queue().is_full(); --left) {
    const Id id = paused_.front();
    paused_.pop_front();
    const auto found = served_.find(id);
    if (found == served_.end()) continue;
    found->second.is_paused = false;
    pump(id);
  }
}

void StreamPort::remove(Id id) {
  const auto node = served_.extract(id);
  Connection& connection = *node.mapped().connection;
  if (const auto& fault = connection.fault())
    report().refuse_sender(connection.sender(), connection.fault_cause(), *fault);
  connection.end();
  held_bytes_ -= node.mapped().held_bytes;
  report().counters().connections = served_.size();
}

std::chrono::nanoseconds StreamPort::patience(const Connection& connection) const {
  if (listeners_.empty()) return kStopSilence;
  if (connection.is_shaking_hands()) return stream_.handshake_timeout;
  const bool is_crowded = 10 * served_.size() >= 9 * stream_.connections_max;
  return is_crowded ? stream_.crowded_idle_timeout : stream_.idle_timeout;
}

void StreamPort::tick(Instant now) {
  std::erase_if(paused_, [this](Id id) { return !served_.contains(id); });
  for (auto next = served_.begin(); next != served_.end();) {
    const auto& [id, served] = *next++;
    served.connection->session().tick(now);
    // One that is woken has not been silent: this thread was kept from it.
    if (!served.is_woken && served.connection->silence(now) > patience(*served.connection))
      remove(id);
  }
}

// The senders that wait to be accepted have written already.
void StreamPort::wind_down() {
  for (const auto& listener : listeners_) accept_waiting(*listener);
  listeners_.clear();
  for (const auto& [id, served] : served_) served.connection->wind_down();
}

void StreamPort::close() {
  while (!served_.empty()) {
    const auto& [id, served] = *served_.begin();
    for (std::size_t i = 0; i < kReadsAtClose; ++i)
      if (served.connection->pump(buffer_) != Connection::Next::kTurn) break;
    remove(id);
  }
}

}  // namespace lynxdb::server::sockets
