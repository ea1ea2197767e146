#include "cluster/consensus/raft_group.h"

#include <algorithm>
#include <utility>

#include "cluster/boot_time.h"
#include "platform/base/check.h"
#include "platform/base/random_id.h"
#include "platform/base/rare_path.h"
#include "platform/base/thread.h"

namespace lynxdb::cluster {
namespace {

Error unknown_outcome(std::string_view why) {
  return Error{ErrorCode::kUnavailable, std::string(why), "check the state before trying again"};
}

Error stopped() { return unknown_outcome("this node is stopping"); }

Error diverged_from_leader() {
  return Error{ErrorCode::kCorruption,
               "this node holds committed metadata that the other nodes have lost",
               "to keep it, stop all nodes and run `lynxdb cluster recover` on this one; to give "
               "it up, start this node with an empty data_dir"};
}

// What the core refuses for lack of a leader was certainly not taken.
Error as_not_leader(Error error) {
  if (error.code == ErrorCode::kUnavailable) return not_leader();
  return error;
}

}  // namespace

Error not_leader() {
  return Error{ErrorCode::kUnavailable, "this node does not lead the metadata"}.caused_by(
      ErrorCause::kNotLeader);
}

bool is_not_leader(const Error& error) { return error.cause == ErrorCause::kNotLeader; }

Result<std::unique_ptr<RaftGroup>> RaftGroup::start(RaftDisk::Opened opened,
                                                    RaftGroupOptions options) {
  metadata::State state;
  if (!opened.state.empty()) state = TRY(metadata::decode_state(opened.state));
  raft::Raft raft = TRY(raft::Raft::create(options.raft, raft::Random(base::random_number()),
                                           std::move(opened.restored)));
  std::unique_ptr<RaftGroup> group(
      new RaftGroup(std::move(options), std::move(opened.disk), std::move(raft),
                    std::make_shared<const metadata::State>(std::move(state))));
  group->disk_.start();
  group->thread_ = base::Thread([raw = group.get()] { raw->run(); });
  return group;
}

RaftGroup::RaftGroup(RaftGroupOptions options, std::unique_ptr<RaftDisk> disk, raft::Raft raft,
                     metadata::StatePtr state)
    : options_(std::move(options)),
      raft_(std::move(raft)),
      applied_(raft_.snapshot().last.index),
      // Ids are never used twice in the life of a group.
      next_read_(base::random_number()),
      state_(std::move(state)),
      disk_(std::move(disk),
            {.written = [this](raft::Ready ready) { written(std::move(ready)); },
             .failed =
                 [this](Error error) {
                   post([error = std::move(error)]() -> Result<> { return error; });
                 }}) {
  view_.members = raft_.configuration();
  view_.term = raft_.term();
  view_.last = raft_.log().last_index();
  view_.last_term = raft_.log().last().term;
}

RaftGroup::~RaftGroup() { stop(); }

void RaftGroup::stop() {
  {
    const base::MutexLock lock(mutex_);
    stopping_ = true;
    input_.notify_all();
    published_.notify_all();
  }
  if (thread_.joinable()) thread_.join();
  disk_.stop();
}

// --- Calls ---------------------------------------------------------------------------------------

void RaftGroup::receive(raft::Message message) {
  const base::MutexLock lock(mutex_);
  if (messages_.size() >= options_.messages_waiting_max) return;
  messages_.push_back(std::move(message));
  input_.notify_one();
}

Result<metadata::StatePtr> RaftGroup::call(Deadline deadline,
                                           std::function<void(const Answer&)> take) {
  const Answer done;
  {
    const base::MutexLock lock(mutex_);
    if (failure_) return *failure_;
    if (stopping_) return stopped();
    if (calls_.size() >= options_.calls_waiting_max) {
      return Error{ErrorCode::kOverloaded, "too many metadata changes are pending"};
    }
    calls_.push_back({std::move(take), done});
    input_.notify_one();
  }
  if (!done.wait_until(deadline)) {
    return Error{ErrorCode::kTimeout, "the metadata was not agreed on in time"};
  }
  return done.get();
}

Result<metadata::StatePtr> RaftGroup::propose(std::string command, Deadline deadline) {
  return call(deadline, [this, payload = std::make_shared<const std::string>(std::move(command))](
                            const Answer& done) {
    allow_for_founding_entry(payload->size());
    await_entry(raft_.propose(payload), done);
  });
}

Result<> RaftGroup::change_membership(raft::MembershipChange change, Deadline deadline) {
  const auto take = [this, change](const Answer& done) {
    await_entry(raft_.change_membership(change), done);
  };
  TRY(call(deadline, take));
  return {};
}

Result<> RaftGroup::transfer_leadership(raft::NodeId target, Deadline deadline) {
  const auto take = [this, target](const Answer& done) {
    const Result<> begun = raft_.transfer_leadership(target);
    if (!begun) return done.set_value(as_not_leader(begun.error()));
    done.set_value(state());
  };
  TRY(call(deadline, take));
  return {};
}

Result<metadata::StatePtr> RaftGroup::read_state(raft::ReadMode mode, Deadline deadline) {
  return call(deadline, [this, mode](const Answer& done) { begin_read(mode, done); });
}

Result<> RaftGroup::forget_history(Deadline deadline) {
  TRY(call(deadline, [this](const Answer& done) { forgetting_.push_back(done); }));
  return {};
}

metadata::StatePtr RaftGroup::state() const {
  const base::MutexLock lock(mutex_);
  return state_;
}

metadata::StatePtr RaftGroup::wait_beyond(metadata::Version version, Deadline deadline) const {
  const base::MutexLock lock(mutex_);
  while (state_->version <= version && !stopping_ && published_.wait_until(mutex_, deadline)) {
  }
  return state_;
}

RaftView RaftGroup::view() const {
  const base::MutexLock lock(mutex_);
  return view_;
}

bool RaftGroup::leads() const {
  const base::MutexLock lock(mutex_);
  const std::int64_t election_ms = options_.tick.count() * options_.raft.election_ticks;
  return view_.role == raft::Role::kLeader && boot_time_ms() - view_.at_ms < election_ms;
}

RaftView RaftGroup::wait_for_change(std::uint64_t changes, Deadline deadline) const {
  const base::MutexLock lock(mutex_);
  while (view_.changes <= changes && !stopping_ && published_.wait_until(mutex_, deadline)) {
  }
  return view_;
}

Result<> RaftGroup::health() const {
  const base::MutexLock lock(mutex_);
  if (failure_) return *failure_;
  return {};
}

// --- The disk's thread ---------------------------------------------------------------------------

void RaftGroup::post(Completion completion) {
  const base::MutexLock lock(mutex_);
  completions_.push_back(std::move(completion));
  input_.notify_one();
}

void RaftGroup::written(raft::Ready ready) {
  post([this, sequence = ready.sequence,
        messages = std::move(ready.messages_after_sync)]() mutable -> Result<> {
    for (raft::Message& message : messages) options_.send(std::move(message));
    raft_.persisted(sequence);
    return {};
  });
}

void RaftGroup::read_chunk(RaftDisk& disk, raft::SnapshotSend send) {
  auto& chunk = std::get<raft::SnapshotChunk>(send.message.body);
  const raft::EntryId last = chunk.meta.last;
  auto bytes = disk.snapshot_bytes(last, chunk.offset, send.length_bytes);
  const bool is_read = bytes.has_value();
  if (is_read) chunk.data = *std::move(bytes);
  post([this, is_read, last, message = std::move(send.message)]() mutable -> Result<> {
    if (is_read) {
      options_.send(std::move(message));
    } else {
      raft_.snapshot_unavailable(message.to, last);
    }
    return {};
  });
}

// Bytes that are no state are asked for again; a disk that fails is final.
Result<> RaftGroup::store_incoming(RaftDisk& disk, const raft::SnapshotMeta& meta) {
  auto bytes = disk.incoming(meta);
  if (!bytes && bytes.error().code != ErrorCode::kCorruption) return std::move(bytes).error();
  auto state = bytes ? metadata::decode_state(*bytes) : Result<metadata::State>(bytes.error());
  if (!state && state.error().code == ErrorCode::kTooNew) return std::move(state).error();
  metadata::StatePtr stored;
  if (state) {
    TRY(disk.put_snapshot(meta, *bytes, meta.last.index));
    stored = std::make_shared<const metadata::State>(*std::move(state));
  }
  post([this, meta, stored]() -> Result<> {
    install(meta, stored);
    return {};
  });
  return {};
}

// --- The group's thread --------------------------------------------------------------------------

void RaftGroup::run() {
  next_tick_ns_ = boot_time_ns();
  while (true) {
    {
      const base::MutexLock lock(mutex_);
      const auto until_tick = std::chrono::nanoseconds(next_tick_ns_ - boot_time_ns());
      const Deadline wake = base::steady_now() + until_tick + raft_.quiet_ticks() * options_.tick;
      while (messages_.empty() && calls_.empty() && completions_.empty() && !stopping_ &&
             input_.wait_until(mutex_, wake)) {
      }
      if (stopping_) break;
    }
    take_ticks();
    if (auto taken = take_inputs(); !taken) return fail(taken.error());
    if (auto done = pump(); !done) return fail(done.error());
    publish_view();
  }
  fail_waiting(stopped());
}

// Ticks that have passed come before anything else: leases depend on it. More than some elections'
// worth are dropped, since every lease has ended by then.
void RaftGroup::take_ticks() {
  const std::int64_t tick_ns = std::chrono::nanoseconds(options_.tick).count();
  const std::int64_t now_ns = boot_time_ns();
  const std::int64_t ticks_max = 10 * std::int64_t{options_.raft.election_ticks};
  if (now_ns - next_tick_ns_ > ticks_max * tick_ns) next_tick_ns_ = now_ns - ticks_max * tick_ns;
  for (; next_tick_ns_ <= now_ns; next_tick_ns_ += tick_ns) raft_.tick();
  ticked_ns_ = now_ns;
}

// A rebuild's first command has tens of megabytes, and heartbeats queue behind it. Unless members
// wait for it, each leader is replaced before its command arrives. Followers learn the size from
// the first attempt, even if that comes too late.
void RaftGroup::allow_for_founding_entry(std::size_t bytes) {
  constexpr std::size_t kSlowLinkBytesPerSecond = std::size_t{1} << 20U;
  const std::chrono::seconds transfer(bytes / kSlowLinkBytesPerSecond);
  if (transfer.count() > 0 && state()->version == 0)
    raft_.set_extra_patience(static_cast<std::uint32_t>(transfer / options_.tick));
}

Result<> RaftGroup::take_inputs() {
  std::deque<raft::Message> messages;
  std::vector<Completion> completions;
  std::deque<Call> calls;
  {
    const base::MutexLock lock(mutex_);
    messages.swap(messages_);
    calls.swap(calls_);
    completions.swap(completions_);
  }
  // A member whose disk is this far behind stops listening. If it leads, it then steps down.
  if (disk_.is_full()) messages.clear();
  for (raft::Message& message : messages) {
    if (const auto* append = std::get_if<raft::AppendRequest>(&message.body))
      for (const raft::Entry& entry : append->entries) allow_for_founding_entry(size_bytes(entry));
    raft_.receive(std::move(message));
  }
  for (const Call& each : calls) each.take(each.done);
  // Last, so that fail_waiting() finds every call after a failure.
  for (const Completion& completion : completions) TRY(completion());
  return {};
}

void RaftGroup::begin_read(raft::ReadMode mode, const Answer& done) {
  const raft::ReadId id = next_read_++;
  auto begun = raft_.read(id, mode);
  if (!begun) return done.set_value(as_not_leader(std::move(begun).error()));
  reads_waiting_.emplace(id, done);
  // A read whose messages were lost is never answered; those who asked have long gone.
  if (reads_waiting_.size() > 2 * options_.calls_waiting_max) {
    reads_waiting_.erase(reads_waiting_.begin());
  }
}

void RaftGroup::await_entry(const Result<raft::EntryId>& entry, Answer done) {
  if (!entry) return done.set_value(as_not_leader(entry.error()));
  Waiting& waiting = entries_waiting_[entry->index];
  // This node leads and has another entry there: what it waited for in an older term is lost.
  if (waiting.term != raft::Term{}) waiting.done.set_value(not_leader());
  waiting = Waiting{entry->term, std::move(done)};
}

Result<> RaftGroup::pump() {
  while (auto ready = raft_.take_ready()) TRY(carry_out(std::move(*ready)));
  if (raft_.has_diverged()) return diverged_from_leader();
  const metadata::Version version = state()->version;
  if (version != 0) raft_.set_extra_patience(0);
  // Each version takes at least one entry.
  if (version < options_.committed_version)
    raft_.expect_committed(applied_ + options_.committed_version - version);
  forget_when_asked();
  snapshot_when_due();
  return {};
}

Result<> RaftGroup::carry_out(raft::Ready ready) {
  for (raft::Message& message : ready.messages) options_.send(std::move(message));
  for (raft::SnapshotSend& send : ready.snapshot_sends) {
    if (disk_.is_full()) break;  // They are sent again.
    disk_.submit([this, send = std::move(send)](RaftDisk& disk) -> Result<> {
      read_chunk(disk, send);
      return {};
    });
  }
  disk_.write(ready);
  if (ready.install)
    disk_.submit(
        [this, meta = *ready.install](RaftDisk& disk) { return store_incoming(disk, meta); });
  TRY(apply(ready.committed));
  take_reads(ready);
  return {};
}

// `state` is null if the snapshot was damaged.
void RaftGroup::install(const raft::SnapshotMeta& meta, metadata::StatePtr state) {
  if (state == nullptr) return raft_.snapshot_installed(meta.last, false);
  applied_ = meta.last.index;
  publish_state(std::move(state));
  raft_.snapshot_installed(meta.last, true);
  base::reached<"raft: snapshot installed">();
  // Whatever stood there before it is in the snapshot, or lost.
  while (!entries_waiting_.empty() && entries_waiting_.begin()->first <= applied_) {
    entries_waiting_.begin()->second.done.set_value(unknown_outcome("leadership was lost"));
    entries_waiting_.erase(entries_waiting_.begin());
  }
}

Result<> RaftGroup::apply(const std::vector<raft::Entry>& committed) {
  for (const raft::Entry& entry : committed) {
    LYNXDB_CHECK(entry.index == applied_ + 1);
    applied_ = entry.index;
    if (entry.kind == raft::EntryKind::kCommand) {
      TRY(apply_command(entry));
    } else {
      answer_entry(entry.id(), state());
    }
  }
  if (!committed.empty()) raft_.applied(applied_);
  return {};
}

Result<> RaftGroup::apply_command(const raft::Entry& entry) {
  if (entry.payload) applied_bytes_ += entry.payload->size();
  auto command = metadata::decode_command(entry.payload ? *entry.payload : std::string());
  // All members read the same bytes: going on would make this one's state differ.
  if (!command && command.error().code == ErrorCode::kTooNew) return std::move(command).error();
  if (!command) return std::move(command).error().in("entry " + std::to_string(entry.index));
  auto next = metadata::apply_command(*state(), *command);
  if (!next) {
    answer_entry(entry.id(), std::move(next).error());
    return {};
  }
  LYNXDB_CHECK(next->version == state()->version + 1);
  auto state = std::make_shared<const metadata::State>(*std::move(next));
  publish_state(state);
  answer_entry(entry.id(), metadata::StatePtr(std::move(state)));
  return {};
}

void RaftGroup::answer_entry(raft::EntryId id, const Result<metadata::StatePtr>& answer) {
  const auto waiting = entries_waiting_.find(id.index);
  if (waiting == entries_waiting_.end()) return;
  const bool is_it = waiting->second.term == id.term;
  // Another leader's entry stands at its place: it is lost for good.
  waiting->second.done.set_value(is_it ? answer : Result<metadata::StatePtr>(not_leader()));
  entries_waiting_.erase(waiting);
}

void RaftGroup::take_reads(const raft::Ready& ready) {
  for (const raft::ReadState& read : ready.reads)
    if (auto waiting = reads_waiting_.extract(read.id))
      reads_ready_.emplace(read.index, waiting.mapped());
  for (const raft::ReadId id : ready.reads_dropped)
    if (auto waiting = reads_waiting_.extract(id)) waiting.mapped().set_value(not_leader());
  while (!reads_ready_.empty() && reads_ready_.begin()->first <= applied_) {
    reads_ready_.begin()->second.set_value(state());
    reads_ready_.erase(reads_ready_.begin());
  }
}

// A snapshot that was queued behind an incoming one would replace it with an older state.
bool RaftGroup::may_snapshot() const {
  return !is_snapshotting_ && dropping_log_.empty() && !raft_.status().installing;
}

void RaftGroup::snapshot_when_due() {
  const raft::Index since = applied_ - raft_.snapshot().last.index;
  // What is kept below a snapshot fills the log, too: only what came since makes one due.
  const bool is_long = since >= options_.snapshot_entries;
  const bool is_large = since > options_.raft.trailing_entries &&
                        raft_.status().log_bytes >= options_.snapshot_log_bytes;
  if (!is_long && !is_large) return;
  if (may_snapshot() && applied_bytes_ >= metadata::log_bytes_per_snapshot(*state()))
    take_snapshot();
}

// Entries that arrive meanwhile are queued behind the drop, so the snapshot covers what it removes.
void RaftGroup::forget_when_asked() {
  if (forgetting_.empty() || raft_.log().last_index() != applied_ || !may_snapshot()) return;
  if (applied_ > raft_.snapshot().last.index) take_snapshot();
  dropping_log_ = std::exchange(forgetting_, {});
  disk_.submit([this](RaftDisk& disk) -> Result<> {
    TRY(disk.drop_log());
    post([this]() -> Result<> {
      raft_.drop_trailing_entries();
      for (Answer& done : std::exchange(dropping_log_, {})) done.set_value(state());
      return {};
    });
    return {};
  });
}

void RaftGroup::take_snapshot() {
  LYNXDB_CHECK(!is_snapshotting_);
  applied_bytes_ = 0;
  is_snapshotting_ = true;
  const raft::Index first_kept = applied_ - std::min(options_.raft.trailing_entries, applied_) + 1;
  disk_.submit([this, first_kept, state = state(),
                meta = raft_.snapshot_meta(applied_, 0)](RaftDisk& disk) mutable -> Result<> {
    std::string bytes;
    metadata::encode(*state, bytes);
    meta.size_bytes = bytes.size();
    TRY(disk.put_snapshot(meta, bytes, first_kept));
    post([this, meta]() -> Result<> {
      raft_.snapshot_taken(meta);
      LYNXDB_CHECK(is_snapshotting_);
      is_snapshotting_ = false;
      return {};
    });
    return {};
  });
}

void RaftGroup::fail_waiting(const Error& error) {
  for (auto& [index, waiting] : entries_waiting_) waiting.done.set_value(error);
  for (auto& [id, done] : reads_waiting_) done.set_value(error);
  for (auto& [index, done] : reads_ready_) done.set_value(error);
  for (Answer& done : std::exchange(forgetting_, {})) done.set_value(error);
  for (Answer& done : std::exchange(dropping_log_, {})) done.set_value(error);
  entries_waiting_.clear();
  reads_waiting_.clear();
  reads_ready_.clear();
  std::deque<Call> calls;
  {
    const base::MutexLock lock(mutex_);
    calls.swap(calls_);
  }
  for (const Call& each : calls) each.done.set_value(error);
}

void RaftGroup::publish_state(metadata::StatePtr state) {
  const base::MutexLock lock(mutex_);
  state_ = std::move(state);
  published_.notify_all();
}

void RaftGroup::publish_view() {
  RaftView view;
  view.role = raft_.role();
  view.term = raft_.term();
  view.leader = raft_.leader();
  view.last = raft_.log().last_index();
  view.last_term = raft_.log().last().term;
  view.is_confirmed = raft_.is_confirmed();
  view.doubts_log = raft_.doubts_log();
  view.applied = applied_;
  view.members = raft_.configuration();
  view.at_ms = ticked_ns_ / 1'000'000;
  const base::MutexLock lock(mutex_);
  const bool changed = view.role != view_.role || view.leader != view_.leader ||
                       view.term != view_.term || !(view.members == view_.members);
  LYNXDB_CHECK(view.term >= view_.term);
  LYNXDB_CHECK(view.role != raft::Role::kLeader || view.leader == options_.raft.id);
  view.changes = view_.changes + (changed ? 1 : 0);
  view_ = std::move(view);
  if (changed) published_.notify_all();
}

void RaftGroup::fail(const Error& error) {
  {
    const base::MutexLock lock(mutex_);
    failure_ = Error{ErrorCode::kUnavailable, "the metadata of this node failed: " + error.message,
                     error.suggestion};
    view_.role = raft::Role::kFollower;
    view_.leader = raft::kNobody;
    ++view_.changes;
    published_.notify_all();
  }
  fail_waiting(unknown_outcome("the metadata of this node failed: " + error.message));
  options_.failed(error);
}

}  // namespace lynxdb::cluster
