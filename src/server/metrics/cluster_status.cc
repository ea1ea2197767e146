#include "server/metrics/cluster_status.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

namespace lynxdb::server {
namespace {

std::string_view state_of(const ClusterNodeStatus& node) {
  if (!node.is_alive) return "fenced";
  if (node.is_silent) return "silent";
  return node.is_draining ? "draining" : "alive";
}

void write_load(event::JsonWriter& out, const ClusterNodeLoad& load) {
  out.member("lag_events", load.lag_events);
  out.name("uploads").begin_object().member("pending", load.pending_segments);
  out.member("pending_bytes", load.pending_bytes);
  out.member("oldest_seconds", load.pending_seconds).end_object();
  out.member("unflushed_events", load.unflushed_events).member("wal_bytes", load.wal_bytes);
  out.name("disk").begin_object().member("used_bytes", load.disk_used_bytes);
  out.member("total_bytes", load.disk_total_bytes).end_object();
  out.member("clock_ahead_seconds", load.clock_ahead_seconds);
}

void write_node(event::JsonWriter& out, const ClusterNodeStatus& node) {
  out.begin_object().member("node_id", node.name).member("address", node.cluster_address);
  out.member("http_address", node.http_address);
  out.name("roles").strings(node.roles);
  if (!node.zone.empty()) out.member("zone", node.zone);
  if (node.is_voter) out.member("voter", *node.is_voter);
  out.member("state", state_of(node)).member("node_epoch", node.epoch);
  if (node.heard_ns) out.member("last_heard", event::ValueView::timestamp(*node.heard_ns));
  if (!node.version.empty()) out.member("version", node.version);
  if (node.certificate_days_left) out.member("certificate_days_left", *node.certificate_days_left);
  out.member("partitions_led", node.leads).member("partitions_followed", node.follows);
  if (node.load) write_load(out, *node.load);
  out.end_object();
}

void write_offset(event::JsonWriter& out, std::string_view name,
                  const std::optional<std::uint64_t>& offset) {
  offset ? out.member(name, *offset) : out.name(name).null();
}

}  // namespace

std::string_view state_of(const ClusterStatus& status) {
  const bool is_formed = !status.partitions.empty() && !status.meta_leader.empty();
  if (!is_formed || status.leaderless == status.partitions.size()) return "unavailable";
  const bool is_whole = status.problems.empty() &&
                        status.leaderless + status.under_min_isr + status.under_replicated == 0;
  return is_whole ? "healthy" : "degraded";
}

void write_members(event::JsonWriter& out, const FeatureLevelStatus& status) {
  out.member("feature_level", status.level);
  if (status.level < status.newest) out.member("feature_level_newest", status.newest);
  if (!status.held_by.empty()) out.name("feature_level_held_by").strings(status.held_by);
}

void write_problems(event::JsonWriter& out, const std::vector<ClusterProblem>& problems) {
  out.name("problems").begin_array();
  for (const ClusterProblem& problem : problems) {
    out.begin_object().member("cause", problem.cause);
    if (!problem.node.empty()) out.member("node_id", problem.node);
    if (problem.since_ns) out.member("since", event::ValueView::timestamp(*problem.since_ns));
    out.member("message", problem.message);
    if (!problem.advice.empty()) out.member("advice", problem.advice);
    if (!problem.remedy.action.empty()) out.member("remedy", problem.remedy.action);
    if (!problem.remedy.id.empty()) out.member("remedy_id", problem.remedy.id);
    out.end_object();
  }
  out.end_array();
}

void write_problem_gauge(metrics::MetricsText& out, std::string_view name,
                         const std::vector<ClusterProblem>& problems) {
  out.family(name, "gauge", "1 for each current problem; see /api/v1/cluster/status for details.");
  std::set<std::pair<std::string_view, std::string_view>> written;
  for (const ClusterProblem& problem : problems)
    if (written.emplace(problem.node, problem.cause).second)
      out.sample(1, {{"node", problem.node}, {"cause", problem.cause}});
}

void write_members(event::JsonWriter& out, const ClusterStatus& status) {
  out.member("cluster_id", status.cluster_id).member("status", state_of(status));
  write_problems(out, status.problems);
  if (!status.problems.empty()) out.member("effect", status.effect);
  out.member("ready_for_restart", status.is_ready_for_restart);
  out.member("failures_survived", status.failures_survived);
  out.member("node_id", status.node).member("meta_leader", status.meta_leader);
  out.member("metadata_version", status.metadata_version);
  out.member("metadata_hash", fmt::format("{:016x}", status.metadata_hash));
  out.member("lease_seconds", status.lease_seconds);
  out.member("replication_factor", status.replication_factor).member("min_isr", status.min_isr);
  if (status.target_min_isr > status.min_isr) out.member("pending_min_isr", status.target_min_isr);
  write_members(out, status.feature_level);
  if (!status.tls.empty()) out.member("tls", status.tls);
  out.name("nodes").begin_array();
  for (const ClusterNodeStatus& node : status.nodes) write_node(out, node);
  out.end_array().name("partitions").begin_object();
  out.member("total", status.partitions.size()).member("leaderless", status.leaderless);
  out.member("under_replicated", status.under_replicated);
  out.member("under_min_isr", status.under_min_isr).end_object();
  out.member("node_count", status.nodes.size());
}

void write_json(event::JsonWriter& out, const std::vector<ClusterPartitionStatus>& partitions) {
  out.begin_array();
  for (const ClusterPartitionStatus& partition : partitions) {
    out.begin_object().member("partition", partition.id).member("leader", partition.leader);
    out.member("leader_epoch", partition.leader_epoch);
    out.name("isr").strings(partition.isr);
    out.name("elr").strings(partition.elr);
    out.name("replicas").strings(partition.replicas);
    out.member("flushed_offset", partition.flushed_offset);
    write_offset(out, "high_watermark", partition.high_watermark);
    write_offset(out, "log_end", partition.log_end);
    write_offset(out, "lag_events", partition.lag_events);
    out.end_object();
  }
  out.end_array();
}

void write_metrics(metrics::MetricsText& out, const ClusterStatus& status) {
  std::uint64_t alive = 0;
  std::uint64_t lag = 0;
  double skew = 0;
  for (const ClusterNodeStatus& node : status.nodes) {
    alive += node.is_alive && !node.is_silent ? 1 : 0;
    if (node.load && node.name == status.node) lag = node.load->lag_events;
    if (node.load) skew = std::max(skew, std::abs(node.load->clock_ahead_seconds));
  }
  out.family("cluster_certificate_days_left", "gauge",
             "Days until the certificate of this node's cluster port expires, if there is one.");
  for (const ClusterNodeStatus& node : status.nodes)
    if (node.certificate_days_left && node.name == status.node)
      out.sample(*node.certificate_days_left, {});
  std::uint64_t led = 0;
  std::uint64_t copies = 0;
  std::uint64_t uncommitted = 0;
  for (const ClusterPartitionStatus& partition : status.partitions) {
    copies += std::ranges::contains(partition.replicas, status.node) ? 1 : 0;
    if (partition.leader != status.node) continue;
    ++led;
    if (partition.log_end) uncommitted += *partition.log_end - *partition.high_watermark;
  }
  out.gauge("cluster_nodes", "Nodes in the cluster.", status.nodes.size())
      .gauge("cluster_alive_nodes", "Nodes with a recent heartbeat.", alive)
      .gauge("cluster_failures_survived", "How many more nodes may fail at once.",
             status.failures_survived)
      .gauge("cluster_has_meta_leader", "1 while this node knows the metadata leader.",
             status.meta_leader.empty() ? 0 : 1)
      .gauge("cluster_metadata_version", "Version of the metadata that this node uses.",
             status.metadata_version)
      .gauge("cluster_feature_level", "Feature level of the cluster.", status.feature_level.level)
      .gauge("cluster_lease_seconds", "Time left on this node's leader lease.",
             status.lease_seconds)
      .gauge("cluster_partitions", "Partitions.", status.partitions.size())
      .gauge("cluster_leaderless_partitions", "Partitions without a leader.", status.leaderless)
      .gauge("cluster_under_min_isr_partitions", "Partitions that are not accepting events.",
             status.under_min_isr)
      .gauge("cluster_under_replicated_partitions", "Partitions with too few in-sync replicas.",
             status.under_replicated)
      .gauge("cluster_led_partitions", "Partitions that this node leads.", led)
      .gauge("cluster_copies", "Partition replicas on this node.", copies)
      .gauge("cluster_lag_events", "Lag of this node's replicas behind their leaders, in events.",
             lag)
      .gauge("cluster_clock_skew_seconds", "Largest clock skew between this node and another.",
             skew)
      .gauge("cluster_uncommitted_events",
             "Events awaiting replication in partitions that this node leads.", uncommitted);
  out.family("cluster_node_silent_seconds", "gauge",
             "Time since this node lost contact with another node; 0 while in contact.");
  for (const ClusterNodeStatus& node : status.nodes)
    if (node.name != status.node) out.sample(node.silent_seconds, {{"node", node.name}});
  write_problem_gauge(out, "cluster_problem", status.problems);
}

}  // namespace lynxdb::server
