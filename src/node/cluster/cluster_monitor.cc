#include "node/cluster/cluster_monitor.h"

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "cluster/boot_time.h"
#include "consensus/metadata/replication_policy.h"
#include "node/cluster/fault_tolerance.h"
#include "node/feature_levels.h"
#include "platform/base/clock.h"

namespace lynxdb::node {
namespace {

using metadata::NodeId;

std::vector<std::string> role_names(const metadata::NodeEntry& node) {
  constexpr std::array<std::pair<metadata::Role, const char*>, 3> kRoles{
      {{metadata::Role::kMeta, "meta"},
       {metadata::Role::kIngest, "ingest"},
       {metadata::Role::kQuery, "query"}}};
  std::vector<std::string> names;
  for (const auto& [role, name] : kRoles)
    if (node.has(role)) names.emplace_back(name);
  return names;
}

std::string name_of(const metadata::State& state, std::optional<NodeId> node) {
  const auto entry = node ? state.nodes.find(*node) : state.nodes.end();
  return entry == state.nodes.end() ? std::string() : entry->second.name;
}

std::vector<std::string> names_of(const metadata::State& state, const std::vector<NodeId>& nodes) {
  std::vector<std::string> names;
  for (const NodeId node : nodes) names.push_back(name_of(state, node));
  return names;
}

server::ClusterNodeStatus node_status(const ClusterView& view, const metadata::NodeEntry& node) {
  const metadata::State& state = view.state;
  server::ClusterNodeStatus status{.name = node.name,
                                   .cluster_address = node.cluster_address,
                                   .http_address = node.http_address,
                                   .roles = role_names(node),
                                   .is_alive = !node.fenced,
                                   .is_draining = node.draining,
                                   .epoch = node.epoch};
  status.zone = node.zone;
  if (view.voters) status.is_voter = view.voters->contains(node.raft_id);
  status.heard_ns = view.heard_ns(node.id);
  if (const Contact* const contact = view.contact(node.id); contact != nullptr) {
    status.is_silent = contact->is_silent;
    const auto since_ms = contact->heard_ms ? contact->heard_ms : contact->missed_ms;
    if (contact->is_silent)
      status.silent_seconds = static_cast<double>(view.now_ms - *since_ms) / 1000;
  }
  for (const auto& [id, partition] : state.partitions) {
    const bool leads = partition.copies.leader == node.id;
    const auto& replicas = partition.copies.replicas;
    const bool keeps = std::ranges::contains(replicas, node.id);
    status.leads += leads ? 1 : 0;
    status.follows += keeps && !leads ? 1 : 0;
  }
  return status;
}

double lease_seconds(const cluster::ReplicaHost& replicas) {
  const std::int64_t left_ms = replicas.lease_end_ms() - cluster::boot_time_ms();
  return static_cast<double>(std::max<std::int64_t>(left_ms, 0)) / 1000;
}

using Copy = cluster::NodeReport::Copy;

// What the node says of its copy; null when it says nothing.
const Copy* copy_of(const ReportsByNode& reports, NodeId node, metadata::PartitionId partition) {
  const auto report = reports.find(node);
  if (report == reports.end()) return nullptr;
  const auto& copies = report->second.copies;
  const auto found = std::lower_bound(
      copies.begin(), copies.end(), partition,
      [](const Copy& copy, metadata::PartitionId id) { return copy.partition < id; });
  return found != copies.end() && found->partition == partition ? &*found : nullptr;
}

// What the leader says of its followers, all of one moment.
std::map<NodeId, std::uint64_t> lags_of(const Copy& leader) {
  std::map<NodeId, std::uint64_t> lags;
  for (const auto& follower : leader.followers)
    lags[follower.node] = leader.log_end > follower.log_end ? leader.log_end - follower.log_end : 0;
  return lags;
}

server::ClusterNodeLoad load_of(const cluster::NodeReport& report, std::uint64_t lag_events) {
  return {.pending_segments = report.pending_segments,
          .pending_bytes = report.pending_bytes,
          .pending_seconds = report.pending_seconds,
          .unflushed_events = report.unflushed_events,
          .wal_bytes = report.wal_bytes,
          .disk_used_bytes = report.disk_used_bytes,
          .disk_total_bytes = report.disk_total_bytes,
          .lag_events = lag_events,
          .clock_ahead_seconds = static_cast<double>(report.clock_ahead_ns) / 1e9};
}

}  // namespace

std::optional<server::ClusterStatus> ClusterMonitor::cluster() const {
  const metadata::StatePtr state = metadata_.state();
  server::ClusterStatus status{.cluster_id = state->cluster_id,
                               .node = node_name_,
                               .meta_leader = {},
                               .metadata_version = state->version,
                               .metadata_hash = hash_of(*state),
                               .lease_seconds = lease_seconds(replicas_),
                               .replication_factor = state->replication_factor,
                               .min_isr = state->min_isr,
                               .feature_level = {},
                               .nodes = {},
                               .partitions = {}};
  const ClusterView view = view_of(*state);
  const PartitionCounts counts = count_partitions(view);
  status.leaderless = counts.leaderless;
  status.under_min_isr = counts.under_min_isr;
  status.under_replicated = counts.under_replicated;
  status.target_min_isr = metadata::target_replication_policy(*state).min_isr;
  status.tls = certificates_.kind();
  status.problems = find_problems(view);
  status.effect = effect_of(view, counts);
  status.is_ready_for_restart = is_ready_for_restart(view, status.problems, counts);
  status.failures_survived = failures_survived(view);
  // An engine may know only who led before.
  const std::string leader = view.is_metadata_led ? metadata_.leader_address() : "";
  for (const auto& [id, node] : state->nodes) {
    status.nodes.push_back(node_status(view, node));
    status.nodes.back().certificate_days_left = certificates_.days_left(node);
    if (node.cluster_address == leader) status.meta_leader = node.name;
  }
  const ReportsByNode reports = reports_.newest();
  status.feature_level =
      level_status(*state, look_ahead(*state, reports, metadata_.unregistered_members()));
  // Not only its own: the arrival of a third node also makes the second one a voter.
  if (has_pending_promotion(view)) status.awaited.emplace_back("a new voter's promotion");
  if (has_pending_links(view, reports)) status.awaited.emplace_back("its links to the other nodes");
  if (!reports_.knows_time()) status.awaited.emplace_back("the agreed time");
  if (is_level_due(*state, reports, view.contacts, metadata_.unregistered_members()))
    status.awaited.emplace_back("the cluster's feature level");
  const metadata::NodeEntry* const own = metadata::find_node(*state, node_name_);
  std::map<NodeId, std::uint64_t> lag;
  for (const auto& [id, partition] : state->partitions) {
    server::ClusterPartitionStatus& row = status.partitions.emplace_back();
    row.id = id.value();
    row.leader = name_of(*state, partition.copies.leader);
    row.leader_epoch = partition.leader_epoch;
    row.replicas = names_of(*state, partition.copies.replicas);
    row.isr = names_of(*state, partition.copies.isr);
    row.elr = names_of(*state, partition.copies.elr);
    row.flushed_offset = partition.flushed_offset;
    const auto& led_by = partition.copies.leader;
    const Copy* const leading = led_by ? copy_of(reports, *led_by, id) : nullptr;
    const Copy* const known =
        leading == nullptr && own != nullptr ? copy_of(reports, own->id, id) : leading;
    if (known == nullptr) continue;
    row.high_watermark = known->high_watermark;
    row.log_end = known->log_end;
    if (leading == nullptr) continue;
    row.lag_events = 0;
    for (const auto& [node, events] : lags_of(*leading)) {
      row.lag_events = std::max(*row.lag_events, events);
      lag[node] += events;
    }
  }
  auto shown = status.nodes.begin();
  for (const auto& [id, node] : state->nodes) {
    const auto report = reports.find(id);
    if (report != reports.end()) {
      shown->load = load_of(report->second, lag[id]);
      shown->version = report->second.version;
    }
    ++shown;
  }
  std::ranges::sort(status.nodes, {}, &server::ClusterNodeStatus::name);
  return status;
}

std::uint64_t ClusterMonitor::hash_of(const metadata::State& state) const {
  const base::MutexLock lock(mutex_);
  if (hashed_version_ != state.version) {
    hash_ = metadata::state_hash(state);
    hashed_version_ = state.version;
  }
  return hash_;
}

server::StoreStatus ClusterMonitor::status() const {
  // What is flushed after a report is in the segments of a later view.
  const ReportsByNode reports = reports_.newest();
  const storage::ReadView view = store_.read_view();
  server::StoreStatus status = store_.status(view, unflushed_of_leaders(reports, view.state()));
  status.feature_level = level_status(
      view.state(), look_ahead(view.state(), reports, metadata_.unregistered_members()));
  return status;
}

// A leader of too few copies that has taken over cannot learn whether the end of its log was
// committed.
std::set<metadata::PartitionId> ClusterMonitor::unsure_partitions(
    const metadata::State& state) const {
  std::set<metadata::PartitionId> unsure;
  for (const auto& [id, partition] : state.partitions)
    if (partition.copies.leader && partition.copies.isr.size() < state.min_isr) unsure.insert(id);
  if (unsure.empty()) return unsure;
  const ReportsByNode reports = reports_.newest();
  std::erase_if(unsure, [&](metadata::PartitionId id) {
    const Copy* const copy = copy_of(reports, *state.partitions.at(id).copies.leader, id);
    return copy == nullptr || copy->high_watermark == copy->log_end;
  });
  return unsure;
}

ClusterView ClusterMonitor::view_of(const metadata::State& state) const {
  return {.state = state,
          .own_name = node_name_,
          .has_lease = lease_seconds(replicas_) > 0,
          .trouble = store_.trouble(),
          .contacts = reports_.contacts(),
          .seeds = seeds_,
          .is_metadata_led = reports_.is_metadata_led(),
          .metadata_problem = metadata_.problem(),
          .unsure_partitions = unsure_partitions(state),
          .disk = store_.disk_health(),
          .certificate_faults = certificates_.faults(state),
          .own_problems = store_.node_problems(),
          .retention_disagreement = store_.retention_disagreement(),
          .voters = metadata_.voters(),
          .links = links_.status(),
          .now_ms = cluster::boot_time_ms(),
          .wall_ns = base::real_clock().wall_ns()};
}

server::Health ClusterMonitor::health() const {
  using server::HealthState;
  if (const auto healthy = metadata_.health(); !healthy)
    return {HealthState::kUnhealthy, healthy.error().message};
  const metadata::StatePtr state = metadata_.state();
  const ClusterView view = view_of(*state);
  const PartitionCounts counts = count_partitions(view);
  const std::string summary = summary_of(find_problems(view), effect_of(view, counts));
  if (!view.has_lease || view.is_shut_out() || view.is_stopped_by_links())
    return {HealthState::kUnhealthy, summary};
  // As every event is answered with 503.
  if (counts.stopped > 0 && counts.stopped == counts.total)
    return {HealthState::kUnhealthy, summary.empty() ? effect_of(view, counts) : summary};
  // Without room here others lead, and this node brings them what it is sent.
  const bool is_relieved = view.trouble && view.trouble->cause != storage::kLogFails;
  const server::Health store = is_relieved ? server::Health() : store_.own_health();
  if (store.state == HealthState::kUnhealthy) return store;
  if (!summary.empty())
    return {HealthState::kDegraded, summary + (store.reason.empty() ? "" : "; " + store.reason)};
  if (store.state != HealthState::kHealthy) return store;
  if (counts.leaderless > 0)
    return {HealthState::kDegraded,
            std::to_string(counts.leaderless) + " partitions have no leader"};
  if (counts.under_min_isr > 0)
    return {HealthState::kDegraded, std::to_string(counts.under_min_isr) +
                                        " partitions have too few replicas to accept events"};
  return {};
}

std::vector<server::ClusterProblem> ClusterMonitor::problems() const {
  const metadata::StatePtr state = metadata_.state();
  return find_problems(view_of(*state));
}

void ClusterMonitor::write_metrics(metrics::MetricsText& out) const {
  store_.write_metrics(out);
  server::write_metrics(out, *cluster());
}

}  // namespace lynxdb::node
