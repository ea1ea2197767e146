#include <memory>
#include <string>
#include <utility>

#include "cluster/rpc/grpc/grpc_calls.h"
#include "cluster/rpc/grpc/grpc_listener.h"
#include "cluster/rpc/grpc/grpc_stream.h"
#include "cluster/rpc/network.h"

namespace lynxdb::cluster {
namespace {

class GrpcNetwork final : public Network {
 public:
  std::unique_ptr<PeerCalls> open_calls(Traffic traffic, ClusterTlsPtr tls) override {
    return open_grpc_calls(traffic, std::move(tls));
  }
  std::unique_ptr<PeerStream> open_stream(PeerStream::Options options) override {
    return std::make_unique<GrpcStream>(std::move(options));
  }
  Result<std::unique_ptr<PortListener>> listen(const std::string& address, PortHandler& handler,
                                               const ClusterTlsPtr& tls) override {
    return listen_with_grpc(address, handler, tls);
  }
  PortState probe(const std::string& address, std::chrono::milliseconds timeout) override {
    return probe_port(address, timeout);
  }
};

}  // namespace

Network& grpc_network() {
  static GrpcNetwork network;
  return network;
}

}  // namespace lynxdb::cluster
