#include "cluster/replica/replica_host.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <ranges>
#include <utility>

#include "cluster/boot_time.h"
#include "cluster/replica/exchanges.h"
#include "platform/base/check.h"
#include "platform/base/rare_path.h"
#include "platform/base/thread.h"
#include "storage/store/write_scope.h"

namespace lynxdb::cluster {
namespace {

using replication::Admission;
using std::chrono::milliseconds;

constexpr milliseconds kClockInterval{100};
// Only refused fetches need the shorter interval, and they follow changes of the metadata.
constexpr milliseconds kSettledClockInterval{250};
constexpr std::int64_t kSettledMs = 5000;
// A thread that comes after so long tells the core the time before anything else: perhaps the
// process was stopped.
constexpr std::int64_t kLateMs = 100;
// What waits here looks again at least so often.
constexpr milliseconds kReadPause{20};
// Larger answers are not copied while the lock is held.
constexpr std::size_t kInlineAnswerBytes = std::size_t{128} << 10U;
constexpr std::size_t kExchangeBytes = std::size_t{4} << 20U;

Error no_leader(metadata::PartitionId partition, Admission admission) {
  LYNXDB_CHECK(admission != Admission::kYes);
  std::string_view why = "another node leads it, or none";
  if (admission == Admission::kNoLease) why = "this node has not heard from the cluster lately";
  if (admission == Admission::kTooFewCopies)
    why = "fewer nodes than cluster.min_isr have its events";
  if (admission == Admission::kCatchingUp) why = "its new leader is catching up";
  return Error{ErrorCode::kUnavailable,
               fmt::format("partition {} cannot be used here now: {}", partition.value(), why),
               "retry with the same batch id"};
}

}  // namespace

ReplicaHost::ReplicaHost(ClusterMetadata& metadata, DataCalls& calls, ReplicaHostOptions options)
    : metadata_(metadata),
      calls_(calls),
      options_(std::move(options)),
      core_(options_.replication) {}

ReplicaHost::~ReplicaHost() { stop(); }

void ReplicaHost::open(storage::ReplicatedLog& log,
                       const std::map<PartitionId, replication::Restored>& restored) {
  log_ = &log;
  {
    const base::MutexLock lock(mutex_);
    for (const auto& [partition, found] : restored) core_.restore(partition, found);
  }
  clock_ = base::Thread([this] { run_clock(); });
}

void ReplicaHost::stop() {
  {
    const base::MutexLock lock(mutex_);
    stopping_ = true;
    changed_.notify_all();
  }
  clock_.join();
  answering_.stop();
  proposing_.stop();
}

// --- Input ---------------------------------------------------------------------------------------

template <typename Input>
void ReplicaHost::step(const Input& input) {
  const storage::WriteScope scope;
  storage::Work work;
  {
    const base::MutexLock lock(mutex_);
    if (stopping_) return;
    tick_when_late();
    input(core_);
    carry_out(work);
  }
  for (const auto& done : work) done();
}

void ReplicaHost::tick_when_late() {
  const std::int64_t now = boot_time_ms();
  if (now - ticked_ms_ < kLateMs) return;
  ticked_ms_ = now;
  core_.tick(now);
}

void ReplicaHost::registered(metadata::NodeId node, metadata::NodeEpoch epoch) {
  // The metadata that tells of this life may have come before it: the core ignored it then, and the
  // clock thread does not bring a version twice.
  const metadata::StatePtr state = metadata_.state();
  step([&](replication::Replication& core) REQUIRES(mutex_) {
    self_ = node;
    core.register_as(node, epoch);
    apply(state);
  });
}

void ReplicaHost::apply(const metadata::StatePtr& state) {
  core_.apply(*state);
  log_->apply(state);
}

void ReplicaHost::heartbeat_answered(std::int64_t sent_ms, metadata::Version version) {
  step([&](replication::Replication& core) { core.heartbeat_answered(sent_ms, version); });
}

void ReplicaHost::end_lease() {
  step([](replication::Replication& core) { core.end_lease(); });
}

void ReplicaHost::receive(std::span<ReplicaMessage> messages) {
  const bool is_busy = options_.log_is_busy();
  step([&](replication::Replication& core) REQUIRES(mutex_) {
    for (ReplicaMessage& message : messages) {
      // Of an earlier life of this node, or for another: its address has a new owner.
      if (message.to != self_) continue;
      auto* exchange = std::get_if<Exchange>(&message.what);
      if (exchange == nullptr) continue;
      for (const replication::Fetch& fetch : exchange->fetches) core.receive(message.from, fetch);
      for (auto& answer : exchange->answers)
        if (answer.batches.empty() || !is_busy) core.receive(message.from, std::move(answer));
    }
  });
}

void ReplicaHost::set_slow_nodes(std::set<metadata::NodeId> nodes) {
  const base::MutexLock lock(mutex_);
  core_.set_slow_nodes(std::move(nodes));
}

// --- The store -----------------------------------------------------------------------------------

Result<> ReplicaHost::place(PartitionId partition, metadata::LeaderEpoch epoch, std::uint32_t count,
                            const std::function<void(const storage::Place&)>& enqueue) {
  const storage::WantedPlace wanted{partition, epoch, count};
  return place_all(std::span(&wanted, 1), [&](auto places) { enqueue(places.front().second); })
      .front();
}

std::vector<Result<>> ReplicaHost::place_all(
    std::span<const storage::WantedPlace> wanted,
    const std::function<void(std::span<const storage::GivenPlace>)>& enqueue) {
  std::vector<Admission> admissions(wanted.size(), Admission::kNotLeader);
  step([&](replication::Replication& core) {
    std::vector<storage::GivenPlace> places;
    places.reserve(wanted.size());
    const std::int64_t now_ms = boot_time_ms();
    for (std::size_t i = 0; i < wanted.size(); ++i) {
      const auto role = core.role(wanted[i].partition);
      if (!role || !role->leads || role->leader_epoch != wanted[i].epoch) continue;
      const replication::Placed placed = core.append(wanted[i].partition, wanted[i].count, now_ms);
      admissions[i] = placed.admission;
      if (placed.admission != Admission::kYes) continue;
      LYNXDB_CHECK(placed.leader_epoch == wanted[i].epoch && placed.cuts == role->cuts);
      places.emplace_back(i, storage::Place{placed.leader_epoch, placed.base, placed.cuts});
    }
    if (!places.empty()) enqueue(places);
  });
  std::vector<Result<>> outcomes(wanted.size());
  for (std::size_t i = 0; i < wanted.size(); ++i)
    if (admissions[i] != Admission::kYes)
      outcomes[i] = no_leader(wanted[i].partition, admissions[i]);
  return outcomes;
}

void ReplicaHost::durable(std::span<const storage::LogEnd> ends) {
  step([&](replication::Replication& core) REQUIRES(mutex_) {
    for (const storage::LogEnd& end : ends) {
      LYNXDB_CHECK(end.removals <= removals_[end.partition]);
      if (end.removals == removals_[end.partition]) core.durable(end.partition, end.cuts, end.end);
    }
  });
}

void ReplicaHost::overdue(std::span<const storage::LogEnd> ends) {
  step([&](replication::Replication& core) REQUIRES(mutex_) {
    for (const storage::LogEnd& end : ends)
      if (end.removals == removals_[end.partition]) core.overdue(end.partition, end.cuts, end.end);
  });
}

void ReplicaHost::log_failed(const Error& error) { options_.failed(error); }

std::map<metadata::PartitionId, storage::Flushable> ReplicaHost::flushable() {
  std::map<PartitionId, storage::Flushable> found;
  const base::MutexLock lock(mutex_);
  for (const PartitionId partition : core_.partitions()) {
    const metadata::OffsetRange offsets = core_.flushable(partition);
    if (offsets.size() == 0) continue;
    LYNXDB_CHECK(core_.role(partition)->leads);
    found[partition] = {core_.role(partition)->leader_epoch, offsets};
  }
  return found;
}

std::map<metadata::PartitionId, metadata::Offset> ReplicaHost::trimmable() {
  std::map<PartitionId, metadata::Offset> found;
  const base::MutexLock lock(mutex_);
  for (const PartitionId partition : core_.partitions())
    found[partition] = core_.trimmable(partition);
  return found;
}

void ReplicaHost::trimmed(PartitionId partition, metadata::Offset start) {
  step([&](replication::Replication& core) {
    // It may be the log of a copy that was removed meanwhile.
    const bool is_of_now = core.role(partition) && start <= core.trimmable(partition);
    if (is_of_now) core.trimmed(partition, start);
  });
}

// --- Readers -------------------------------------------------------------------------------------

Result<metadata::Version> ReplicaHost::wait_applied(metadata::Version version, Deadline deadline) {
  const base::MutexLock lock(mutex_);
  while (core_.version() < version) {
    if (stopping_) return Error{ErrorCode::kUnavailable, "this node is stopping"};
    if (!changed_.wait_until(mutex_, deadline))
      return Error{ErrorCode::kTimeout, "this node does not have the newest metadata"};
  }
  return core_.version();
}

Result<metadata::LeaderEpoch> ReplicaHost::begin_read(PartitionId partition, Deadline deadline) {
  const base::MutexLock lock(mutex_);
  while (true) {
    const auto role = core_.role(partition);
    const bool leads = role && role->leads;
    const Admission admission =
        leads ? core_.may_read_strictly(partition, role->leader_epoch, boot_time_ms())
              : Admission::kNotLeader;
    if (admission == Admission::kYes) return role->leader_epoch;
    const auto now = base::steady_now();
    if (stopping_ || admission == Admission::kNotLeader || now >= deadline)
      return no_leader(partition, admission);
    changed_.wait_until(mutex_, std::min(deadline, now + kReadPause));
  }
}

Result<> ReplicaHost::end_read(PartitionId partition, metadata::LeaderEpoch epoch) {
  const base::MutexLock lock(mutex_);
  const Admission admission = core_.may_read_strictly(partition, epoch, boot_time_ms());
  if (admission != Admission::kYes) return no_leader(partition, admission);
  return {};
}

std::map<metadata::PartitionId, replication::ReplicaStatus> ReplicaHost::status() const {
  std::map<PartitionId, replication::ReplicaStatus> all;
  const base::MutexLock lock(mutex_);
  for (const PartitionId partition : core_.partitions()) all[partition] = *core_.status(partition);
  return all;
}

replication::Checkpoints ReplicaHost::checkpoints() const {
  const base::MutexLock lock(mutex_);
  return core_.checkpoints();
}

void ReplicaHost::salvaged(PartitionId partition, metadata::Offset from) {
  step([&](replication::Replication& core) { core.salvaged(partition, from); });
}

std::int64_t ReplicaHost::lease_end_ms() const {
  const base::MutexLock lock(mutex_);
  return core_.lease_end();
}

// --- Output: in the order that replication/ready.h asks for --------------------------------------

void ReplicaHost::carry_out(storage::Work& work) {
  replication::Ready ready = core_.take_ready();
  const auto add = [&](storage::Work more) { work.append_range(more | std::views::as_rvalue); };
  for (const auto& ended : ready.ended)
    add(log_->end_leadership(ended.partition, ended.leader_epoch));
  if (!ready.log.empty()) {
    // Bytes of another node that are not what they should be: this log cannot go on behind them.
    if (auto queued = log_->change_logs(ready.log); !queued) options_.failed(queued.error());
  }
  for (const replication::Committed& committed : ready.committed) {
    const bool may_acknowledge = core_.may_acknowledge(committed.partition, committed.leader_epoch,
                                                       boot_time_ms()) == Admission::kYes;
    add(log_->commit(committed.partition, committed.leader_epoch, committed.high_watermark,
                     may_acknowledge));
  }
  std::map<metadata::NodeId, Exchange> exchanges;
  for (replication::SendAnswer& sent : ready.answers)
    if (complete(sent)) exchanges[sent.to].answers.push_back(std::move(sent.answer));
  for (const replication::SendFetch& sent : ready.fetches)
    exchanges[sent.to].fetches.push_back(sent.fetch);
  for (auto& [to, exchange] : exchanges) send(to, std::move(exchange));
  for (replication::Proposal& proposal : ready.proposals) queue(std::move(proposal));
  for (const PartitionId partition : ready.removed) {
    ++removals_[partition];
    log_->remove(partition);
  }
  for (const PartitionId partition : ready.quarantined)
    options_.log(fmt::format("partition {} lacks events that this node holds: saving them",
                             partition.value()));
  if (ready.registered_anew) options_.registered_anew();
  changed_.notify_all();
}

bool ReplicaHost::complete(replication::SendAnswer& sent) {
  const PartitionId partition = sent.answer.partition;
  if (sent.answer.outcome == replication::FetchOutcome::kReset)
    sent.answer.dedup = log_->dedup_below(partition, sent.answer.start);
  if (sent.records.size() == 0 || add_recent(sent)) return true;
  core_.answer_delayed(partition, sent.to);
  const auto position = log_->position(partition, sent.records.begin);
  answers_.push(std::move(sent), position);
  answering_.try_submit([this] { run_answers(); });
  return false;
}

// A push goes at once whatever its size, or the next one would overtake it.
bool ReplicaHost::add_recent(replication::SendAnswer& sent) {
  const std::size_t bytes_max =
      sent.is_push ? std::numeric_limits<std::size_t>::max() : kInlineAnswerBytes;
  auto batches = log_->read_recent(sent.answer.partition, sent.cuts, sent.records, bytes_max);
  std::size_t bytes = 0;
  for (const replication::Batch& batch : batches) bytes += batch.payload->size();
  if (batches.empty() || bytes >= bytes_max || batches.back().end() != sent.records.end)
    return false;
  sent.answer.batches = std::move(batches);
  return true;
}

void ReplicaHost::send(metadata::NodeId to, Exchange exchange) {
  if (auto arranged = arrange_slices(exchange.answers); !arranged)
    return options_.failed(arranged.error());
  for (Exchange& piece : split_by_size(std::move(exchange), kExchangeBytes))
    calls_.send({.from = self_, .to = to, .what = std::move(piece)});
}

// The core hears of what was replaced now, and says with the next tick what follows.
void ReplicaHost::queue(replication::Proposal proposal) {
  if (const auto replaced = proposals_.push(std::move(proposal)))
    core_.proposal_done(replaced->command.partition, replaced->id,
                        replication::ProposalOutcome::kNotSent);
  proposing_.try_submit([this] { run_proposals(); });
}

// --- Threads -------------------------------------------------------------------------------------

void ReplicaHost::run_clock() {
  metadata::Version version = 0;
  std::int64_t changed_ms = boot_time_ms();
  while (true) {
    const bool is_settled = boot_time_ms() - changed_ms > kSettledMs;
    const metadata::StatePtr state =
        metadata_.wait_beyond(version, is_settled ? kSettledClockInterval : kClockInterval);
    {
      const base::MutexLock lock(mutex_);
      if (stopping_) return;
    }
    const bool is_newer = state->version > version;
    if (is_newer) {
      changed_ms = boot_time_ms();
      calls_.update(*state);
    }
    step([&](replication::Replication& core) REQUIRES(mutex_) {
      ticked_ms_ = boot_time_ms();
      core.tick(ticked_ms_);
      if (is_newer) apply(state);
    });
    version = std::max(version, state->version);
  }
}

std::optional<replication::SendAnswer> ReplicaHost::next_answer() {
  const base::MutexLock lock(mutex_);
  if (stopping_ || answers_.size() == 0) return std::nullopt;
  return answers_.take();
}

void ReplicaHost::run_answers() {
  while (auto answer = next_answer()) read_and_send(*std::move(answer));
}

// One that cannot be read is asked for again. Records that came from a log that was cut meanwhile,
// or under another leadership, are nobody's answer.
void ReplicaHost::read_and_send(replication::SendAnswer answer) {
  base::reached<"replica: catches up from the log on disk">();
  const PartitionId partition = answer.answer.partition;
  auto batches = log_->read_log(partition, answer.cuts, answer.records, options_.answer_bytes_max);
  if (!batches) {
    if (batches.error().code != ErrorCode::kNotFound)
      options_.log("records for another node: " + batches.error().message);
    return;
  }
  answer.answer.batches = *std::move(batches);
  const metadata::LeaderEpoch epoch = answer.answer.leader_epoch;
  ReplicaMessage message{.from = {}, .to = answer.to, .what = Exchange()};
  std::get<Exchange>(message.what).answers.push_back(std::move(answer.answer));
  {
    const base::MutexLock lock(mutex_);
    const auto role = core_.role(partition);
    const bool is_current =
        role && role->leads && role->leader_epoch == epoch && role->cuts == answer.cuts;
    if (!is_current) return;
    message.from = self_;
  }
  calls_.send(message);
}

std::optional<replication::Proposal> ReplicaHost::next_proposal() {
  const base::MutexLock lock(mutex_);
  if (stopping_) return std::nullopt;
  return proposals_.take();
}

void ReplicaHost::run_proposals() {
  while (const auto proposal = next_proposal()) {
    const auto outcome = propose(*proposal);
    step([&](replication::Replication& core) REQUIRES(mutex_) {
      proposals_.answered(proposal->command.partition);
      core.proposal_done(proposal->command.partition, proposal->id, outcome);
    });
  }
}

replication::ProposalOutcome ReplicaHost::propose(const replication::Proposal& proposal) {
  const auto done = metadata_.propose(proposal.command);
  if (done) return replication::ProposalOutcome::kAccepted;
  base::reached<"replica: change of the in-sync set failed">();
  return done.error().code == ErrorCode::kConflict ? replication::ProposalOutcome::kRefused
                                                   : replication::ProposalOutcome::kUnknown;
}

}  // namespace lynxdb::cluster
