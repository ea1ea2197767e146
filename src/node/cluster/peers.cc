#include "node/cluster/peers.h"

#include <chrono>
#include <utility>

#include "cluster/membership/waiting.h"
#include "node/cluster/clock_skew.h"
#include "node/storage_options.h"
#include "platform/base/runtime.h"
#include "storage/store/last_run.h"

namespace lynxdb::node {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kReportTimeout{500};
constexpr milliseconds kHelloTimeout{150};
// Covers the second round of reports: nodes that start together miss each other in the first.
constexpr milliseconds kClockTimeout{1500};
constexpr milliseconds kClockLook{5};

}  // namespace

Peers::Peers(const config::ServerConfig& config, io::FileSystem& files,
             cluster::MetadataEngine& metadata, io::ObjectStore& objects, const NodeLog& log)
    : config_(config),
      metadata_(metadata),
      log_(log),
      store_(objects, metadata.state()->cluster_id, config.cluster.node_id),
      wants_level_(wanted_level(config.cluster.feature_level_max)),
      retention_(std::make_unique<indexes::RetentionManager>(indexes::RetentionManager::Options{
          .metadata = metadata,
          .clock = clock_,
          .node_name = config.cluster.node_id,
          .rules = config.retention,
          .has_period = config.retention_is_set,
          .grace = config.storage.deletion_grace,
          .log = log.all(),
          .knows_time = [this] { return clock_.is_known(); },
          .leads = [&metadata] { return metadata.leads(); },
          .last_run_ns = storage::last_run_ns(files, config.data_dir)})) {}

std::vector<SharedStore::Peer> Peers::running_peers(
    const metadata::State& state,
    const std::function<std::optional<std::string>(metadata::NodeId)>& mark_of) const {
  std::vector<SharedStore::Peer> peers;
  for (const auto& [id, node] : state.nodes)
    if (node.name != config_.cluster.node_id && !node.fenced)
      peers.push_back({node.name, mark_of(id)});
  return peers;
}

Result<> Peers::compare_stores(const metadata::State& state, cluster::DataCalls& calls) {
  const auto compared =
      store_.compare(running_peers(state, [&](metadata::NodeId node) -> std::optional<std::string> {
        auto report = calls.report(node, cluster::in(kReportTimeout));
        if (!report) return std::nullopt;
        return std::move(report->store_mark);
      }));
  if (compared.is_outnumbered) return SharedStore::outnumbered(compared);
  return {};
}

bool Peers::runs(const metadata::NodeEntry& node) {
  const auto answer = metadata_.links().hello(node.cluster_address, {}, cluster::in(kHelloTimeout));
  if (!answer) return false;
  const bool is_replacement = answer->is_joining && answer->node_name == node.name;
  return answer->incarnation == node.incarnation || is_replacement;
}

// Of a life that never was, so that it is no sign of this node's: who leads refuses it as over.
bool Peers::leads_metadata(const metadata::NodeEntry& node) {
  const metadata::StatePtr state = metadata_.state();
  const auto* const own = metadata::find_node(*state, config_.cluster.node_id);
  if (own == nullptr) return false;
  const auto answer =
      metadata_.links().heartbeat(node.cluster_address, {own->id, 0}, cluster::in(kReportTimeout));
  return !answer && answer.error().code == ErrorCode::kConflict;
}

void Peers::watch(cluster::DataCalls& calls, ClusterReports::Options options) {
  options.own_name = config_.cluster.node_id;
  options.clock_skew_max = in_ms(config_.cluster.max_clock_skew);
  options.warn = log_.at(Severity::kWarning);
  options.clock = &clock_;
  options.tell_retention = [this](const std::map<std::string, std::string>& texts) {
    may_expire_ = retention_->set_reported(texts) && clock_.is_agreed();
  };
  options.silence = in_ms(config_.cluster.lease_duration);
  options.runs = std::bind_front(&Peers::runs, this);
  options.leads_metadata = std::bind_front(&Peers::leads_metadata, this);
  reports_ = std::make_unique<ClusterReports>(metadata_, calls, std::move(options));
  checks_ = log_.problems().add_scoped([this](std::vector<base::Problem>& out) {
    check_clock(out);
    check_hold(*metadata_.state(), wants_level_, out);
  });
  watch_store();
  // Until then nothing is hidden for its age. The others answer at once, if they are there.
  // Only a registered node records the time, and a new cluster believes any jump before that.
  const auto can_record_time = [this] {
    return clock_.is_known() && metadata::find_node(*metadata_.state(), config_.cluster.node_id);
  };
  for (const auto end = cluster::in(kClockTimeout); !can_record_time() && base::steady_now() < end;)
    base::sleep_for(kClockLook);
  feature_levels_ = std::make_unique<FeatureLevels>(metadata_, *reports_, log_.at(Severity::kInfo));
  retention_->start();
}

void Peers::check_clock(std::vector<base::Problem>& out) const {
  const retention::Now now = retention_->now();
  std::optional<std::int64_t> trusted_ns;
  // Until the nodes agree, trusted time may merely follow this machine's clock.
  if (now.is_known || now.trusted_ns != now.wall_ns)
    trusted_ns = now.trusted_ns - base::real_clock().wall_ns();
  if (auto problem = clock_skew_problem(reports_->clocks_ahead_ns(), trusted_ns,
                                        config_.cluster.max_clock_skew))
    out.push_back(*std::move(problem));
}

void Peers::watch_store() {
  const auto peers = [this] {
    ReportsByNode reports = reports_->newest();
    return running_peers(*metadata_.state(),
                         [&](metadata::NodeId node) -> std::optional<std::string> {
                           const auto report = reports.find(node);
                           if (report == reports.end()) return std::nullopt;
                           return std::move(report->second.store_mark);
                         });
  };
  store_.watch(peers, log_.at(Severity::kError), [this](const Error& error) { log_.end(error); });
}

void Peers::stop() {
  retention_->stop();
  if (feature_levels_ != nullptr) feature_levels_->stop();
  store_.stop();
  if (reports_ != nullptr) reports_->stop();
}

}  // namespace lynxdb::node
