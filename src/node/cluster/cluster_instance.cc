#include "node/cluster/cluster_instance.h"

#include <memory>
#include <optional>
#include <utility>

#include "cluster/rpc/rpc_log.h"
#include "node/cluster/cluster_node.h"
#include "node/cluster/cluster_settings.h"
#include "node/cluster/migration.h"
#include "node/frontend.h"
#include "node/storage_options.h"
#include "platform/io/directory_lock.h"

namespace lynxdb::node {
namespace {

// Members stand in the order in which they are made; they go in the reverse order, after stop().
class Clustered final : public Instance {
 public:
  explicit Clustered(Log log) : log_(std::move(log)) {
    cluster::set_rpc_log([this](std::string_view text) { log_(Severity::kWarning, text); });
  }
  ~Clustered() override {
    (void)stop();
    cluster::set_rpc_log({});
  }

  Result<> open(config::ServerConfig config, StartOptions start);

  const server::Server& http() const override { return frontend_->server(); }
  Result<> reload(const config::ServerConfig& config) override {
    TRY(frontend_->reload(config));
    node_->reload(config);
    return {};
  }
  Result<> stop() override {
    if (node_ == nullptr) return {};
    return node_->stop([this] { frontend_->stop(config_.http.shutdown_timeout); });
  }

 private:
  const Log log_;
  config::ServerConfig config_;
  std::optional<io::DirectoryLock> lock_;
  std::unique_ptr<server::Listener> listener_;  // Until the frontend has it.
  std::unique_ptr<io::ObjectStore> objects_;
  std::unique_ptr<ClusterNode> node_;
  std::unique_ptr<Frontend> frontend_;
};

Result<> Clustered::open(config::ServerConfig config, StartOptions start) {
  TRY(check_cluster(config));
  config_ = std::move(config);
  cluster::ClusterTlsPtr tls = TRY(cluster_tls(config_));
  if (config_.query.spill_dir.empty()) config_.query.spill_dir = "/tmp";
  TRY(io::posix().create_directories(config_.query.spill_dir));
  TRY(io::posix().create_directories(config_.data_dir));
  lock_ = TRY(io::DirectoryLock::acquire(config_.data_dir));
  const auto progress = std::make_shared<server::StartProgress>();
  listener_ = TRY(server::Listener::start(config_, progress));
  progress->set({.waits_for = "object_store", .reason = "opening the object store"});
  objects_ = TRY(open_objects(config_));
  TRY(check_release_of_peers(config_, io::posix(), *objects_, tls));
  if (tls == nullptr && config_.cluster.auto_tls) tls = std::make_shared<cluster::ClusterTls>();
  node_ = std::make_unique<ClusterNode>(config_, Environment(), *objects_, log_);
  TRY(node_->start(std::move(tls), start, progress));
  if (const Result<> marked = mark_floor_reached(config_, io::posix()); !marked)
    log_(Severity::kWarning, marked.error().message);
  ClusterApi& api = node_->api();
  frontend_ =
      TRY(Frontend::start(config_, api.service_parts(std::move(start.root_key)),
                          api.server_parts(std::move(start.version)), std::move(listener_)));
  node_->serve(std::bind_front(&Frontend::receive, frontend_.get()));
  return {};
}

}  // namespace

Result<std::unique_ptr<Instance>> start_cluster_instance(const config::ServerConfig& config,
                                                         StartOptions options, Log log) {
  auto instance = std::make_unique<Clustered>(std::move(log));
  TRY(instance->open(config, std::move(options)));
  return std::unique_ptr<Instance>(std::move(instance));
}

}  // namespace lynxdb::node
