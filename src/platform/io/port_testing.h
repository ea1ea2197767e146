// For tests: a port of this machine's for a server that is to be started.
#pragma once

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cstdint>
#include <string>
#include <utility>

#include "platform/base/check.h"
#include "platform/base/mutex.h"

namespace lynxdb::io::testing {

// The bound socket, or -1.
template <typename Address>
int bound_socket(int family, const Address& address) {
  const int socket = ::socket(family, SOCK_STREAM | SOCK_CLOEXEC, 0);
  LYNXDB_CHECK(socket >= 0);
  if (::bind(socket, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0)
    return socket;
  ::close(socket);
  return -1;
}

// An abstract socket that keeps other test processes out of the block of ports, or -1.
inline int reserve_ports(std::uint32_t first) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  ("lynxdb-test-ports-" + std::to_string(first))
      .copy(&address.sun_path[1], sizeof address.sun_path - 1);
  return bound_socket(AF_UNIX, address);
}

// A port of 127.0.0.1 that nobody has now. It is below those that the kernel gives to outgoing
// connections, and from a block that this process has reserved. Otherwise another test's server
// could take it first, and be mistaken for this one's. Thread-safe.
inline std::uint16_t free_port() {
  constexpr std::uint32_t kFirst = 28'000;  // tests/testbed reserves those below.
  constexpr std::uint32_t kCount = 2'000;   // The browser tests have those above.
  constexpr std::uint32_t kBlock = 50;
  static base::Mutex mutex;
  static std::uint32_t next = static_cast<std::uint32_t>(::getpid()) % kCount * kBlock;
  static int current = -1;
  static int previous = -1;  // Its last servers may still be starting.
  const base::MutexLock lock(mutex);
  for (std::uint32_t tried = 0; tried < kCount; ++tried) {
    const auto port = static_cast<std::uint16_t>(kFirst + next % kCount);
    if (next % kBlock == 0) {
      const int reservation = reserve_ports(port);
      if (reservation < 0) {
        next += kBlock;
        continue;
      }
      if (previous >= 0) ::close(previous);
      previous = std::exchange(current, reservation);
    }
    ++next;
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(port);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    if (const int socket = bound_socket(AF_INET, address); socket >= 0) {
      ::close(socket);
      return port;
    }
  }
  LYNXDB_CHECK(false);
}

}  // namespace lynxdb::io::testing
