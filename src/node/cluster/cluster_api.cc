#include "node/cluster/cluster_api.h"

#include <algorithm>
#include <utility>

#include "node/cluster/cluster_settings.h"
#include "node/storage_options.h"
#include "platform/base/shared_threads.h"
#include "platform/base/thread.h"

namespace lynxdb::node {
namespace {

ingest::AppendParts append_to_leaders(cluster::WriteRouter& router) {
  return [&router](std::vector<storage::AppendRequest> parts, const auto& done) {
    router.append(std::move(parts), [done](cluster::AppendOutcomes outcomes) {
      for (std::size_t i = 0; i < outcomes.size(); ++i) done(i, std::move(outcomes[i]));
    });
  };
}

// A node that the cluster has given up may only be stalled, and still have its jobs. It is asked
// about one of them, but a list does not wait for it.
std::vector<messages::NodeReply<std::string>> send_to_nodes(const ClusterApi::Node& node,
                                                            const std::string& bytes,
                                                            const messages::IsOwner& is_owner) {
  using NodeReply = messages::NodeReply<std::string>;
  const auto deadline = base::steady_now() + std::chrono::seconds(3);
  const metadata::StatePtr state = node.membership.metadata().state();
  const bool knows_owner = is_owner && std::ranges::any_of(state->nodes, [&](const auto& entry) {
                             return is_owner(entry.second.name);
                           });
  std::vector<base::Future<NodeReply>> asked;
  std::vector<NodeReply> replies;
  for (const auto& [id, other] : state->nodes) {
    if (other.name == node.config.cluster.node_id) continue;
    if (knows_owner ? is_owner(other.name) : !other.fenced)
      base::SharedThreads::of_process().run(
          [&, reply = asked.emplace_back(), at = id, name = other.name] {
            reply.set_value({name, node.copies.calls().inquire(at, bytes, deadline)});
          });
    else if (!is_owner)
      replies.push_back({other.name, Error{ErrorCode::kUnavailable, "it is fenced"}});
  }
  for (auto& reply : asked) replies.push_back(reply.get());
  return replies;
}

std::vector<messages::LivePeer> live_peers_of(const ClusterApi::Node& node) {
  const metadata::StatePtr state = node.membership.metadata().state();
  const ContactsByNode contacts = node.peers.reports().contacts();
  std::vector<messages::LivePeer> peers;
  for (const auto& [id, other] : state->nodes) {
    if (other.fenced || other.name == node.config.cluster.node_id) continue;
    peers.push_back(
        {.name = other.name,
         .is_silent = contacts.contains(id) && contacts.at(id).is_silent,
         .send = std::bind_front(&cluster::DataCalls::inquire, &node.copies.calls(), id)});
  }
  return peers;
}

}  // namespace

ClusterApi::ClusterApi(const Node& node)
    : node_(node),
      flush_(node.config, node.membership.metadata(), node.peers, node.copies,
             node.queries.cluster_reader()),
      sink_(node.copies.store(), flush_.pausable(append_to_leaders(node.copies.router())), true,
            [&metadata = node.membership.metadata()] { return metadata.state(); }),
      monitor_(node.config.cluster.node_id, node.monitor, node.membership.metadata(),
               node.copies.replicas(), node.peers.reports(), node.certificates, node.links,
               seed_addresses(node.config)),
      admin_(node.membership.metadata(), node.peers.reports(),
             in_ms(node.config.cluster.request_timeout)),
      eraser_({.store = node.copies.store(),
               .metadata = node.membership.metadata(),
               .segments = node.queries.segments(),
               .clock = node.peers.clock(),
               .node_name = node.config.cluster.node_id,
               .log = node.log.all(),
               .check_no_salvage = std::bind_front(&Salvage::check_empty, &node.salvage)}) {}

services::ServiceParts ClusterApi::service_parts(auth::RootKeyOptions root_key) {
  cluster::MetadataEngine& metadata = node_.membership.metadata();
  const auto catch_up = [&metadata] {
    return metadata.read_state(base::steady_now() + std::chrono::seconds(1)).has_value();
  };
  return {.sink = sink_,
          .reader = node_.queries.reader(),
          .metadata = metadata,
          .clock = node_.peers.clock(),
          .node_name = node_.config.cluster.node_id,
          .log = node_.log.all(),
          .root_key = std::move(root_key),
          .objects = &node_.objects,
          .segments = &node_.queries.segments(),
          .flush = std::bind_front(&ClusterFlush::flush, &flush_, false),
          .retention = &node_.peers.retention(),
          .eraser = &eraser_,
          .problems = &node_.log.problems(),
          .index_limit = &sink_.index_limit(),
          .catch_up = catch_up,
          .leads_metadata = [&metadata] { return metadata.leads(); },
          .transport = std::bind_front(send_to_nodes, node_),
          .live_peers = std::bind_front(live_peers_of, node_),
          .query_pools = node_.queries.pools()};
}

server::ServerParts ClusterApi::server_parts(std::string version) {
  return {.monitor = monitor_,
          .version = std::move(version),
          .cluster_id = node_.membership.metadata().state()->cluster_id,
          .cluster = &admin_,
          .flush_and_mirror = std::bind_front(&ClusterFlush::flush, &flush_, true),
          .share_store = std::bind_front(&ForeignData::accept, &node_.foreign_data)};
}

void ClusterApi::answer_messages(cluster::LeaderService::Inquire receive) {
  node_.copies.leaders().set_inquiries(
      [this, receive = std::move(receive)](std::string_view question) -> Result<std::string> {
        if (const auto request = FlushRequest::decode(question))
          return flush_.answer(*request).encode();
        return receive(question);
      });
}

}  // namespace lynxdb::node
