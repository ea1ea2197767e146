#include "node/cluster/cluster_api.h"

#include <algorithm>
#include <future>
#include <utility>

#include "node/storage_options.h"
#include "server/activity/activity.h"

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
std::vector<server::NodeAnswer> ask_nodes(const ClusterApi::Node& node,
                                          const server::Inquiry& inquiry) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(3);
  const std::string question = server::encode(inquiry);
  const metadata::StatePtr state = node.membership.metadata().state();
  const auto made_id = [&](const auto& entry) {
    return server::is_activity_of(inquiry.id, entry.second.name);
  };
  const bool knows_maker = std::ranges::any_of(state->nodes, made_id);
  std::vector<std::future<server::NodeAnswer>> asked;
  std::vector<server::NodeAnswer> answers;
  for (const auto& entry : state->nodes) {
    const auto& [id, other] = entry;
    if (other.name == node.config.cluster.node_id) continue;
    if (knows_maker ? made_id(entry) : !other.fenced)
      asked.push_back(std::async(std::launch::async, [&, at = id, name = other.name] {
        return server::NodeAnswer{name, node.copies.calls().inquire(at, question, deadline)};
      }));
    else if (inquiry.id.empty())
      answers.push_back({other.name, Error{ErrorCode::kUnavailable, "it is fenced"}});
  }
  for (auto& answer : asked) answers.push_back(answer.get());
  return answers;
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
  server::ServerInfo info{.version = std::move(version),
                          .cluster_id = node.membership.metadata().state()->cluster_id,
                          .node_name = node.config.cluster.node_id,
                          .log = node.log.all(),
                          .root_key = std::move(root_key)};
  cluster::MetadataEngine& metadata = node.membership.metadata();
  const auto catch_up = [&metadata] {
    return metadata.read_state(std::chrono::steady_clock::now() + std::chrono::seconds(1))
        .has_value();
  };
  const auto flush = std::bind_front(&ClusterFlush::flush, &api->flush_);
  const auto share_store = std::bind_front(&ForeignData::accept, &node.foreign_data);
  api->server_ = TRY(server::Server::start(node.config,
                                           {.sink = api->sink_,
                                            .reader = node.queries.reader(),
                                            .monitor = api->monitor_,
                                            .metadata = metadata,
                                            .objects = &node.objects,
                                            .clock = node.peers.clock(),
                                            .cluster = &api->admin_,
                                            .catch_up = catch_up,
                                            .ask_nodes = std::bind_front(ask_nodes, node),
                                            .flush = std::bind_front(flush, false),
                                            .flush_and_mirror = std::bind_front(flush, true),
                                            .retention = &node.peers.retention(),
                                            .eraser = &api->eraser_,
                                            .problems = &node.log.problems(),
                                            .share_store = share_store},
                                           std::move(info), std::move(listener)));
  node.copies.leaders().set_inquiries(
      [self = api.get()](std::string_view question) -> Result<std::string> {
        if (const auto request = FlushRequest::decode(question))
          return self->flush_.answer(*request).encode();
        return self->server_->inquire(question);
      });
  return api;
}

}  // namespace lynxdb::node
