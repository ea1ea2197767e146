#include "cluster/route/leader_service.h"

#include <memory>
#include <set>
#include <utility>

#include "consensus/metadata/deletes.h"
#include "platform/base/check.h"
#include "platform/base/mutex.h"
#include "platform/base/pending_writes.h"
#include "storage/store/memtable.h"
#include "storage/store/write_scope.h"

namespace lynxdb::cluster {
namespace {

// Outcomes of appends that come on other threads, perhaps after nobody waits for them.
class Outcomes {
 public:
  explicit Outcomes(std::size_t count)
      : outcomes_(count, Error{ErrorCode::kUnavailable, "the events were not committed in time",
                               "retry with the same batch id"}),
        left_(count) {}

  void set(std::size_t i, Result<storage::Appended> outcome) EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    outcomes_[i] = std::move(outcome);
    LYNXDB_CHECK(left_ > 0);
    if (--left_ == 0) changed_.notify_all();
  }

  AppendOutcomes wait(Deadline deadline) EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    while (left_ > 0 && changed_.wait_until(mutex_, deadline)) {
    }
    return outcomes_;
  }

 private:
  base::Mutex mutex_;
  base::CondVar changed_;
  AppendOutcomes outcomes_ GUARDED_BY(mutex_);
  std::size_t left_ GUARDED_BY(mutex_);
};

std::vector<std::string> indexes_of(const std::vector<storage::TailBatchPtr>& batches) {
  std::set<std::string> names;
  for (const storage::TailBatchPtr& batch : batches) storage::add_indexes(*batch, names);
  return {names.begin(), names.end()};
}

}  // namespace

void LeaderService::receive(std::vector<ReplicaMessage> messages) {
  const auto ticket = base::PendingWrites::of_process().begin();
  const storage::WriteScope scope;
  replicas_.receive(messages);
  for (ReplicaMessage& message : messages) {
    if (auto* forward = std::get_if<Forward>(&message.what)) {
      append_forwarded(message.to, message.from, std::move(*forward));
    } else if (auto* reply = std::get_if<ForwardReply>(&message.what)) {
      take_reply_(message.from, std::move(*reply));
    }
  }
}

void LeaderService::append_forwarded(metadata::NodeId self, metadata::NodeId sender,
                                     Forward forward) {
  struct Collected {
    AppendOutcomes outcomes;
    std::atomic<std::size_t> left;
  };
  const auto collected = std::make_shared<Collected>();
  collected->outcomes.assign(forward.parts.size(), storage::Appended{});
  collected->left = forward.parts.size();
  const auto reply = [&calls = calls_, self, sender, id = forward.id](AppendOutcomes outcomes) {
    calls.send({self, sender, ForwardReply{id, std::move(outcomes)}});
  };
  if (forward.parts.empty()) return reply({});
  begin_append(std::move(forward.parts),
               [collected, reply](std::size_t i, Result<storage::Appended> outcome) {
                 collected->outcomes[i] = std::move(outcome);
                 const std::size_t left = collected->left--;
                 LYNXDB_CHECK(left > 0);
                 if (left == 1) reply(std::move(collected->outcomes));
               });
}

AppendOutcomes LeaderService::append(std::vector<storage::AppendRequest> requests,
                                     Deadline deadline) {
  const auto outcomes = std::make_shared<Outcomes>(requests.size());
  begin_append(std::move(requests), [outcomes](std::size_t i, Result<storage::Appended> outcome) {
    outcomes->set(i, std::move(outcome));
  });
  return outcomes->wait(deadline);
}

void LeaderService::begin_append(
    std::vector<storage::AppendRequest> requests,
    const std::function<void(std::size_t, Result<storage::Appended>)>& decided) {
  const storage::WriteScope scope;
  // Queries give way until every part is decided, whichever node received the write.
  const auto ticket = base::PendingWrites::of_process().begin();
  // Looking for room visits every partition, so it is done once for all parts.
  const bool has_room = requests.size() > 1 && store_.takes_events().has_value();
  for (storage::AppendRequest& request : requests)
    if (has_room && !request.room) request.room = Result<>();
  store_.append_all(std::move(requests),
                    [decided, ticket](std::size_t i, Result<storage::Appended> outcome) {
                      decided(i, std::move(outcome));
                    });
}

