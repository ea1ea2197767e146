// The cluster port of this node: takes what others say and passes it on to the handlers.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "cluster/consensus/raft_group.h"
#include "cluster/rpc/cluster_tls.h"
#include "cluster/rpc/data_handlers.h"
#include "cluster/rpc/messages.h"
#include "cluster/rpc/network.h"
#include "consensus/metadata/ids.h"
#include "consensus/raft/message.h"
#include "platform/base/result.h"
#include "platform/base/shared_mutex.h"

namespace lynxdb::cluster {

// Called from any of the server's threads; may block until the deadline.
class ClusterHandlers {
 public:
  virtual ~ClusterHandlers() = default;

  virtual Introduction introduce(const Introduction& from) = 0;
  // Nodes of another cluster are refused: kConflict, with a text for people.
  virtual Result<> admit(const std::string& cluster_id) = 0;
  virtual void receive(raft::Message message) = 0;
  virtual Result<metadata::Version> propose(std::string command, Deadline deadline) = 0;
  virtual Result<metadata::Version> read_version(Deadline deadline) = 0;
  virtual Result<metadata::Version> heartbeat(const Heartbeat& heartbeat) = 0;
  virtual Result<JoinReply> join(const JoinRequest& request, Deadline deadline) = 0;
};

// Decodes what arrives and encodes the answers, whatever the transport. Thread-safe. The handlers
// must outlive it.
class ClusterServer final : public PortHandler {
 public:
  // `address`: host:port, port 0 for any. Errors: kIo, the address cannot be had.
  static Result<std::unique_ptr<ClusterServer>> start(const std::string& address,
                                                      ClusterHandlers& handlers,
                                                      const ClusterTlsPtr& tls,
                                                      Network& network = grpc_network());
  explicit ClusterServer(ClusterHandlers& handlers) : handlers_(handlers) {}  // Does not listen.

  // What answers for the copies of partitions: until it is set, and once it is null, other nodes
  // are told that this one is not ready. When this returns, nobody is in the handlers before.
  void set_data_handlers(DataHandlers* handlers);

  int port() const { return port_; }
  // Ends what is under way. Idempotent.
  void stop() { listener_.reset(); }

  Result<> call(Method method, const RpcMessage& request, RpcMessage& reply,
                Deadline deadline) override;
  Result<> run_share(const RpcMessage& request, const Replies& replies) override;
  Result<> admit(const std::string& cluster_id) override { return handlers_.admit(cluster_id); }
  Result<> receive(Traffic traffic, std::span<const std::string_view> messages) override;

 private:
  template <typename Request, typename Handle>
  Result<> call_leader(const RpcMessage& request, RpcMessage& reply, const Handle& handle);
  template <typename Request, typename Reply, typename Handle>
  Result<> call_data(const RpcMessage& request, RpcMessage& reply, const Handle& handle);

  ClusterHandlers& handlers_;
  base::SharedMutex data_mutex_;  // Shared by all calls into `data_`.
  DataHandlers* data_ = nullptr;
  int port_ = 0;
  std::unique_ptr<PortListener> listener_;  // Last: its calls end before what they use.
};

}  // namespace lynxdb::cluster
