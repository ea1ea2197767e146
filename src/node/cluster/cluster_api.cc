#include "node/cluster/cluster_api.h"

#include <algorithm>
#include <future>
#include <utility>

#include "node/storage_options.h"

namespace lynxdb::node {
namespace {

ingest::AppendParts append_to_leaders(cluster::WriteRouter& router) {
  return [&router](std::vector<storage::AppendRequest> parts, const auto& done) {
    router.append(std::move(parts), [done](cluster::AppendOutcomes outcomes) {
      for (std::size_t i = 0; i < outcomes.size(); ++i) done(i, std::move(outcomes[i]));
    });
  };
}

std::vector<std::string> seeds_of(const config::ServerConfig& config) {
  std::vector<std::string> seeds;
  for (const config::Address& seed : config.cluster.seeds)
    seeds.push_back(config::address_text(seed));
  return seeds;
}

// A node that the cluster has given up may only be stalled, and still have its jobs. It is asked
// about one of them, but a list does not wait for it.
std::vector<messages::NodeReply<std::string>> send_to_nodes(const ClusterApi::Node& node,
                                                            const std::string& bytes,
                                                            const messages::IsOwner& is_owner) {
  using NodeReply = messages::NodeReply<std::string>;
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(3);
  const metadata::StatePtr state = node.membership.metadata().state();
  const bool knows_owner = is_owner && std::ranges::any_of(state->nodes, [&](const auto& entry) {
                             return is_owner(entry.second.name);
                           });
  std::vector<std::future<NodeReply>> asked;
  std::vector<NodeReply> replies;
  for (const auto& [id, other] : state->nodes) {
    if (other.name == node.config.cluster.node_id) continue;
    if (knows_owner ? is_owner(other.name) : !other.fenced)
      asked.push_back(std::async(std::launch::async, [&, at = id, name = other.name] {
        return NodeReply{name, node.copies.calls().inquire(at, bytes, deadline)};
      }));
    else if (!is_owner)
      replies.push_back({other.name, Error{ErrorCode::kUnavailable, "it is fenced"}});
  }
  for (auto& reply : asked) replies.push_back(reply.get());
  return replies;
}

}  // namespace

ClusterApi::ClusterApi(const Node& node)
    : flush_(node.config, node.membership.metadata(), node.peers, node.copies,
             node.queries.cluster_reader()),
      sink_(node.copies.store(), flush_.pausable(append_to_leaders(node.copies.router())), true),
      monitor_(node.config.cluster.node_id, node.monitor, node.membership.metadata(),
               node.copies.replicas(), node.peers.reports(), node.certificates,
               seeds_of(node.config)),
      admin_(node.membership.metadata(), node.peers.reports(),
             in_ms(node.config.cluster.request_timeout)),
      eraser_({.store = node.copies.store(),
               .metadata = node.membership.metadata(),
               .segments = node.queries.segments(),
               .clock = node.peers.clock(),
               .node_name = node.config.cluster.node_id,
               .log = node.log.all(),
               .check_no_salvage = std::bind_front(&Salvage::check_empty, &node.salvage)}) {}

Result<std::unique_ptr<ClusterApi>> ClusterApi::start(const Node& node, std::string version,
                                                      auth::RootKeyOptions root_key,
                                                      std::unique_ptr<server::Listener> listener) {
  std::unique_ptr<ClusterApi> api(new ClusterApi(node));
  cluster::MetadataEngine& metadata = node.membership.metadata();
  const auto catch_up = [&metadata] {
    return metadata.read_state(std::chrono::steady_clock::now() + std::chrono::seconds(1))
        .has_value();
  };
  const auto flush = std::bind_front(&ClusterFlush::flush, &api->flush_);
  const auto share_store = std::bind_front(&ForeignData::accept, &node.foreign_data);
  api->frontend_ = TRY(Frontend::start(node.config,
                                       {.sink = api->sink_,
                                        .reader = node.queries.reader(),
                                        .metadata = metadata,
                                        .clock = node.peers.clock(),
                                        .node_name = node.config.cluster.node_id,
                                        .log = node.log.all(),
                                        .root_key = std::move(root_key),
                                        .objects = &node.objects,
                                        .flush = std::bind_front(flush, false),
                                        .retention = &node.peers.retention(),
                                        .eraser = &api->eraser_,
                                        .problems = &node.log.problems(),
                                        .catch_up = catch_up,
                                        .leads_metadata = [&metadata] { return metadata.leads(); },
                                        .transport = std::bind_front(send_to_nodes, node)},
                                       {.monitor = api->monitor_,
                                        .version = std::move(version),
                                        .cluster_id = metadata.state()->cluster_id,
                                        .cluster = &api->admin_,
                                        .flush_and_mirror = std::bind_front(flush, true),
                                        .share_store = share_store},
                                       std::move(listener)));
  node.copies.leaders().set_inquiries(
      [self = api.get()](std::string_view question) -> Result<std::string> {
        if (const auto request = FlushRequest::decode(question))
          return self->flush_.answer(*request).encode();
        return self->frontend_->receive(question);
      });
  return api;
}

}  // namespace lynxdb::node
