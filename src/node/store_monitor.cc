#include "node/store_monitor.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <string_view>

#include "consensus/metadata/deletes.h"
#include "consensus/metadata/immutable.h"
#include "node/feature_levels.h"
#include "platform/base/clock.h"
#include "platform/base/thread_shortage.h"
#include "platform/retention/period.h"
#include "storage/backup/integrity.h"
#include "storage/store/erasure/erasure.h"
#include "storage/store/manifest/lineage.h"

namespace lynxdb::node {
namespace {

using server::IndexStatus;

void widen(IndexStatus& status, std::int64_t first_ns, std::int64_t last_ns) {
  status.first_ns = std::min(status.first_ns.value_or(first_ns), first_ns);
  status.last_ns = std::max(status.last_ns.value_or(last_ns), last_ns);
}

using Indexes = std::map<std::string, IndexStatus, std::less<>>;

IndexStatus& of(Indexes& indexes, std::string_view name) {
  const auto found = indexes.find(name);
  if (found != indexes.end()) return found->second;
  IndexStatus& status = indexes[std::string(name)];
  status.name = name;
  return status;
}

double in_seconds(std::chrono::nanoseconds time) {
  return std::chrono::duration<double>(time).count();
}

void write_object_store(metrics::MetricsText& out, const io::ObjectStoreStats& stats) {
  out.counter("s3_requests_total", "Requests to the object store, including retries.",
              stats.requests)
      .counter("s3_retries_total", "Requests that were retried.", stats.retries)
      .counter("s3_throttled_total", "Requests refused with 503 or 429.", stats.throttled)
      .counter("s3_hedged_reads_total", "Slow reads that were sent a second time.", stats.hedges)
      .gauge("s3_read_window", "Reads that may be under way at once.", stats.read_window)
      .counter("s3_errors_total", "Operations that failed after all retries.", stats.errors)
      .counter("s3_sent_bytes_total", "Bytes of objects sent.", stats.bytes_sent)
      .counter("s3_received_bytes_total", "Bytes of objects received.", stats.bytes_received);
}

// Counted in blocks of up to io::RangeCache::kBlockBytes.
void write_cache(metrics::MetricsText& out, const io::RangeCacheStats& stats) {
  out.family("cache_hits_total", "counter", "Blocks of objects that were cached.");
  out.sample(stats.memory_hits, {{"tier", "memory"}});
  out.sample(stats.disk_hits, {{"tier", "disk"}});
  out.counter("cache_misses_total", "Blocks that had to be fetched.", stats.misses);
  out.counter("cache_damaged_total", "Cached blocks that were corrupt.", stats.damaged);
  out.family("cache_bytes", "gauge", "Bytes of cached blocks.");
  out.sample(stats.memory_bytes, {{"tier", "memory"}});
  out.sample(stats.disk_bytes, {{"tier", "disk"}});
}

void write_pending_deletes(metrics::MetricsText& out, const metadata::State& state,
                           std::int64_t now_ns) {
  const std::vector<metadata::Delete> pending = pending_deletes(state);
  std::int64_t due_ns = now_ns;
  for (const metadata::Delete& entry : pending)
    if (!entry.is_undone) due_ns = std::min(due_ns, entry.erase_at_ns);
  out.gauge("deletes_pending", "Deletes that have no receipt yet.", pending.size())
      .gauge("deletes_erasing_seconds", "How long the oldest pending delete has been erasing.",
             in_seconds(std::chrono::nanoseconds(now_ns - due_ns)));
}

void add_history_conflict(const metadata::State& state, std::vector<base::Problem>& out) {
  std::optional<Error> conflict = storage::history_conflict(state);
  if (!conflict) return;
  const storage::LineageRecord lineage = storage::lineage_of(state).value();
  const bool is_contested = lineage.standing == storage::Standing::kContested;
  out.push_back({.cause = "history_conflict",
                 .message = std::move(conflict->message),
                 .advice = std::move(conflict->suggestion),
                 .is_cluster_wide = true,
                 .is_from_metadata = true,
                 .remedy = {is_contested ? "claim" : "claim_or_recover", lineage.link.token}});
}

void add_retention_problems(indexes::RetentionManager& retention, std::vector<base::Problem>& out) {
  if (auto jump = retention.clock_jump(); jump && jump->needs_attention)
    out.push_back({.cause = "clock_jump",
                   .message = std::move(jump->message),
                   .advice = std::move(jump->advice),
                   .is_cluster_wide = true,
                   .is_from_metadata = true});
  // Not cluster-wide, since nodes of another version may be able to read it.
  for (Error& error : retention.unreadable_records())
    out.push_back({.cause = "unreadable_record",
                   .message = std::move(error.message),
                   .advice = std::move(error.suggestion)});
}

}  // namespace

StoreMonitor::StoreMonitor(storage::Store& store, Sources sources)
    : store_(store),
      sources_(std::move(sources)),
      problems_(sources_.problems == nullptr ? own_problems_ : *sources_.problems),
      registration_(problems_.add_scoped(std::bind_front(&StoreMonitor::check, this))) {}

server::StoreStatus StoreMonitor::status() const {
  const storage::ReadView view = store_.read_view();
  UnflushedEvents unflushed;
  for (const auto& [partition, events] : unflushed_by_partition(view))
    unflushed.insert(unflushed.end(), events.begin(), events.end());
  return status(view, unflushed);
}

server::StoreStatus StoreMonitor::status(const storage::ReadView& view,
                                         const UnflushedEvents& unflushed) const {
  const retention::PolicyPtr policy =
      sources_.retention == nullptr ? retention::fixed_policy({}) : sources_.retention->policy();
  const storage::StoreStats stats = store_.stats();
  const io::RangeCacheStats cache =
      sources_.cache == nullptr ? io::RangeCacheStats() : sources_.cache->stats();
  server::StoreStatus status{
      .wal_bytes = stats.wal_bytes,
      .segments = view.state().segments.size(),
      .pending_uploads = {.segments = stats.staged_segments,
                          .bytes = stats.staged_bytes,
                          .oldest_seconds = in_seconds(stats.staged_oldest),
                          .problem = upload_problem(stats)},
      .retention = retention::period_text(policy->configured.all),
      .indexes = {},
      .feature_level = level_status(view.state(), look_ahead_alone(view.state())),
      .memory = {stats.memtable_bytes, stats.replication_buffer_bytes, stats.retry_id_bytes,
                 stats.retry_id_index_bytes, cache.memory_bytes, cache.disk_index_bytes}};
  Indexes indexes;
  for (const auto& [name, segments] : view.state().segments.indexes()) {
    IndexStatus& index = of(indexes, name);
    index.events += segments.rows;
    index.storage_bytes += segments.size_bytes;
    widen(index, segments.time_min_ns(), segments.time_max_ns());
    status.events += segments.rows;
    status.storage_bytes += segments.size_bytes;
  }
  for (const metadata::Delete& entry : pending_deletes(view.state())) {
    if (!entry.hides_events() || !view.state().segments.indexes().contains(entry.filter.index))
      continue;
    IndexStatus& index = of(indexes, entry.filter.index);
    const std::uint64_t hidden = std::min(
        index.events, entry.matched_events - std::min(entry.matched_events, entry.erased_events));
    index.events -= hidden;
    status.events -= hidden;
  }
  for (const storage::StagedSegmentPtr& staged : view.staged()) {
    of(indexes, staged->entry().index).storage_bytes += staged->entry().size_bytes;
    status.storage_bytes += staged->entry().size_bytes;
  }
  for (const auto& events : unflushed) {
    IndexStatus& index = of(indexes, events.index);
    index.events += events.events;
    widen(index, events.first_ns, events.last_ns);
    status.events += events.events;
    status.unflushed.push_back(
        {events.index, events.events, 0, events.first_ns, events.last_ns, {}});
  }
  for (const storage::TailBatchPtr& tail : view.tail()) status.memtable_events += tail->rows;
  for (auto& [name, index] : indexes) {
    index.retention = retention::period_text(policy->configured.period_of(name));
    index.max_size_bytes = policy->configured.bytes_of(name);
    index.is_immutable = is_immutable(view.state().records, name);
    status.indexes.push_back(std::move(index));
  }
  if (sources_.disk) {
    if (const Result<io::DiskSpace> disk = sources_.disk()) {
      status.disk_total_bytes = disk->total_bytes;
      status.disk_used_bytes = disk->total_bytes - disk->free_bytes;
    }
  }
  return status;
}

// Without an answer of the object store nothing may have been tried.
std::string StoreMonitor::upload_problem(const storage::StoreStats& stats) const {
  if (!stats.upload_problem.empty() || sources_.objects_check == nullptr)
    return stats.upload_problem;
  const auto silence = sources_.objects_check->silence();
  return silence ? silence->error.message : "";
}

std::string StoreMonitor::damage() const {
  if (sources_.segments == nullptr) return {};
  const std::map<std::string, std::string> damaged = sources_.segments->damaged();
  if (damaged.empty()) return {};
  const storage::ReadView view = store_.read_view();
  for (const auto& [id, segment] : view.state().segments)
    if (const auto found = damaged.find(segment->object_key); found != damaged.end())
      return found->second;
  return {};
}

void StoreMonitor::check(std::vector<base::Problem>& out) const {
  const storage::StoreStats stats = store_.stats();
  if (auto problem = object_store_problem(stats)) out.push_back(*std::move(problem));
  if (auto problem = base::thread_shortage()) out.push_back(*std::move(problem));
  if (const storage::DiskHealth disk = store_.disk_health(); disk.is_slow)
    out.push_back(
        {.cause = storage::kSlowDisk,
         .message = "the disk is slow: " + disk.symptom,
         .advice = "check the disk of data_dir and what else is using it, or replace it"});
  if (!stats.flush_problem.empty())
    out.push_back({.cause = "flush_fails",
                   .message = "flushes fail: " + stats.flush_problem,
                   .advice = "check the disk of data_dir; events stay in the write-ahead log"});
  if (const auto& failure = stats.deletion_failure)
    out.push_back({.cause = "deletion_fails",
                   .message = "expired and replaced objects cannot be deleted: " + failure->message,
                   .advice = failure->suggestion.empty()
                                 ? "check that the object store allows deletions"
                                 : failure->suggestion});
  if (const std::string why = sources_.cache ? sources_.cache->disk_failure() : ""; !why.empty())
    out.push_back({.cause = "cache_disk",
                   .message = "segments are not cached, as free space is unknown: " + why,
                   .advice = "check the disk of data_dir, then restart the node"});
  const std::string verify = "run `lynxdb verify` for details and repair options";
  if (!stats.compaction_problem.empty())
    out.push_back({.cause = "compaction_blocked",
                   .message = "segments cannot be merged: " + stats.compaction_problem,
                   .advice = verify});
  if (stats.is_compaction_behind)
    out.push_back(
        {.cause = "compaction_backlog",
         .message = fmt::format(
             "compaction is behind, which slows queries: {} segments have waited up to {} minutes",
             stats.compaction_backlog_segments,
             std::chrono::floor<std::chrono::minutes>(stats.compaction_backlog_age).count()),
         .advice = "look for compaction errors in the logs; otherwise raise "
                   "storage.compaction_workers or storage.compaction_rate_limit_mb, or add cores "
                   "or ingest nodes",
         .is_cluster_wide = true,
         .is_from_metadata = true});
  if (const std::string damage = this->damage(); !damage.empty())
    out.push_back(
        {.cause = "unreadable_segment", .message = "queries fail: " + damage, .advice = verify});
  const auto found = sources_.metadata == nullptr
                         ? std::nullopt
                         : backup::damage_report(*sources_.metadata->state());
  if (found)
    out.push_back({.cause = "damaged_segments",
                   .message = found->message,
                   .advice = found->suggestion,
                   .is_cluster_wide = true,
                   .is_from_metadata = true});
  if (sources_.metadata != nullptr) add_history_conflict(*sources_.metadata->state(), out);
  if (sources_.retention != nullptr) add_retention_problems(*sources_.retention, out);
  if (stats.manifest_warning)
    out.push_back({.cause = "manifest_size",
                   .message = stats.manifest_warning->message,
                   .advice = stats.manifest_warning->suggestion,
                   .is_cluster_wide = true,
                   .is_from_metadata = true});
}

std::optional<base::Problem> StoreMonitor::object_store_problem(
    const storage::StoreStats& stats) const {
  const ObjectStoreCheck* const check = sources_.objects_check;
  if (const auto silence = check == nullptr ? std::nullopt : check->silence())
    return base::Problem{
        .cause = "object_store",
        .message = fmt::format("no access to {} ({}), so queries that need segments from it "
                               "fail, and uploads wait",
                               check->name(), silence->error.message),
        .advice = silence->error.suggestion,
        .since_ns = silence->since_ns};
  // An upload ends with a metadata commit, so it also fails when the object store is fine.
  if (stats.upload_problem.empty() || (sources_.has_metadata && !sources_.has_metadata()))
    return std::nullopt;
  return base::Problem{
      .cause = "object_store",
      .message = fmt::format("uploads{} fail ({}), so segments wait on this machine's disk, where "
                             "queries find them",
                             check == nullptr ? "" : " to " + check->name(), stats.upload_problem),
      .advice = stats.upload_advice.empty() ? "check the log and the `storage` settings"
                                            : stats.upload_advice};
}

std::vector<server::ClusterProblem> StoreMonitor::problems() const {
  std::vector<server::ClusterProblem> all;
  if (const auto found = trouble())
    all.push_back({found->cause, sources_.node_name, std::nullopt, found->error.message,
                   found->error.suggestion});
  for (const base::Problem& problem : node_problems())
    all.push_back({problem.cause, sources_.node_name, problem.since_ns, problem.message,
                   problem.advice, problem.blocks_restart, problem.remedy});
  return all;
}

server::Health StoreMonitor::health() const {
  server::Health health = own_health();
  const std::vector<base::Problem> problems = node_problems();
  if (problems.empty()) return health;
  for (const base::Problem& problem : problems)
    health.reason += (health.reason.empty() ? "" : "; ") + problem.message;
  if (health.state == server::HealthState::kUnhealthy) return health;
  if (health.state == server::HealthState::kHealthy) health.reason += ": events are still accepted";
  if (!problems.front().advice.empty()) health.reason += "; first: " + problems.front().advice;
  health.state = server::HealthState::kDegraded;
  return health;
}

server::Health StoreMonitor::own_health() const {
  using server::HealthState;
  const auto takes = store_.takes_events();
  if (takes) return {};
  const bool may_retry = takes.error().code == ErrorCode::kOverloaded;
  return {may_retry ? HealthState::kDegraded : HealthState::kUnhealthy, takes.error().message};
}

std::string StoreMonitor::retention_text() const { return sources_.retention->own_text(); }

std::string StoreMonitor::retention_disagreement() const {
  return sources_.retention->disagreement();
}

void StoreMonitor::write_metrics(metrics::MetricsText& out) const {
  const storage::StoreStats stats = store_.stats();
  out.counter("store_appended_batches_total", "Batches written to the log.", stats.appended_batches)
      .counter("store_appended_events_total", "Events written to the log.", stats.appended_events)
      .counter("store_appended_bytes_total", "Encoded bytes written to the log.",
               stats.appended_bytes)
      .counter("store_duplicate_batches_total", "Retries of batches that were stored before.",
               stats.duplicate_batches)
      .counter("store_refused_batches_total", "Batches refused for lack of space.",
               stats.refused_batches)
      .gauge("wal_files", "Write-ahead log files.", stats.wal_files)
      .gauge("wal_queue_bytes", "Data waiting to be written to the log.", stats.wal_queue_bytes)
      .counter("wal_syncs_total", "Times the log was synced.", stats.wal_syncs)
      .counter("wal_sync_seconds_total", "Time spent in syncing the log.",
               in_seconds(stats.wal_sync_time))
      .gauge("wal_sync_seconds_max", "The longest sync of the log.",
             in_seconds(stats.wal_sync_time_max))
      .gauge("wal_write_running_seconds", "Age of the running write to the log, or 0.",
             in_seconds(stats.wal_write_running))
      .gauge("wal_sync_running_seconds", "Age of the running sync of the log, or 0.",
             in_seconds(stats.wal_sync_running))
      .gauge("wal_unsynced_seconds", "Age of the oldest write that a power cut would lose.",
             in_seconds(stats.wal_unsynced_age))
      .gauge("memtable_bytes", "Memory of events that are not flushed.", stats.memtable_bytes)
      .gauge("parked_bytes",
             "Files of events that wait for the object store and have no room in memory.",
             stats.parked_bytes)
      .gauge("memtable_batches", "Batches that are not flushed.", stats.memtable_batches)
      .counter("flushes_total", "Flushes to segments.", stats.flushes)
      .counter("flush_failures_total", "Flushes that failed; nothing was lost.",
               stats.flush_failures)
      .counter("upload_failures_total", "Uploads that failed; they are retried.",
               stats.upload_failures)
      .gauge("pending_upload_segments", "Segments waiting for upload to the object store.",
             stats.staged_segments)
      .gauge("pending_upload_bytes", "Bytes of segments waiting for upload.", stats.staged_bytes)
      .gauge("pending_upload_oldest_seconds", "How long the oldest segment has waited for upload.",
             in_seconds(stats.staged_oldest))
      .gauge("unflushed_oldest_seconds", "Age of the oldest event not yet in the object store.",
             in_seconds(stats.unflushed_oldest))
      .counter("compactions_total", "Compactions.", stats.compactions)
      .counter("compaction_failures_total", "Compactions that failed.", stats.compaction_failures)
      .gauge("compaction_blocked", "1 while segments cannot be merged because one is damaged.",
             stats.compaction_problem.empty() ? 0 : 1)
      .gauge("compaction_backlog_segments", "Segments that are due for a merge, on any node.",
             stats.compaction_backlog_segments)
      .gauge("compaction_backlog_seconds", "How long the oldest of those segments has been due.",
             in_seconds(stats.compaction_backlog_age))
      .counter("dropped_segments_total", "Segments dropped by retention.", stats.dropped_segments)
      .gauge("manifest_bytes", "Estimated size of the list of segments.", stats.manifest_bytes)
      .gauge("manifest_limit_bytes", "The largest manifest that a rebuild or restore accepts.",
             stats.manifest_bytes_max)
      .counter("manifest_written_bytes_total", "Manifest bytes written to the object store.",
               stats.manifest_written_bytes)
      .counter("deleted_objects_total", "Objects deleted.", stats.deleted_objects);

  std::array<std::uint64_t, metadata::kSegmentLevels> levels{};
  const storage::ReadView view = store_.read_view();
  for (std::uint32_t level = 0; level < levels.size(); ++level)
    levels[level] = view.state().segments.count_at_level(level);
  out.family("segments_by_level", "gauge", "Segments per compaction level.");
  constexpr std::array<std::string_view, metadata::kSegmentLevels> kNames{"0", "1", "2"};
  for (std::size_t i = 0; i < levels.size(); ++i) out.sample(levels[i], {{"level", kNames[i]}});
  if (sources_.objects_check != nullptr)
    out.gauge("object_store_answers",
              "0 while the object store does not answer: queries that need segments from it fail, "
              "and uploads wait.",
              sources_.objects_check->silence() ? 0 : 1);
  if (sources_.retention != nullptr) {
    const indexes::Snapshot now = sources_.retention->snapshot();
    const auto jump = sources_.retention->clock_jump();
    out.gauge(
        "retention_grace_periods",
        "Lowered limits, dropped indexes and clock jumps awaiting deletion.",
        now.history.holds.size() + now.drops.size() + (jump && jump->needs_attention ? 1 : 0));
    out.gauge("clock_jump_seconds",
              "How far the clock is ahead of trusted time; negative if behind.",
              in_seconds(std::chrono::nanoseconds(now.time.ahead_ns)));
  }
  write_pending_deletes(out, view.state(), store_.erasure().now().earliest_ns());
  if (sources_.objects != nullptr) write_object_store(out, sources_.objects->stats());
  if (sources_.cache != nullptr) write_cache(out, sources_.cache->stats());
}

}  // namespace lynxdb::node
