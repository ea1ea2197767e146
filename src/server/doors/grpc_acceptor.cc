#include "server/doors/grpc_acceptor.h"

#include <fcntl.h>
#include <linux/tcp.h>
#include <netinet/in.h>
#include <sys/epoll.h>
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

GrpcAcceptor::~GrpcAcceptor() {
  stop();
  if (traffic_ >= 0) ::close(traffic_);
}

Result<> GrpcAcceptor::bind(const config::Address& address) {
  traffic_ = ::epoll_create1(EPOLL_CLOEXEC);
  if (traffic_ < 0) return Error{ErrorCode::kIo, "cannot create an epoll descriptor"};
  sockets::Bound bound = TRY(sockets::bind_sockets(loop_, address, sockets::Transport::kTcp));
  listeners_ = std::move(bound.sockets);
  return {};
}

void GrpcAcceptor::start(Serve serve, Refused refused, Received received) {
  received_ = std::move(received);
  refused_ = std::move(refused);
  serve_ = std::move(serve);
  for (const auto& listener : listeners_) listen(*listener);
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

void GrpcAcceptor::count_bytes() {
  if (!is_counting_.exchange(true))
    loop_.post([this] { loop_.after(std::chrono::milliseconds(20), [this] { measure(); }); });
}

void GrpcAcceptor::measure() {
  is_counting_ = false;  // First, so that a call that begins after `received_` is not missed.
  std::vector<epoll_event> events(connections_.size() + 1);
  const int count = ::epoll_wait(traffic_, events.data(), static_cast<int>(events.size()), 0);
  std::uint64_t bytes = 0;
  for (std::size_t i = 0; std::cmp_less(i, count); ++i) {
    const int descriptor = events[i].data.fd;
    tcp_info info{};
    socklen_t size = sizeof info;
    const bool is_read = ::getsockopt(descriptor, IPPROTO_TCP, TCP_INFO, &info, &size) == 0;
    // gRPC may just have closed it, and its memory is free then.
    const auto known = connections_.find(descriptor);
    if (!is_read || known == connections_.end() || kIsClosed(*known)) continue;
    std::uint64_t& counted = known->second.second;
    bytes += info.tcpi_bytes_received - std::exchange(counted, info.tcpi_bytes_received);
  }
  if (received_(bytes)) count_bytes();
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
    // With EPOLLOUT, it is listed for new bytes even after gRPC has read them.
    epoll_event watch{.events = EPOLLIN | EPOLLOUT | EPOLLET, .data = {.fd = connection}};
    if (connections_.size() >= connections_max_ ||
        ::epoll_ctl(traffic_, EPOLL_CTL_ADD, connection, &watch) != 0) {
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
