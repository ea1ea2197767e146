// Sends and serves link probes.
#pragma once

#include <memory>
#include <string>

#include "cluster/rpc/network.h"
#include "cluster/rpc/probe.h"

namespace lynxdb::cluster {

class DataHandlers;
namespace v1 {
class ProbeRequest;
class ProbeResponse;
}  // namespace v1

// Thread-safe. Each size has its own connection, because a lost large packet blocks everything
// behind it. Calls fail after a second or two. Nodes that are starting refuse them.
class ProbeCalls {
 public:
  ProbeCalls(Network& network, const ClusterTlsPtr& tls, std::string cluster_id);

  Result<ProbeReply> send_small(const std::string& address, const Probe& probe);
  // Padded to fill at least one packet.
  Result<> send_large(const std::string& address, const Probe& probe);
  // Ends all calls, and fails later ones. Idempotent.
  void stop();

 private:
  const std::string cluster_id_;
  const std::unique_ptr<PeerCalls> small_;
  const std::unique_ptr<PeerCalls> large_;
};

Result<> serve_probe(DataHandlers& data, const v1::ProbeRequest& request,
                     v1::ProbeResponse& response);

}  // namespace lynxdb::cluster
