// Serves the frame sockets that other nodes open to this one, each on a thread of its own.
#pragma once

#include <atomic>
#include <list>
#include <utility>

#include "cluster/rpc/cluster_tls.h"
#include "cluster/rpc/network.h"
#include "cluster/rpc/socket/frame_socket.h"
#include "platform/base/thread.h"

namespace lynxdb::cluster {

// For one thread. Destroying it ends the connections, and waits for the handler's calls.
class FrameReceivers {
 public:
  FrameReceivers(PortHandler& handler, ClusterTlsPtr tls)
      : handler_(handler), tls_(std::move(tls)) {}
  ~FrameReceivers();

  // Takes over a connection. One too many is closed, and its sender stays with gRPC.
  void serve(int descriptor);

 private:
  struct Receiver {
    explicit Receiver(int descriptor) : socket(descriptor) {}
    FrameSocket socket;
    std::atomic<bool> has_ended{false};
    base::Thread thread;
  };

  void receive(FrameSocket& socket);

  PortHandler& handler_;
  const ClusterTlsPtr tls_;
  std::list<Receiver> receivers_;
};

}  // namespace lynxdb::cluster
