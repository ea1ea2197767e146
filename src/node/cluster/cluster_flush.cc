#include "node/cluster/cluster_flush.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <utility>
#include <vector>

#include "cluster/membership/waiting.h"
#include "platform/base/check.h"
#include "platform/base/runtime.h"
#include "storage/store/manifest/lineage.h"

namespace lynxdb::node {
namespace {

constexpr std::chrono::seconds kFlushCallTimeout{2};
// A stopping node waits this long for a failure to pass, which is enough for an election.
constexpr std::chrono::seconds kFlushFailureGrace{5};
constexpr std::chrono::seconds kIngestPause{10};

std::set<metadata::NodeId> unfenced_node_ids(const metadata::State& state) {
  std::set<metadata::NodeId> nodes;
  for (const auto& [id, node] : state.nodes)
    if (!node.fenced) nodes.insert(id);
  return nodes;
}

// Changes whenever a node starts.
std::uint64_t sum_of_epochs(const metadata::State& state) {
  std::uint64_t sum = 0;
  for (const auto& [id, node] : state.nodes) sum += node.epoch;
  return sum;
}

}  // namespace

struct ClusterFlush::Attempt {
  cluster::Deadline deadline;
  bool is_final = false;  // This node is stopping.
  bool pauses_ingest = false;
  std::map<metadata::PartitionId, metadata::Offset> targets{};
  std::string problem{};
  std::optional<cluster::Deadline> failure_deadline{};
};

ClusterFlush::ClusterFlush(const config::ServerConfig& config, cluster::MetadataEngine& metadata,
                           const Peers& peers, Copies& copies, cluster::ClusterReader& reader)
    : config_(config),
      metadata_(metadata),
      peers_(peers),
      copies_(copies),
      reader_(reader),
      worker_(copies.store(), metadata, [&copies] { return copies.keeps_house(); }) {}

ingest::AppendParts ClusterFlush::pausable(ingest::AppendParts append) {
  return [this, append = std::move(append)](std::vector<storage::AppendRequest> parts,
                                            const auto& done) {
    writes_ += parts.size();  // First, so that a pause either sees the write or refuses it.
    const auto finish = [this, done](std::size_t part, Result<storage::Appended> outcome) {
      --writes_;
      done(part, std::move(outcome));
    };
    if (!is_paused()) return append(std::move(parts), finish);
    for (std::size_t part = 0; part < parts.size(); ++part)
      finish(part, Error{ErrorCode::kUnavailable, "too many nodes are stopping to accept events",
                         "retry when they are back"});
  };
}

bool ClusterFlush::is_paused() {
  const base::MutexLock lock(mutex_);
  if (cluster::is_over(paused_until_)) return false;
  // Below min_isr nothing is committed anyway, and the router explains that better.
  const metadata::StatePtr state = metadata_.state();
  return sum_of_epochs(*state) == paused_at_epochs_ && phase_ == StopPhase::kRunning &&
         unfenced_node_ids(*state).size() >= state->min_isr;
}

FlushReply ClusterFlush::answer(const FlushRequest& request) {
  if (request.pauses_ingest) {
    const base::MutexLock lock(mutex_);
    paused_until_ = cluster::in(kIngestPause);
    paused_at_epochs_ = sum_of_epochs(*metadata_.state());
  }
  FlushReply reply{.phase = phase_, .is_writing = writes_ > 0};
  if (request.task == FlushWorker::Task::kFlush && !peers_.may_upload())
    reply.progress.problem = "the nodes have not confirmed that they share one object store";
  else
    reply.progress = worker_.request(request.task);
  return reply;
}

FlushReply ClusterFlush::ask(const metadata::NodeEntry& node, const FlushRequest& request) {
  if (node.name == config_.cluster.node_id) return answer(request);
  const Result<std::string> bytes =
      copies_.calls().inquire(node.id, request.encode(), cluster::in(kFlushCallTimeout));
  if (!bytes && bytes.error().code != ErrorCode::kCorruption)
    return {.progress = {.problem = bytes.error().message}};
  return FlushReply::decode(bytes ? *bytes : "")
      .value_or(FlushReply{.progress = {.problem = "its version cannot flush on request"}});
}

ClusterFlush::Replies ClusterFlush::ask_all(const Nodes& nodes, const FlushRequest& request) {
  const metadata::StatePtr state = metadata_.state();
  Replies replies;
  for (const auto& [id, node] : state->nodes) {
    if (!nodes.contains(id) && (node.fenced || !request.pauses_ingest)) continue;
    // A pause is renewed on all nodes, including those that have nothing to do.
    FlushReply& reply = replies[id] =
        ask(node, nodes.contains(id) ? request : FlushRequest{.pauses_ingest = true});
    if (!reply.progress.problem.empty()) reply.progress.problem.insert(0, node.name + ": ");
  }
  return replies;
}

bool ClusterFlush::keeps_waiting(Attempt& attempt, const Replies& replies) const {
  for (const auto& [id, reply] : replies)
    if (!reply.progress.problem.empty()) attempt.problem = reply.progress.problem;
  if (!attempt.is_final && phase_ != StopPhase::kRunning) {
    attempt.problem = "this node is stopping";
    return false;
  }
  if (attempt.problem.empty())
    attempt.failure_deadline.reset();
  else if (attempt.is_final && !attempt.failure_deadline)
    attempt.failure_deadline = cluster::in(kFlushFailureGrace);
  if (cluster::is_over(
          std::min(attempt.deadline, attempt.failure_deadline.value_or(attempt.deadline))))
    return false;
  attempt.problem.clear();
  base::sleep_for(kFlushPollInterval);
  return true;
}

// Asks the leaders what is committed, as a query does. After an error, the targets are partial.
Result<> ClusterFlush::find_targets(Attempt& attempt) {
  const std::vector<metadata::Offset> no_rows(metadata_.state()->partitions.size(),
                                              std::numeric_limits<metadata::Offset>::max());
  const cluster::ClusterPicture snapshot =
      TRY(reader_.read(std::min(attempt.deadline, cluster::in(kFlushFailureGrace)), true, no_rows));
  for (const cluster::LeaderTail& tail : snapshot.tails) {
    for (const cluster::HeldPart& part : tail.hold.parts)
      attempt.targets[part.partition] = part.offsets.end;
    reader_.release(tail);
  }
  if (snapshot.missing.empty()) return {};
  return Error{ErrorCode::kUnavailable,
               fmt::format("{} of {} partitions cannot be flushed: {}", snapshot.missing.size(),
                           no_rows.size(), snapshot.missing.front().why),
               "start the missing nodes; see `lynxdb cluster status`"};
}

Result<metadata::StatePtr> ClusterFlush::await_segments(Attempt& attempt) {
  while (true) {
    metadata::StatePtr state = metadata_.state();
    std::uint64_t unflushed = 0;
    Nodes leaders;
    for (const auto& [id, end] : attempt.targets) {
      const metadata::PartitionState& partition = state->partitions.at(id);
      if (partition.flushed_offset >= end) continue;
      unflushed += end - partition.flushed_offset;
      if (partition.copies.leader) leaders.insert(*partition.copies.leader);
    }
    if (unflushed == 0) return state;
    if (leaders.empty()) attempt.problem = "their partitions have no leader";
    const Replies replies = ask_all(leaders, {FlushWorker::Task::kFlush, attempt.pauses_ingest});
    if (!keeps_waiting(attempt, replies)) return incomplete_flush(unflushed, attempt.problem);
  }
}

Result<> ClusterFlush::await_manifest(Attempt& attempt, metadata::Version version) {
  while (true) {
    const Replies replies = ask_all(unfenced_node_ids(*metadata_.state()),
                                    {FlushWorker::Task::kMirror, attempt.pauses_ingest});
    for (const auto& [id, reply] : replies)
      if (reply.progress.mirrored >= version) return {};
    // Not before a failure: the attempt may find that a claim has ended the conflict.
    const auto has_failed = [](const auto& each) { return !each.second.progress.problem.empty(); };
    if (std::ranges::any_of(replies, has_failed))
      if (auto conflict = storage::history_conflict(*metadata_.state()))
        return *std::move(conflict);
    if (replies.empty() || metadata_.leader_address().empty())
      attempt.problem = "the metadata has no leader";
    if (!keeps_waiting(attempt, replies)) return incomplete_flush(0, attempt.problem);
  }
}

Result<metadata::StatePtr> ClusterFlush::flush(bool mirrors, std::chrono::milliseconds timeout) {
  Attempt attempt{.deadline = cluster::in(timeout)};
  Result<> found = find_targets(attempt);
  while (!found && keeps_waiting(attempt, {})) found = find_targets(attempt);
  TRY(std::move(found));
  metadata::StatePtr state = TRY(await_segments(attempt));
  if (mirrors) TRY(await_manifest(attempt, state->version));
  return state;
}

bool ClusterFlush::has_quorum(const Nodes& nodes) const {
  const auto voters = metadata_.voters();
  if (!voters) return true;
  const metadata::StatePtr state = metadata_.state();
  std::size_t present = 0;
  for (const auto& [id, node] : state->nodes)
    if (nodes.contains(id) && voters->contains(node.raft_id)) ++present;
  return 2 * present > voters->size();
}

Result<> ClusterFlush::check_quorum() {
  // Even if too few nodes seem to be left, this node's metadata may just be behind.
  const std::chrono::milliseconds timeout = has_quorum(unfenced_node_ids(*metadata_.state()))
                                                ? kFlushFailureGrace
                                                : std::chrono::milliseconds(250);
  const cluster::Deadline deadline = cluster::in(timeout);
  while (!metadata_.read_state(deadline)) {
    if (cluster::is_over(deadline))
      return Error{ErrorCode::kUnavailable, "the metadata has no quorum"};
    base::sleep_for(kFlushPollInterval);
  }
  return {};
}

// If the nodes that stay cannot go on alone, nobody could flush what they acknowledge from now on.
void ClusterFlush::quiesce(Attempt& attempt) {
  const metadata::StatePtr state = metadata_.state();
  const Nodes nodes = unfenced_node_ids(*state);
  Nodes staying;
  for (const auto& [id, reply] : ask_all(nodes, {}))
    if (reply.phase == StopPhase::kRunning) staying.insert(id);
  if (staying.size() >= state->min_isr && has_quorum(staying)) return;
  attempt.pauses_ingest = true;
  const cluster::Deadline deadline = std::min(attempt.deadline, cluster::in(kFlushFailureGrace));
  const auto is_writing = [](const auto& entry) { return entry.second.is_writing; };
  while (std::ranges::any_of(ask_all(nodes, {.pauses_ingest = true}), is_writing) &&
         !cluster::is_over(deadline))
    base::sleep_for(kFlushPollInterval);
}

// When the cluster cannot be asked, each node reports what its own logs still hold.
Result<> ClusterFlush::check_own_replicas(const Error& cause) {
  const metadata::StatePtr state = metadata_.state();
  std::uint64_t unflushed = 0;
  for (const storage::PartitionStatus& own : copies_.store().partitions())
    unflushed += own.log_end - std::min(own.log_end, state->partitions.at(own.id).flushed_offset);
  if (unflushed == 0) return {};
  return incomplete_flush(unflushed, cause.message);
}

Result<> ClusterFlush::flush_final(Attempt& attempt) {
  quiesce(attempt);
  const Result<> found = find_targets(attempt);
  const metadata::StatePtr state = TRY(await_segments(attempt));
  TRY(await_manifest(attempt, state->version));
  return found ? found : check_own_replicas(found.error());
}

Result<> ClusterFlush::flush_before_leaving(std::chrono::milliseconds timeout) {
  LYNXDB_CHECK(phase_ == StopPhase::kStopping);
  Attempt attempt{.deadline = cluster::in(timeout), .is_final = true};
  const Result<> quorum = check_quorum();
  Result<> flushed = quorum ? flush_final(attempt) : check_own_replicas(quorum.error());
  phase_ = StopPhase::kFinished;
  const auto needs_us = [](const auto& entry) {
    return entry.second.phase == StopPhase::kStopping;
  };
  const FlushRequest poll{.pauses_ingest = attempt.pauses_ingest};
  while (quorum && !cluster::is_over(attempt.deadline) &&
         std::ranges::any_of(ask_all(unfenced_node_ids(*metadata_.state()), poll), needs_us))
    base::sleep_for(kFlushPollInterval);
  return flushed;
}

}  // namespace lynxdb::node
