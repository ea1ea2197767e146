#include "server/doors/grpc_acceptor.h"

#include <fcntl.h>
#include <linux/tcp.h>
#include <netinet/in.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <utility>

#include "server/sockets/bind.h"

namespace lynxdb::server {
namespace {

// 0 if the descriptor is closed or has been reused for a file.
ino_t socket_inode(int descriptor) {
  struct stat status{};
  const bool is_open = ::fstatat(descriptor, "", &status, AT_EMPTY_PATH) == 0;
  return is_open && S_ISSOCK(status.st_mode) ? status.st_ino : 0;
}

constexpr auto kIsClosed = [](const auto& one) {
  return socket_inode(one.first) != one.second.first;
};

}  // namespace

Result<> GrpcAcceptor::bind(const config::Address& address) {
  sockets::Bound bound = TRY(sockets::bind_sockets(loop_, address, sockets::Transport::kTcp));
  listeners_ = std::move(bound.sockets);
  return {};
}

void GrpcAcceptor::start(Serve serve, Refused refused, Received received) {
  received_ = std::move(received);
  refused_ = std::move(refused);
  serve_ = std::move(serve);
  for (const auto& listener : listeners_) listen(*listener);
  measure();
  thread_ = std::thread([this] { loop_.run(); });
}

void GrpcAcceptor::stop() {
  loop_.stop();
  if (thread_.joinable()) thread_.join();
  listeners_.clear();
}

void GrpcAcceptor::listen(sockets::Socket& listener) {
  listener.when_readable([this, &listener] {
    if (accept_waiting(listener.descriptor())) return listen(listener);
    loop_.after(std::chrono::milliseconds(50), [this, &listener] { listen(listener); });
  });
}

void GrpcAcceptor::measure() {
  std::uint64_t bytes = 0;
  std::erase_if(connections_, kIsClosed);
  for (auto& [descriptor, known] : connections_) {
    tcp_info info{};
    socklen_t size = sizeof info;
    ::getsockopt(descriptor, IPPROTO_TCP, TCP_INFO, &info, &size);
    if (info.tcpi_bytes_received > known.second)
      bytes += info.tcpi_bytes_received - std::exchange(known.second, info.tcpi_bytes_received);
  }
  received_(bytes);
  // The pause keeps these system calls to about 1% of a core.
  loop_.after(std::chrono::microseconds(20'000 + (200 * connections_.size())),
              [this] { measure(); });
}

// False asks for a pause: the system is out of descriptors, or the limit is reached, where each
// recount takes a system call per connection.
bool GrpcAcceptor::accept_waiting(int listener) {
  bool has_recounted = false;
  for (int i = 0; i < SOMAXCONN; ++i) {
    sockaddr_storage peer{};
    socklen_t size = sizeof peer;
    const int connection = ::accept4(listener, reinterpret_cast<sockaddr*>(&peer), &size,
                                     SOCK_NONBLOCK | SOCK_CLOEXEC);
    if (connection < 0) {
      if (errno == ECONNABORTED || errno == EINTR) continue;
      return errno == EAGAIN && !has_recounted;
    }
    if (connections_.size() >= connections_max_ && !std::exchange(has_recounted, true))
      std::erase_if(connections_, kIsClosed);
    if (connections_.size() >= connections_max_) {
      refused_(sockets::peer_of(peer).text);
      ::close(connection);
      continue;
    }
    const int on = 1;
    ::setsockopt(connection, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    connections_[connection] = {socket_inode(connection), 0};
    serve_(listener, connection);
  }
  return true;
}

}  // namespace lynxdb::server
