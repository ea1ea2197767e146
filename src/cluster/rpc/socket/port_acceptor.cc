#include "cluster/rpc/socket/port_acceptor.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <cstdint>
#include <cstring>
#include <system_error>
#include <utility>

#include "cluster/resolve.h"
#include "cluster/rpc/socket/socket_setup.h"

namespace lynxdb::cluster {
namespace {

constexpr std::size_t kArrivalsMax = 256;
constexpr std::chrono::seconds kFirstByteTimeout{10};
constexpr int kAcceptsPerTurn = 64;
// What gRPC's own listener derives from the keepalive timeout.
constexpr int kUnacknowledgedMsMax = 2000;

// Binds `port`, and sets it if it was 0. Returns the socket, or -1 with errno set.
int listen_at(const addrinfo& at, std::uint16_t& port) {
  sockaddr_storage address{};
  std::memcpy(&address, at.ai_addr, at.ai_addrlen);
  in_port_t& field = at.ai_family == AF_INET ? reinterpret_cast<sockaddr_in&>(address).sin_port
                                             : reinterpret_cast<sockaddr_in6&>(address).sin6_port;
  if (port != 0) field = htons(port);
  const int socket = ::socket(at.ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (socket < 0) return -1;
  set_socket_option(socket, SOL_SOCKET, SO_REUSEADDR, 1);
  if (at.ai_family == AF_INET6) set_socket_option(socket, IPPROTO_IPV6, IPV6_V6ONLY, 0);
  auto* const any = reinterpret_cast<sockaddr*>(&address);
  socklen_t size = at.ai_addrlen;
  if (::bind(socket, any, size) != 0 || ::listen(socket, SOMAXCONN) != 0 ||
      ::getsockname(socket, any, &size) != 0) {
    const int error = errno;
    ::close(socket);
    errno = error;
    return -1;
  }
  port = ntohs(field);
  return socket;
}

}  // namespace

Result<int> PortAcceptor::bind(const std::string& address) {
  // Either wildcard means both families where the machine has them.
  std::vector<std::string> choices{address};
  if (address.starts_with("0.0.0.0:") || address.starts_with("[::]:")) {
    const std::string suffix = address.substr(address.rfind(':'));
    choices = {"[::]" + suffix, "0.0.0.0" + suffix};
  }
  std::uint16_t port = 0;
  int cause = 0;
  for (const std::string& choice : choices) {
    const Resolved resolved = resolve(choice);
    for (const addrinfo* at = resolved.first.get(); at != nullptr; at = at->ai_next) {
      const int socket = listen_at(*at, port);
      if (socket >= 0) listeners_.push_back(socket);
      if (socket < 0 && cause != EADDRINUSE) cause = errno;
    }
    if (cause == EADDRINUSE || !listeners_.empty()) break;
  }
  if (port != 0) return int{port};
  return Error{ErrorCode::kIo, cause == 0 ? "the host name cannot be resolved"
                                          : std::generic_category().message(cause)};
}

void PortAcceptor::start(Serve serve) {
  thread_ = base::Thread([this, serve = std::move(serve)] { run(serve); });
}

PortAcceptor::~PortAcceptor() {
  stopping_ = true;
  for (const int listener : listeners_) ::shutdown(listener, SHUT_RDWR);  // Wakes poll().
  thread_.join();
  for (const int listener : listeners_) ::close(listener);
  for (const Arrival& arrival : arrivals_) ::close(arrival.connection);
}

void PortAcceptor::run(const Serve& serve) {
  std::vector<pollfd> watched;
  while (!stopping_) {
    watched.clear();
    for (const Arrival& arrival : arrivals_) watched.push_back({arrival.connection, POLLIN, 0});
    for (const int listener : listeners_) watched.push_back({listener, POLLIN, 0});
    ::poll(watched.data(), watched.size(), arrivals_.empty() ? -1 : 1000);
    auto event = watched.begin();
    for (const Arrival& arrival : std::exchange(arrivals_, {})) {
      const bool has_news = (event++)->revents != 0;
      char first = 0;
      if (has_news && ::recv(arrival.connection, &first, 1, MSG_PEEK) == 1)
        serve(arrival.listener, arrival.connection, first);
      else if (has_news || base::steady_now() >= arrival.deadline)
        ::close(arrival.connection);
      else
        arrivals_.push_back(arrival);
    }
    for (; event != watched.end() && !stopping_; ++event)
      if (event->revents != 0) accept_from(event->fd);
  }
}

void PortAcceptor::accept_from(int listener) {
  for (int i = 0; i < kAcceptsPerTurn; ++i) {
    const int connection = ::accept4(listener, nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC);
    if (connection < 0) {
      // Out of descriptors, the listener stays readable.
      if (errno != EAGAIN && errno != ECONNABORTED && !stopping_)
        base::sleep_for(std::chrono::milliseconds(20));
      return;
    }
    if (arrivals_.size() >= kArrivalsMax) {
      ::close(arrivals_.front().connection);
      arrivals_.pop_front();
    }
    set_socket_option(connection, IPPROTO_TCP, TCP_NODELAY, 1);
    set_socket_option(connection, IPPROTO_TCP, TCP_USER_TIMEOUT, kUnacknowledgedMsMax);
    arrivals_.push_back({listener, connection, base::steady_now() + kFirstByteTimeout});
  }
}

}  // namespace lynxdb::cluster
