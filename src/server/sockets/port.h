// One address at which events come in without HTTP: its thread, its queue, and its way to stop.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "server/http/tls_context.h"
#include "server/sockets/batch_queue.h"
#include "server/sockets/bind.h"
#include "server/sockets/port_report.h"

namespace lynxdb::server::sockets {

struct PortOptions {
  std::string name;  // Of its setting: "syslog.tcp".
  config::Address address{"localhost", 0};
  std::vector<base::IpNetwork> allowed{};  // Empty: all.
  BatchQueue::Options queue{};
  base::Log log = [](base::Severity, std::string_view) {};
  shippers::Registry* registry = nullptr;  // Null: senders are not tracked.
  // At a stop, senders that go on writing are read for so long.
  std::chrono::nanoseconds drain_time{std::chrono::seconds(3)};
  std::chrono::nanoseconds tick_interval{std::chrono::seconds(1)};
};

// The public functions are for one thread at a time. A class that derives must call stop() in its
// destructor; what it overrides is called on the port's thread, but open() before that begins.
class Port {
 public:
  virtual ~Port() = default;

  // Errors: kIo.
  Result<> start();
  const std::string& name() const { return options_.name; }
  const config::Address& address() const { return address_; }
  const PortCounters& counters() const { return report_.counters(); }

  // Takes no new senders, and asks the others to end.
  void begin_stop();
  // Stores all that was read, unless `deadline` comes first. Idempotent.
  void stop(Instant deadline);

 protected:
  Port(PortOptions options, Transport transport, ingest::Ingester& ingester);

  virtual void open(std::vector<std::unique_ptr<Socket>> sockets) = 0;
  // The queue may have room again.
  virtual void resume() = 0;
  virtual void tick(Instant now) = 0;
  virtual void wind_down() = 0;
  virtual bool has_senders() const = 0;
  // Reads what has arrived, and closes all.
  virtual void close() = 0;

  bool admits(const Peer& peer);
  EventLoop& loop() { return *loop_; }
  BatchQueue& queue() { return queue_; }
  PortReport& report() { return report_; }

 private:
  void run();
  void keep_ticking();
  void keep_stopping();

  const PortOptions options_;
  const Transport transport_;
  config::Address address_;
  const std::shared_ptr<EventLoop> loop_ = std::make_shared<EventLoop>();
  PortReport report_;
  BatchQueue queue_;
  std::optional<Instant> drain_end_;  // From begin_stop() on.
  Instant deadline_ = Instant::max();
  bool is_closed_ = false;
  std::thread thread_;
};

}  // namespace lynxdb::server::sockets
