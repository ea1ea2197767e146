// For tests: a port of this machine's for a server that is to be started.
#pragma once

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <atomic>
#include <cstdint>

#include "platform/base/check.h"

namespace lynxdb::io::testing {

// A port of 127.0.0.1 that nobody has now. It is below those that the kernel gives to outgoing
// connections, or one of another test might take it before the server does; processes begin at
// different places and never offer a port twice in a row, for the same reason. Thread-safe.
inline std::uint16_t free_port() {
  constexpr std::uint32_t kFirst = 28'000;  // tests/testbed reserves those below.
  constexpr std::uint32_t kCount = 4'000;
  static std::atomic<std::uint32_t> next = static_cast<std::uint32_t>(::getpid()) * 97U;
  for (std::uint32_t tried = 0; tried < kCount; ++tried) {
    const auto port = static_cast<std::uint16_t>(kFirst + next++ % kCount);
    const int socket = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    LYNXDB_CHECK(socket >= 0);
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(port);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    const bool is_free =
        ::bind(socket, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0;
    ::close(socket);
    if (is_free) return port;
  }
  LYNXDB_CHECK(false);
}

}  // namespace lynxdb::io::testing
