#include "cluster/rpc/probe_calls.h"

#include <chrono>
#include <utility>

#include "cluster.pb.h"
#include "cluster/rpc/data_handlers.h"

namespace lynxdb::cluster {
namespace {

// A node that is merely slow must fail the small probe first.
constexpr std::chrono::seconds kSmallProbeTimeout{1};
constexpr std::chrono::seconds kLargeProbeTimeout{2};
constexpr std::size_t kProbePaddingBytes = 10'000;  // More than a jumbo frame.

void put_standing(const NodeStanding& from, v1::Standing& to) {
  to.set_node_id(from.node.value());
  to.set_broken_links(from.broken_links);
  to.set_priority(from.priority);
  to.set_is_withdrawn(from.is_withdrawn);
  to.set_is_fit(from.is_fit);
  to.set_is_steady(from.is_steady);
}

NodeStanding read_standing(const v1::Standing& from) {
  return {.node = metadata::NodeId(from.node_id()),
          .broken_links = from.broken_links(),
          .priority = from.priority(),
          .is_withdrawn = from.is_withdrawn(),
          .is_fit = from.is_fit(),
          .is_steady = from.is_steady()};
}

v1::ProbeRequest probe_request(const std::string& cluster_id, const Probe& probe) {
  v1::ProbeRequest request;
  request.set_cluster_id(cluster_id);
  request.set_from(probe.from.value());
  request.set_to(probe.to.value());
  for (const metadata::NodeId node : probe.unreachable) request.add_unreachable(node.value());
  return request;
}

}  // namespace

ProbeCalls::ProbeCalls(Network& network, const ClusterTlsPtr& tls, std::string cluster_id)
    : cluster_id_(std::move(cluster_id)),
      small_(network.open_calls(Traffic::kSmallProbes, tls)),
      large_(network.open_calls(Traffic::kLargeProbes, tls)) {}

Result<ProbeReply> ProbeCalls::send_small(const std::string& address, const Probe& probe) {
  const base::SteadyTime deadline = base::steady_now() + kSmallProbeTimeout;
  // Fails sooner than the call would, so that dead nodes hardly delay a round.
  if (!small_->is_connected(address, deadline))
    return Error{ErrorCode::kUnavailable, address + ": no connection"};
  v1::ProbeResponse response;
  TRY(small_->call(address, Method::kProbe, probe_request(cluster_id_, probe), response, deadline));
  ProbeReply reply{.standing = read_standing(response.standing())};
  if (response.fault() <= static_cast<std::uint32_t>(LinkFault::kDropsLargePackets))
    reply.fault = static_cast<LinkFault>(response.fault());
  for (const v1::Standing& each : response.witnessed())
    reply.witnessed.push_back(read_standing(each));
  return reply;
}

Result<> ProbeCalls::send_large(const std::string& address, const Probe& probe) {
  v1::ProbeRequest request = probe_request(cluster_id_, probe);
  request.mutable_padding()->resize(kProbePaddingBytes);
  v1::ProbeResponse response;
  return large_->call(address, Method::kProbe, request, response,
                      base::steady_now() + kLargeProbeTimeout);
}

void ProbeCalls::stop() {
  small_->stop();
  large_->stop();
}

Result<> serve_probe(DataHandlers& data, const v1::ProbeRequest& request,
                     v1::ProbeResponse& response) {
  if (std::cmp_greater(request.unreachable_size(), kProbeNodesMax))
    return Error{ErrorCode::kInvalidArgument, "the probe asks about too many nodes"};
  Probe probe{.from = metadata::NodeId(request.from()), .to = metadata::NodeId(request.to())};
  for (const std::uint32_t node : request.unreachable()) probe.unreachable.emplace_back(node);
  const ProbeReply reply = TRY(data.probe(probe));
  put_standing(reply.standing, *response.mutable_standing());
  response.set_fault(static_cast<std::uint32_t>(reply.fault));
  for (const NodeStanding& each : reply.witnessed) put_standing(each, *response.add_witnessed());
  return {};
}

}  // namespace lynxdb::cluster
