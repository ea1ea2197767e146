// Accepts the connections of a cluster port that may speak both TLS and plain text, which a gRPC
// listener cannot. The first byte tells them apart.
#pragma once

#include <sys/types.h>

#include <atomic>
#include <deque>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "cluster/rpc/cluster_tls.h"
#include "platform/base/result.h"
#include "platform/base/runtime.h"
#include "platform/base/thread.h"

namespace lynxdb::cluster {

// Once `tls` stops allowing plain text, it refuses such connections and ends those that are open.
// For one thread.
class PortAcceptor {
 public:
  // Takes ownership of `connection`. Called on the acceptor's thread.
  using Serve = std::function<void(int listener, int connection, bool is_tls)>;

  explicit PortAcceptor(ClusterTlsPtr tls) : tls_(std::move(tls)) {}
  ~PortAcceptor() { stop(); }
  PortAcceptor(const PortAcceptor&) = delete;
  PortAcceptor& operator=(const PortAcceptor&) = delete;

  // The port. Errors: kIo, with only the cause as its message.
  Result<int> bind(const std::string& address);
  void start(Serve serve);
  // Closes the port, but not the connections that were passed on. Idempotent.
  void stop();

 private:
  // A connection that has sent nothing yet.
  struct Arrival {
    int listener = -1;
    int connection = -1;
    base::SteadyTime deadline;
  };

  void run();
  void accept_from(int listener);
  // False: it has still sent nothing.
  bool dispatch(const Arrival& arrival);
  void end_plain_connections();

  const ClusterTlsPtr tls_;
  Serve serve_;
  std::vector<int> listeners_;
  std::deque<Arrival> arrivals_;
  // gRPC does not report closed connections. One is open while its descriptor has the same inode.
  std::map<int, ino_t> plain_;
  std::atomic<bool> stopping_{false};
  base::Thread thread_;
};

}  // namespace lynxdb::cluster
