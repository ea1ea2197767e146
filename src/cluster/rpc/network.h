// How nodes reach each other's cluster ports. The product uses gRPC (grpc/), and the simulator has
// a network of its own. Nothing else in the cluster opens a socket to another node.
//
// There are two kinds of traffic. Calls carry the messages of cluster.proto and wait for a reply.
// Streams carry opaque messages one way, in order, and as many in a frame as were queued before a
// flush.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "cluster/liveness/port_probe.h"
#include "cluster/rpc/cluster_tls.h"
#include "platform/base/result.h"
#include "platform/base/runtime.h"

namespace google::protobuf {
class MessageLite;  // NOLINT(bugprone-forward-declaration-namespace): GoogleTest declares another.
}  // namespace google::protobuf

namespace lynxdb::cluster {

using RpcMessage = google::protobuf::MessageLite;

// The unary calls of cluster.proto, which says what their requests and replies are.
enum class Method : std::uint8_t {
  kHello,
  kJoin,
  kPropose,
  kReadVersion,
  kHeartbeat,
  kAppend,
  kHoldTail,
  kReleaseTail,
  kReport,
  kInquire,
  kProbe,
};

// Each has connections of its own, so that events never delay a heartbeat.
enum class Traffic : std::uint8_t {
  kRaft = 1,
  kMetadataCalls = 2,
  kReplicas = 3,
  kDataCalls = 4,
  kSmallProbes = 5,
  kLargeProbes = 6,
};

// The replies to RunShare. Destroying it cancels the call.
class ReplyStream {
 public:
  virtual ~ReplyStream() = default;

  // For one thread. The first read sends the request. Errors: kTimeout; kUnavailable, also at the
  // end of the stream.
  virtual Result<> read(RpcMessage& reply) = 0;
  virtual void cancel() = 0;  // For any thread.
};

// Calls to any address. Thread-safe.
class PeerCalls {
 public:
  virtual ~PeerCalls() = default;

  // Waits a moment for a connection. Without one nothing is sent, whereas a call that fails may
  // have been handled.
  virtual bool is_connected(const std::string& address, base::SteadyTime deadline) = 0;
  // Does not wait. A missing connection is opened in the background.
  virtual bool has_connection(const std::string& address) = 0;
  // Errors: kTimeout, kUnavailable.
  virtual Result<> call(const std::string& address, Method method, const RpcMessage& request,
                        RpcMessage& reply, base::SteadyTime deadline) = 0;
  // `request` and this object must outlive the stream.
  virtual std::unique_ptr<ReplyStream> run_share(const std::string& address,
                                                 const RpcMessage& request,
                                                 base::SteadyTime deadline) = 0;
  // Ends all calls, and fails later ones. Idempotent.
  virtual void stop() = 0;
};

// Messages to one node. Between two breaks they arrive in order and without gaps. Thread-safe, and
// never blocks.
class PeerStream {
 public:
  struct Options {
    Traffic traffic = Traffic::kRaft;  // Or kReplicas.
    std::string address;
    std::string own_address;
    ClusterTlsPtr tls{};
    std::string cluster_id;
    std::size_t queue_messages_max = 0;
    std::size_t queue_bytes_max = 0;
  };

  virtual ~PeerStream() = default;

  // The message may stay queued until flush(). False: the queue is full, and it was dropped.
  virtual bool enqueue(std::string message) = 0;
  virtual void flush() = 0;
  // Grows whenever queued or written messages may have been lost.
  virtual std::uint64_t breaks() const = 0;
  // Applies from the next connection on.
  virtual void set_cluster_id(const std::string& cluster_id) = 0;
};

// What answers at a cluster port. Called from any thread, and may block. The sender gets the
// message of an error, and a stream ends with it.
class PortHandler {
 public:
  struct Replies {
    std::function<bool(const RpcMessage&)> write;  // False: the caller is gone.
    std::function<bool()> cancelled;
  };

  virtual ~PortHandler() = default;

  virtual Result<> call(Method method, const RpcMessage& request, RpcMessage& reply,
                        base::SteadyTime deadline) = 0;
  virtual Result<> run_share(const RpcMessage& request, const Replies& replies) = 0;
  // At the start of each stream.
  virtual Result<> admit(const std::string& cluster_id) = 0;
  // One frame. The frames of a stream are handled one after another.
  virtual Result<> receive(Traffic traffic, std::span<const std::string_view> messages) = 0;
};

// Destroying it closes the port and waits for the handler's calls.
class PortListener {
 public:
  virtual ~PortListener() = default;
  virtual int port() const = 0;
};

// Thread-safe. Addresses are host:port. A null `tls` means plain text.
class Network {
 public:
  virtual ~Network() = default;

  virtual std::unique_ptr<PeerCalls> open_calls(Traffic traffic, ClusterTlsPtr tls) = 0;
  virtual std::unique_ptr<PeerStream> open_stream(PeerStream::Options options) = 0;
  // Port 0 takes any. Errors: kIo.
  virtual Result<std::unique_ptr<PortListener>> listen(const std::string& address,
                                                       PortHandler& handler,
                                                       const ClusterTlsPtr& tls) = 0;
  // A name lookup may make it take longer than `timeout`.
  virtual PortState probe(const std::string& address, std::chrono::milliseconds timeout) = 0;
};

// Lives for ever.
Network& grpc_network();

}  // namespace lynxdb::cluster
