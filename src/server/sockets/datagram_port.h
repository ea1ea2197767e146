// A port for UDP. While its queue is full nothing is read, and the system drops what its own buffer
// cannot hold; those are counted.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "server/sockets/port.h"
#include "server/sockets/session.h"

namespace lynxdb::server::sockets {

class DatagramPort final : public Port {
 public:
  DatagramPort(PortOptions options, ingest::Ingester& ingester,
               std::unique_ptr<DatagramReader> reader);
  ~DatagramPort() override { stop(std::chrono::steady_clock::now()); }

 private:
  void open(std::vector<std::unique_ptr<Socket>> sockets) override;
  void resume() override;
  void tick(Instant now) override;
  void wind_down() override {}
  bool has_senders() const override { return false; }
  void close() override;

  void read(Socket& socket, std::size_t datagrams_max);

  const std::unique_ptr<DatagramReader> reader_;
  std::vector<std::unique_ptr<Socket>> sockets_;
  std::vector<char> buffer_;
  std::uint32_t system_drops_ = 0;  // Counted so far; it wraps, as the system's does.
};

}  // namespace lynxdb::server::sockets
