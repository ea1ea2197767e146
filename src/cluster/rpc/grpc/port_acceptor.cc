#include "cluster/rpc/grpc/port_acceptor.h"

#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <cstdint>
#include <cstring>
#include <system_error>

#include "cluster/resolve.h"

namespace lynxdb::cluster {
namespace {

constexpr unsigned char kTlsHandshakeRecord = 22;
constexpr std::size_t kArrivalsMax = 256;
constexpr std::chrono::seconds kFirstByteTimeout{10};
constexpr int kAcceptorPollMs = 250;
constexpr int kAcceptsPerTurn = 64;
// What gRPC's own listener derives from the keepalive timeout.
constexpr int kUnacknowledgedMsMax = 2000;

void set_socket_option(int socket, int level, int name, int value) {
  ::setsockopt(socket, level, name, &value, sizeof value);
}

ino_t inode_of_socket(int descriptor) {
  struct stat status{};
  return ::fstat(descriptor, &status) == 0 && S_ISSOCK(status.st_mode) ? status.st_ino : 0;
}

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
  // As with gRPC's own listener, either wildcard means both families where the machine has them.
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
  serve_ = std::move(serve);
  thread_ = base::Thread([this] { run(); });
}

void PortAcceptor::stop() {
  stopping_ = true;
  for (const int listener : listeners_) ::shutdown(listener, SHUT_RDWR);  // Wakes poll().
  thread_.join();
  for (const int listener : std::exchange(listeners_, {})) ::close(listener);
  for (const Arrival& arrival : std::exchange(arrivals_, {})) ::close(arrival.connection);
}

void PortAcceptor::run() {
  std::vector<pollfd> watched;
  while (!stopping_) {
    watched.clear();
    for (const Arrival& arrival : arrivals_) watched.push_back({arrival.connection, POLLIN, 0});
    for (const int listener : listeners_) watched.push_back({listener, POLLIN, 0});
    ::poll(watched.data(), watched.size(), kAcceptorPollMs);
    const base::SteadyTime now = base::steady_now();
    auto event = watched.begin();
    for (const Arrival& arrival : std::exchange(arrivals_, {})) {
      if ((event++)->revents != 0 && dispatch(arrival)) continue;
      if (now < arrival.deadline)
        arrivals_.push_back(arrival);
      else
        ::close(arrival.connection);
    }
    for (; event != watched.end() && !stopping_; ++event)
      if (event->revents != 0) accept_from(event->fd);
    if (!plain_.empty() && !tls_->now()->allows_plain) end_plain_connections();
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
    arrivals_.push_back({listener, connection, base::steady_now() + kFirstByteTimeout});
  }
}

bool PortAcceptor::dispatch(const Arrival& arrival) {
  unsigned char first = 0;
  const ssize_t count = ::recv(arrival.connection, &first, 1, MSG_PEEK);
  if (count < 0 && (errno == EAGAIN || errno == EINTR)) return false;
  const bool is_tls = first == kTlsHandshakeRecord;
  const TlsMaterialPtr tls = tls_->now();
  if (count != 1 || !(is_tls ? tls->is_published : tls->allows_plain)) {
    ::close(arrival.connection);
    return true;
  }
  set_socket_option(arrival.connection, IPPROTO_TCP, TCP_NODELAY, 1);
  set_socket_option(arrival.connection, IPPROTO_TCP, TCP_USER_TIMEOUT, kUnacknowledgedMsMax);
  if (is_tls)
    tls_->count_handshake();
  else
    plain_[arrival.connection] = inode_of_socket(arrival.connection);
  serve_(arrival.listener, arrival.connection, is_tls);
  return true;
}

void PortAcceptor::end_plain_connections() {
  for (const auto& [descriptor, inode] : std::exchange(plain_, {})) {
    // gRPC may close the descriptor at any moment, but a duplicate stays what it is.
    const int duplicate = ::fcntl(descriptor, F_DUPFD_CLOEXEC, 0);
    if (duplicate < 0) {
      if (errno != EBADF) plain_[descriptor] = inode;
      continue;
    }
    if (inode_of_socket(duplicate) == inode) ::shutdown(duplicate, SHUT_RDWR);
    ::close(duplicate);
  }
}

}  // namespace lynxdb::cluster