// The reader joins these rows with the segments of `version`: they must begin where that version's
// segments end, no more, no less.
Result<TailHold> LeaderService::hold_tail(metadata::Version version,
                                          const std::vector<TailQuestion>& questions,
                                          Deadline deadline) {
  TRY(replicas_.wait_applied(version, deadline));
  // A new query must not start from metadata that lacks a delete. One that is under way goes on.
  const bool is_new = !questions.empty() && !questions.front().end;
  if (const metadata::Version needed = version_with_deletes(); is_new && version < needed)
    return TailHold{.newer_version = needed};
  TailHold hold;
  std::vector<metadata::LeaderEpoch> epochs;
  for (const TailQuestion& question : questions)
    epochs.push_back(TRY(replicas_.begin_read(question.partition, deadline)));
  for (const TailQuestion& question : questions) {
    const auto read = read_part(question, hold);
    if (!read && read.error().code == ErrorCode::kConflict)
      return TailHold{.newer_version = metadata_.state()->version};
    TRY(read);
  }
  for (std::size_t i = 0; i < questions.size(); ++i)
    TRY(replicas_.end_read(questions[i].partition, epochs[i]));
  hold.indexes = indexes_of(hold.batches);
  if (!hold.batches.empty()) hold.id = held_.hold(hold.batches);
  return hold;
}

metadata::Version LeaderService::version_with_deletes() {
  const metadata::StatePtr state = metadata_.state();
  const std::uint64_t revision = state->records.revision(metadata::kDeletesKind);
  if (revision == 0) return 0;
  const base::MutexLock lock(deletes_mutex_);
  if (revision > deletes_revision_) {
    deletes_revision_ = revision;
    deletes_version_ = state->version;
  }
  return deletes_version_;
}

Result<> LeaderService::read_part(const TailQuestion& question, TailHold& hold) {
  storage::TailSlice slice = TRY(
      store_.replicated().read_tail(question.partition, question.flushed, question.wanted_from));
  const metadata::Offset end = question.end.value_or(slice.offsets.end);
  if (end > slice.offsets.end)
    return Error{ErrorCode::kUnavailable, "this node does not know yet how much is committed"};
  hold.parts.push_back({question.partition, {question.flushed, end}});
  for (storage::TailBatchPtr& batch : slice.batches) {
    if (batch->base_offset >= end) break;
    if (batch->end_offset() > end) batch = storage::slice(batch, batch->base_offset, end);
    hold.rows += batch->rows;
    hold.batches.push_back(std::move(batch));
  }
  return {};
}

Result<ShareTask> LeaderService::open_share(std::uint64_t hold, std::string request,
                                            Deadline deadline) {
  HeldTails::Batches batches =
      hold == 0 ? std::make_shared<std::vector<storage::TailBatchPtr>>() : held_.find(hold);
  if (batches == nullptr)
    return Error{ErrorCode::kConflict, "the newest events are not kept for this query any longer"};
  // That the rows are still needed was all.
  if (request.empty()) return ShareTask([](const ShareOutput& /*out*/) { return Result<>(); });
  if (run_share_ == nullptr || stopping_)
    return Error{ErrorCode::kUnavailable, "this node is not running queries for other nodes now"};
  if (shares_.fetch_add(1) >= shares_max_) {
    --shares_;
    return Error{ErrorCode::kOverloaded, "this node is running too many queries for other nodes"};
  }
  const std::shared_ptr<void> place(nullptr, [this](void*) { --shares_; });
  return ShareTask([this, batches, place, request = std::move(request),
                    deadline](const ShareOutput& out) {
    return run_share_(*batches, request, deadline, {.send = out.send, .cancelled = [&] {
                                                      return stopping_.load() || out.cancelled();
                                                    }});
  });
}

}  // namespace lynxdb::cluster
