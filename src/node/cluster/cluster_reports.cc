#include "node/cluster/cluster_reports.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "cluster/boot_time.h"
#include "node/cluster/fault_tolerance.h"
#include "platform/base/clock.h"
#include "platform/base/runtime.h"

namespace lynxdb::node {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kInterval{1000};
// After a first question that nobody answered.
constexpr milliseconds kDoubtInterval{250};
// For one that does not answer the others wait.
constexpr milliseconds kPatience{500};
constexpr std::chrono::seconds kForgotten{15};

// Nodes that were removed by stopping them would otherwise come to outnumber the running ones.
std::size_t clocks_that_count(const metadata::State& state) {
  constexpr std::size_t kClocksMin = 3;
  const auto current = static_cast<std::size_t>(std::ranges::count_if(
      state.nodes, [&](const auto& entry) { return !is_replaced(state, entry.second); }));
  return std::max(current, std::min(kClocksMin, state.nodes.size()));
}

}  // namespace

cluster::NodeReport own_report(const StoreMonitor& store, const cluster::ReplicaHost& replicas) {
  const storage::ReadView view = store.read_view();
  const server::StoreStatus status = store.status(view, {});
  std::map<metadata::PartitionId, UnflushedEvents> unflushed = unflushed_by_partition(view);
  cluster::NodeReport report{.pending_segments = status.pending_uploads.segments,
                             .pending_bytes = status.pending_uploads.bytes,
                             .pending_seconds = status.pending_uploads.oldest_seconds,
                             .unflushed_events = status.memtable_events,
                             .wal_bytes = status.wal_bytes,
                             .disk_used_bytes = status.disk_used_bytes,
                             .disk_total_bytes = status.disk_total_bytes,
                             .copies = {},
                             .wall_ns = base::real_clock().wall_ns(),
                             .retention = store.retention_text(),
                             .trouble = store.trouble(),
                             .problems = store.node_problems()};
  std::erase_if(report.problems, std::mem_fn(&base::Problem::is_from_metadata));
  for (const auto& [partition, copy] : replicas.status()) {
    auto& entry = report.copies.emplace_back(
        cluster::NodeReport::Copy{partition, copy.high_watermark, copy.log_end, {}});
    for (const auto& [node, log_end] : copy.followers) entry.followers.push_back({node, log_end});
    if (!copy.leader && !copy.salvage)
      entry.at_rest = {copy.leader_epoch, copy.known_committed, copy.epochs, copy.lost_epoch};
    const auto known = view.state().partitions.find(partition);
    if (!copy.leads || known == view.state().partitions.end()) continue;
    entry.flushed_offset = known->second.flushed_offset;
    entry.unflushed = std::move(unflushed[partition]);
  }
  return report;
}

ClusterReports::ClusterReports(cluster::ClusterMetadata& metadata, cluster::DataCalls& calls,
                               Options options)
    : metadata_(metadata),
      calls_(calls),
      options_(std::move(options)),
      contacts_(options_.silence) {
  thread_.start([this] {
    ask_all();
    const base::MutexLock lock(mutex_);
    return contacts_.is_in_doubt() ? kDoubtInterval : kInterval;
  });
}

void ClusterReports::ask_all() {
  const metadata::StatePtr state = metadata_.state();
  for (const auto& [id, node] : state->nodes)
    if (node.name != options_.own_name) ask(node);
  {
    const base::MutexLock lock(mutex_);
    std::erase_if(heard_, [&](const auto& heard) {
      return heard.second.at + kForgotten < base::steady_now();
    });
    contacts_.compare(*state);
  }
  is_metadata_led_ = finds_metadata_leader(*state);
  look_at_silence(*state);
  look_at_disks(*state);
  look_at_troubles(*state);
  look_at_expiry(*state);
}

void ClusterReports::ask(const metadata::NodeEntry& node) {
  const std::int64_t asked_ns = cluster::boot_time_ns();
  const std::int64_t asked_ms = asked_ns / 1'000'000;
  // Another node may live at the address of one that is gone.
  if (node.fenced && !options_.runs(node)) {
    const base::MutexLock lock(mutex_);
    return contacts_.missed(node.id, asked_ms);
  }
  auto report = calls_.report(node.id, base::steady_now() + kPatience);
  // Without a time it is only just starting.
  if (!report || report->wall_ns == 0) return note_no_report(node, asked_ms);
  {
    const base::MutexLock lock(mutex_);
    contacts_.answered(node.id, cluster::boot_time_ms(), report->trouble, report->problems);
  }
  if (node.fenced) return;  // What it says otherwise does not count now.
  // It answered at some time between the two.
  const std::int64_t own_ns = ClusterClock::machine_offset_ns();
  const std::int64_t offset_ns =
      std::clamp(own_ns, report->wall_ns - cluster::boot_time_ns(), report->wall_ns - asked_ns);
  report->clock_ahead_ns = offset_ns - own_ns;
  look_at_clock(node, report->clock_ahead_ns);
  const base::MutexLock lock(mutex_);
  heard_[node.id] = {*std::move(report), node.epoch, base::steady_now(), offset_ns};
}

void ClusterReports::note_no_report(const metadata::NodeEntry& node, std::int64_t asked_ms) {
  const bool starts = options_.runs(node);
  const base::MutexLock lock(mutex_);
  if (starts) {
    contacts_.starts(node.id, cluster::boot_time_ms());
  } else {
    contacts_.missed(node.id, asked_ms);
  }
}

