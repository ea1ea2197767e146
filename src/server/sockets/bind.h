// Sockets at an address of the configuration, and the addresses of their peers.
#pragma once

#include <sys/socket.h>

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "platform/base/ip_address.h"
#include "platform/base/result.h"
#include "platform/config/values.h"
#include "server/sockets/event_loop.h"

namespace lynxdb::server::sockets {

enum class Transport : std::uint8_t { kUdp, kTcp };

struct Bound {
  std::vector<std::unique_ptr<Socket>> sockets;  // One for each address of the host's name.
  config::Address address;                       // With the port that was free, if 0 was asked for.
};

// Those of TCP listen. Errors: kIo.
Result<Bound> bind_sockets(EventLoop& loop, const config::Address& address, Transport transport);

struct Peer {
  base::IpAddress ip{};
  std::string text{};
  std::uint16_t port = 0;
};

Peer peer_of(const sockaddr_storage& address);

}  // namespace lynxdb::server::sockets
