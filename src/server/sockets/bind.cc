#include "server/sockets/bind.h"

#include <arpa/inet.h>
#include <netdb.h>
#include <netinet/in.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <system_error>

namespace lynxdb::server::sockets {
namespace {

// For bursts. The system grants at most net.core.rmem_max.
constexpr int kDatagramBufferBytes = 16 << 20;

Result<std::vector<std::string>> numeric_hosts(const std::string& host) {
  using Hosts = std::vector<std::string>;
  if (host.empty()) return Hosts{"::", "0.0.0.0"};
  if (host == "localhost") return Hosts{"127.0.0.1", "::1"};
  addrinfo* found = nullptr;
  if (const int code = ::getaddrinfo(host.c_str(), nullptr, nullptr, &found); code != 0)
    return Error{ErrorCode::kIo, ::gai_strerror(code)};
  Hosts hosts;
  for (const addrinfo* one = found; one != nullptr; one = one->ai_next) {
    sockaddr_storage address{};
    std::memcpy(&address, one->ai_addr, one->ai_addrlen);
    std::string text = peer_of(address).text;
    if (std::ranges::find(hosts, text) == hosts.end()) hosts.push_back(std::move(text));
  }
  ::freeaddrinfo(found);
  return hosts;
}

void set_option(const Socket& socket, int level, int name, int value) {
  ::setsockopt(socket.descriptor(), level, name, &value, sizeof value);
}

// 0, or the system's error.
int bind_one(EventLoop& loop, const std::string& host, Transport transport, Bound& bound) {
  sockaddr_storage address{};
  auto& v4 = reinterpret_cast<sockaddr_in&>(address);
  auto& v6 = reinterpret_cast<sockaddr_in6&>(address);
  const bool is_v4 = ::inet_pton(AF_INET, host.c_str(), &v4.sin_addr) == 1;
  if (!is_v4) ::inet_pton(AF_INET6, host.c_str(), &v6.sin6_addr);
  address.ss_family = is_v4 ? AF_INET : AF_INET6;
  (is_v4 ? v4.sin_port : v6.sin6_port) = htons(bound.address.port);
  const bool is_tcp = transport == Transport::kTcp;
  const int descriptor = ::socket(
      address.ss_family, (is_tcp ? SOCK_STREAM : SOCK_DGRAM) | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (descriptor < 0) return errno;
  auto socket = std::make_unique<Socket>(loop, descriptor);
  // With UDP, reuse would let two programs share the port without a word.
  if (is_tcp) set_option(*socket, SOL_SOCKET, SO_REUSEADDR, 1);
  if (!is_tcp) set_option(*socket, SOL_SOCKET, SO_RCVBUF, kDatagramBufferBytes);
  if (!is_v4) set_option(*socket, IPPROTO_IPV6, IPV6_V6ONLY, 1);
  auto* any = reinterpret_cast<sockaddr*>(&address);
  socklen_t size = is_v4 ? sizeof v4 : sizeof v6;
  if (::bind(descriptor, any, size) != 0 || (is_tcp && ::listen(descriptor, SOMAXCONN) != 0) ||
      ::getsockname(descriptor, any, &size) != 0)
    return errno;
  bound.address.port = peer_of(address).port;
  bound.sockets.push_back(std::move(socket));
  return 0;
}

Error bind_error(int code) {
  Error error{ErrorCode::kIo, std::generic_category().message(code)};
  if (code == EADDRINUSE)
    error.suggestion =
        "stop the program that is using the port (`ss -lntup` shows it), or use another";
  if (code == EACCES)
    error.suggestion = "use a port above 1023, or give the server CAP_NET_BIND_SERVICE";
  return error;
}

Result<Bound> bind_all(EventLoop& loop, const config::Address& address, Transport transport) {
  Bound bound{.sockets = {}, .address = address};
  int code = 0;
  for (const std::string& host : TRY(numeric_hosts(address.host))) {
    code = bind_one(loop, host, transport, bound);
    // A machine may lack IPv6.
    if (code != 0 && code != EAFNOSUPPORT && code != EADDRNOTAVAIL) return bind_error(code);
  }
  if (bound.sockets.empty()) return bind_error(code);
  return bound;
}

}  // namespace

Result<Bound> bind_sockets(EventLoop& loop, const config::Address& address, Transport transport) {
  Result<Bound> bound = bind_all(loop, address, transport);
  if (bound) return bound;
  return Error(bound.error()).in("cannot listen on " + config::address_text(address));
}

Peer peer_of(const sockaddr_storage& address) {
  Peer peer;
  std::array<char, INET6_ADDRSTRLEN> text{};
  if (address.ss_family == AF_INET) {
    const auto& v4 = reinterpret_cast<const sockaddr_in&>(address);
    peer.ip = base::IpAddress::of_bytes(&v4.sin_addr, sizeof v4.sin_addr);
    peer.port = ntohs(v4.sin_port);
    ::inet_ntop(AF_INET, &v4.sin_addr, text.data(), text.size());
  } else {
    const auto& v6 = reinterpret_cast<const sockaddr_in6&>(address);
    peer.ip = base::IpAddress::of_bytes(&v6.sin6_addr, sizeof v6.sin6_addr);
    peer.port = ntohs(v6.sin6_port);
    ::inet_ntop(AF_INET6, &v6.sin6_addr, text.data(), text.size());
  }
  peer.text = text.data();
  return peer;
}

}  // namespace lynxdb::server::sockets
