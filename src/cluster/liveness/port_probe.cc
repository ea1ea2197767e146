#include "cluster/liveness/port_probe.h"

#include <absl/cleanup/cleanup.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>

#include "cluster/resolve.h"

namespace lynxdb::cluster {
namespace {

PortState of_error(int error) {
  if (error == 0) return PortState::kListening;
  return error == ECONNREFUSED ? PortState::kRefused : PortState::kUnknown;
}

PortState connect_to(const addrinfo& to, std::chrono::milliseconds timeout) {
  const int socket = ::socket(to.ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (socket < 0) return PortState::kUnknown;
  const absl::Cleanup closing = [socket] { ::close(socket); };
  if (::connect(socket, to.ai_addr, to.ai_addrlen) == 0) return PortState::kListening;
  if (errno != EINPROGRESS) return of_error(errno);
  pollfd ready{.fd = socket, .events = POLLOUT, .revents = 0};
  if (::poll(&ready, 1, static_cast<int>(timeout.count())) <= 0) return PortState::kUnknown;
  int error = 0;
  socklen_t size = sizeof(error);
  if (::getsockopt(socket, SOL_SOCKET, SO_ERROR, &error, &size) != 0) return PortState::kUnknown;
  return of_error(error);
}

}  // namespace

PortState probe_port(const std::string& address, std::chrono::milliseconds timeout) {
  const Resolved resolved = resolve(address);
  if (resolved.first == nullptr) return PortState::kUnknown;
  // Only when each of its addresses says so.
  PortState all = PortState::kRefused;
  for (const addrinfo* to = resolved.first.get(); to != nullptr && all == PortState::kRefused;
       to = to->ai_next)
    all = connect_to(*to, timeout);
  return all;
}

}  // namespace lynxdb::cluster
