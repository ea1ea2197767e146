// Probes and their replies cross a real port unchanged, and bad ones are refused.
#include "cluster/rpc/probe_calls.h"

#include <gtest/gtest.h>

#include "cluster/route/testing.h"

namespace lynxdb::cluster {
namespace {

NodeStanding sample_standing(metadata::NodeId node) {
  return {.node = node,
          .broken_links = 4,
          .priority = 5,
          .is_withdrawn = true,
          .is_fit = false,
          .is_steady = true};
}

class ProbedNode final : public testing::QuietNode {
 public:
  Result<ProbeReply> probe(const Probe& probe) override {
    ProbeReply reply{.standing = {.node = probe.to}, .fault = LinkFault::kDropsLargePackets};
    for (const metadata::NodeId node : probe.unreachable)
      reply.witnessed.push_back(sample_standing(node));
    return reply;
  }
};

// The timeouts are short, and this machine may be busy.
template <typename Send>
auto retried_probe(const Send& send) {
  auto outcome = send();
  for (int attempt = 0; attempt < 50 && !outcome; ++attempt) outcome = send();
  return outcome;
}

TEST(ProbeCalls, CarryEveryFieldAndRefuseTooManyNodes) {
  testing::OpenDoor door;
  ProbedNode node;
  const auto server = ClusterServer::start("127.0.0.1:0", door, nullptr).value();
  const std::string address = "127.0.0.1:" + std::to_string(server->port());
  ProbeCalls calls(grpc_network(), nullptr, "cluster");
  const metadata::NodeId third(3);
  Probe probe{.from = metadata::NodeId(1), .to = metadata::NodeId(2), .unreachable = {third}};
  EXPECT_FALSE(calls.send_small(address, probe));

  server->set_data_handlers(&node);
  const ProbeReply reply = retried_probe([&] { return calls.send_small(address, probe); }).value();
  EXPECT_EQ(reply.standing, NodeStanding{.node = probe.to});
  EXPECT_EQ(reply.fault, LinkFault::kDropsLargePackets);
  EXPECT_EQ(reply.witnessed, std::vector{sample_standing(third)});
  EXPECT_TRUE(retried_probe([&] { return calls.send_large(address, probe); }));

  probe.unreachable.resize(kProbeNodesMax + 1, third);
  EXPECT_FALSE(calls.send_small(address, probe));
}

}  // namespace
}  // namespace lynxdb::cluster
