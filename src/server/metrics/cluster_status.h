// What a node knows of its cluster: /cluster/status, /cluster/partitions, /status and /metrics.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/json_writer.h"
#include "platform/base/problems.h"
#include "platform/metrics/metrics_text.h"

namespace lynxdb::server {

struct FeatureLevelStatus {
  std::uint32_t level = 1;
  std::uint32_t newest = 1;            // That this version knows.
  std::vector<std::string> held_by{};  // Why it is not that one, a sentence for each cause.
};

// What a node says of itself.
struct ClusterNodeLoad {
  std::uint64_t pending_segments = 0;  // Complete, and not in the object store yet.
  std::uint64_t pending_bytes = 0;
  double pending_seconds = 0;  // How long the oldest has waited.
  std::uint64_t unflushed_events = 0;
  std::uint64_t wal_bytes = 0;
  std::uint64_t disk_used_bytes = 0;
  std::uint64_t disk_total_bytes = 0;  // 0: unknown.
  std::uint64_t lag_events = 0;        // Of its copies, behind their leaders.
  double clock_ahead_seconds = 0;      // Of the clock of the node that says so.
};

struct ClusterNodeStatus {
  std::string name;
  std::string cluster_address;
  std::string http_address;
  std::vector<std::string> roles;
  bool is_alive = false;                   // Not fenced: the cluster counts on it.
  bool is_silent = false;                  // It does not answer the node that says so.
  double silent_seconds = 0;               // Since it did; 0: it does.
  std::optional<std::int64_t> heard_ns{};  // When it did, of others; nothing: not yet.
  bool is_draining = false;                // It gives its copies away.
  std::uint32_t epoch = 0;
  std::uint64_t leads = 0;                // Partitions.
  std::uint64_t follows = 0;              // The same: copies that it keeps and does not lead.
  std::optional<ClusterNodeLoad> load{};  // Of those that said it lately.
  std::string version{};                  // Of their program; "" when it was not said.
  // Of its certificate on the cluster port, which is encrypted; negative: it ran out.
  std::optional<double> certificate_days_left{};
  std::string zone{};
  std::optional<bool> is_voter{};  // Only with Raft.
};

// What keeps a cluster from being whole.
struct ClusterProblem {
  std::string cause;  // A word for machines: "silent", "disk_full", ...
  std::string node;   // Whose it is; "" = of all.
  std::optional<std::int64_t> since_ns;
  std::string message;  // For people: who and what, since when.
  std::string advice;   // What to do about it.
  bool blocks_restart = true;
  base::Remedy remedy{};
  std::string report{};  // If `node` reported it itself: the message without the node's name.
};

struct ClusterPartitionStatus {
  std::uint32_t id = 0;
  std::string leader;  // Node names; "" when there is none.
  std::uint32_t leader_epoch = 0;
  std::vector<std::string> replicas;
  std::vector<std::string> isr;
  std::vector<std::string> elr;
  std::uint64_t flushed_offset = 0;
  // The leader's, when it is known; else of this node's copy, if it keeps one.
  std::optional<std::uint64_t> high_watermark;
  std::optional<std::uint64_t> log_end;
  std::optional<std::uint64_t> lag_events;  // Of the copy that is furthest behind, as far as known.
};

struct ClusterStatus {
  std::string cluster_id;
  std::string node;         // This one.
  std::string meta_leader;  // "" when it is not known.
  std::uint64_t metadata_version = 0;
  std::uint64_t metadata_hash = 0;  // Of that version: the same on all nodes.
  double lease_seconds = 0;         // What is left; 0: this node may not answer for what it leads.
  std::uint32_t replication_factor = 0;
  std::uint32_t min_isr = 0;
  std::uint32_t target_min_isr = 0;    // Above min_isr while a raise waits for replicas.
  std::uint64_t leaderless = 0;        // Partitions that take no events, and cannot be read.
  std::uint64_t under_min_isr = 0;     // Partitions that take no events.
  std::uint64_t under_replicated = 0;  // Fewer copies in sync than there should be.
  FeatureLevelStatus feature_level{};
  std::vector<ClusterNodeStatus> nodes;
  std::vector<ClusterPartitionStatus> partitions;
  std::vector<ClusterProblem> problems{};  // Worst first.
  std::string effect{};                    // What they stop.
  // Another node may be restarted: all copies are in sync that the nodes can keep.
  bool is_ready_for_restart = false;
  // Of this node's cluster port: "automatic", "configured" or "off"; "" if it has none.
  std::string tls{};
  // What this node expects within seconds, such as "the agreed time". Readiness waits for it.
  std::vector<std::string> awaited{};
  // How many more nodes may fail at once, with writes and queries resuming by themselves.
  std::uint64_t failures_survived = 0;
};

// "healthy", "degraded" (there is a problem, or a partition lacks copies) or "unavailable" (no
// partition has a leader, or nobody leads the metadata).
std::string_view state_of(const ClusterStatus& status);

// Members of an object that is open: these, too.
void write_members(event::JsonWriter& out, const FeatureLevelStatus& status);
void write_members(event::JsonWriter& out, const ClusterStatus& status);
void write_problems(event::JsonWriter& out, const std::vector<ClusterProblem>& problems);
// The gauge `name`, with one sample for each node and cause.
void write_problem_gauge(metrics::MetricsText& out, std::string_view name,
                         const std::vector<ClusterProblem>& problems);
void write_json(event::JsonWriter& out, const std::vector<ClusterPartitionStatus>& partitions);
void write_metrics(metrics::MetricsText& out, const ClusterStatus& status);

}  // namespace lynxdb::server