// Whoever has a lease has it from the leader. Without one this node may be the only one that lacks
// it, or nobody leads and all are about to lose theirs.
bool ClusterReports::finds_metadata_leader(const metadata::State& state) const {
  if (options_.has_lease() || metadata_.leads()) return true;
  const ContactsByNode contacts = this->contacts();
  return std::ranges::any_of(contacts, [&](const auto& entry) {
    const auto& [id, contact] = entry;
    return !contact.missed_ms && options_.leads_metadata(state.nodes.at(id));
  });
}

void ClusterReports::look_at_disks(const metadata::State& state) {
  DisksByNode disks;
  {
    const base::MutexLock lock(mutex_);
    for (const auto& [id, heard] : heard_) disks[id] = heard.report.disk;
  }
  options_.tell_disks(state, std::move(disks));
}

void ClusterReports::look_at_silence(const metadata::State& state) {
  std::set<metadata::NodeId> silent;
  for (const auto& [id, contact] : contacts()) {
    if (!contact.is_silent) continue;
    silent.insert(id);
    if (!silent_.contains(id))
      options_.warn(state.nodes.at(id).name + " does not answer this node any more");
  }
  for (const metadata::NodeId id : silent_)
    if (const auto node = state.nodes.find(id); node != state.nodes.end() && !silent.contains(id))
      options_.warn(node->second.name + " answers again");
  silent_ = std::move(silent);
}

// A line when a node begins to take no events, and one when that is over: on every node, so that
// each log tells of it.
void ClusterReports::look_at_troubles(const metadata::State& state) {
  Refusals refusals;
  const auto add = [&](const metadata::NodeEntry& node,
                       const std::optional<storage::Trouble>& trouble) {
    if (!trouble || node.fenced) return;
    const bool is_slow = trouble->cause == storage::kSlowDisk;
    refusals[node.id] =
        fmt::format("{} is {} ({})", node.name, is_slow ? "being avoided" : "not accepting events",
                    trouble->error.message);
  };
  if (const auto* own = metadata::find_node(state, options_.own_name))
    add(*own, options_.trouble());
  for (const auto& [id, contact] : contacts())
    if (const auto node = state.nodes.find(id); node != state.nodes.end())
      add(node->second, contact.trouble);
  for (const auto& [id, why] : refusals)
    if (!refusals_.contains(id)) options_.warn(why + ": others lead its partitions meanwhile");
  for (const auto& [id, why] : refusals_)
    if (const auto node = state.nodes.find(id);
        node != state.nodes.end() && !refusals.contains(id) && !node->second.fenced)
      options_.warn(node->second.name + " accepts events again");
  refusals_ = refusals;
  options_.tell_refusals(refusals);
}

// Segments are dropped for all nodes: not by the clock or the configuration of one that is alone
// with it.
void ClusterReports::look_at_expiry(const metadata::State& state) {
  std::vector<std::int64_t> offsets_ns;
  std::map<std::string, std::string> retention;
  {
    const base::MutexLock lock(mutex_);
    for (const auto& [id, heard] : heard_) {
      offsets_ns.push_back(heard.clock_offset_ns);
      const auto node = state.nodes.find(id);
      if (node != state.nodes.end()) retention[node->second.name] = heard.report.retention;
    }
  }
  // The first node to register must not set a new cluster's trusted time alone.
  options_.clock->compare(
      std::move(offsets_ns),
      std::max<std::size_t>(clocks_that_count(state), std::min(state.min_isr, 2U)));
  options_.tell_retention(retention);
}

void ClusterReports::look_at_clock(const metadata::NodeEntry& node, std::int64_t ahead_ns) {
  const bool is_skewed = std::chrono::nanoseconds(std::abs(ahead_ns)) > options_.clock_skew_max;
  if (is_skewed && skewed_.insert(node.id).second)
    options_.warn(fmt::format(
        "the clock of {} is {:.1f} s {} this node's: check time synchronisation (NTP)", node.name,
        static_cast<double>(std::abs(ahead_ns)) / 1e9, ahead_ns > 0 ? "ahead of" : "behind"));
  if (!is_skewed) skewed_.erase(node.id);
}

std::vector<std::int64_t> ClusterReports::clocks_ahead_ns() const {
  const std::int64_t own_ns = ClusterClock::machine_offset_ns();
  std::vector<std::int64_t> ahead_ns;
  const base::MutexLock lock(mutex_);
  for (const auto& [id, heard] : heard_) ahead_ns.push_back(heard.clock_offset_ns - own_ns);
  return ahead_ns;
}

ContactsByNode ClusterReports::contacts() const {
  const base::MutexLock lock(mutex_);
  return contacts_.all();
}

ReportsByNode ClusterReports::newest() const {
  const metadata::StatePtr state = metadata_.state();
  ReportsByNode reports;
  if (const auto* own = metadata::find_node(*state, options_.own_name))
    reports.emplace(own->id, options_.own());
  const base::MutexLock lock(mutex_);
  // A node that began anew may have less in its logs than it said before.
  for (const auto& [id, heard] : heard_) {
    const auto node = state->nodes.find(id);
    if (node != state->nodes.end() && node->second.epoch == heard.epoch)
      reports.emplace(id, heard.report);
  }
  return reports;
}

}  // namespace lynxdb::node
