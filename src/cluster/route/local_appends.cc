#include "cluster/route/local_appends.h"

#include <limits>
#include <utility>

#include "platform/base/check.h"
#include "platform/base/machine_limits.h"
#include "platform/base/pending_writes.h"
#include "platform/base/runtime.h"
#include "storage/store/write_scope.h"

namespace lynxdb::cluster {
namespace {

// The pool's queue is bounded by what may begin.
constexpr std::size_t kUnbounded = std::numeric_limits<std::size_t>::max();
// Larger calls are encoded by the pool while their caller goes on.
constexpr std::size_t kInlineAppendBytes = std::size_t{2} << 20U;

}  // namespace

struct LocalAppends::Call {
  std::vector<storage::AppendRequest> requests;  // Until it begins.
  std::size_t bytes = 0;
  Deadline deadline;
  Done done;
  // Guarded by the mutex of LocalAppends while the call is open.
  AppendOutcomes outcomes;
  std::size_t left = 0;
  bool has_begun = false;
  // Covers the time in the queue, too.
  base::PendingWrites::Ticket ticket = base::PendingWrites::of_process().begin();
  std::uint64_t sequence = 0;  // From 1 on, once it is admitted.
};

LocalAppends::LocalAppends(AppendHere append, LocalAppendsOptions options)
    : append_(std::move(append)), options_(options), threads_(base::usable_cores(), kUnbounded) {}

LocalAppends::~LocalAppends() {
  stop();
  const base::MutexLock lock(mutex_);
  while (undecided_ > 0) all_decided_.wait(mutex_);
}

void LocalAppends::append(std::vector<storage::AppendRequest> requests, std::size_t bytes,
                          Deadline deadline, Done done) {
  const std::size_t count = requests.size();
  const auto call = std::make_shared<Call>();
  call->requests = std::move(requests);
  call->bytes = bytes;
  call->deadline = deadline;
  call->done = std::move(done);
  call->outcomes.assign(count, retriable("the events were not committed in time"));
  call->left = count;
  if (const auto refusal = admit(call)) return call->done(AppendOutcomes(count, *refusal));
  begin_next(storage::WriteScope::is_open() && bytes <= kInlineAppendBytes ? call : nullptr);
}

std::optional<Error> LocalAppends::admit(const CallPtr& call) {
  const base::MutexLock lock(mutex_);
  if (stopping_) return retriable("this node is stopping");
  if (!waiting_.has_room(call->bytes, options_.waiting_max, options_.waiting_bytes_max))
    return retriable("too much data is waiting for the leader of the events' partition");
  waiting_.add(call->bytes);
  call->sequence = ++admitted_;
  open_.emplace(call->sequence, call);
  queue_.push_back(call);
  return std::nullopt;
}

void LocalAppends::begin_next(const CallPtr& on_this_thread) {
  while (const CallPtr call = next()) {
    const auto begin = [this, call] {
      append_(std::move(call->requests),
              [this, call](std::size_t request, Result<storage::Appended> outcome) {
                decided(call, request, std::move(outcome));
              });
    };
    if (call == on_this_thread) {
      begin();
    } else {
      threads_.submit(begin);
    }
  }
}

// In their order, as long as there is room.
LocalAppends::CallPtr LocalAppends::next() {
  const base::MutexLock lock(mutex_);
  if (queue_.empty()) return nullptr;
  CallPtr call = queue_.front();
  if (begun_.requests >= options_.begun_max &&
      begun_.bytes + call->bytes > options_.begun_bytes_max)
    return nullptr;
  queue_.pop_front();
  LYNXDB_CHECK(!call->has_begun && open_.contains(call->sequence));
  waiting_.remove(call->bytes);
  begun_.add(call->bytes);
  call->has_begun = true;
  undecided_ += call->left;
  return call;
}

// Perhaps after the call was answered: nobody waits for it then.
void LocalAppends::decided(const CallPtr& call, std::size_t request,
                           Result<storage::Appended> outcome) {
  bool is_last = false;
  {
    const base::MutexLock lock(mutex_);
    if (open_.contains(call->sequence)) {
      LYNXDB_CHECK(call->left > 0 && request < call->outcomes.size());
      call->outcomes[request] = std::move(outcome);
      is_last = --call->left == 0;
      if (is_last) close(call);
    }
  }
  if (is_last) {
    call->done(std::move(call->outcomes));
    begin_next();
  }
  const base::MutexLock lock(mutex_);
  LYNXDB_CHECK(undecided_ > 0);
  if (--undecided_ == 0) all_decided_.notify_all();
}

void LocalAppends::close(const CallPtr& call) {
  call->ticket.reset();
  LYNXDB_CHECK(open_.erase(call->sequence) == 1);
  (call->has_begun ? begun_ : waiting_).remove(call->bytes);
  if (!call->has_begun) std::erase(queue_, call);
}

void LocalAppends::end_late() {
  const auto now = base::steady_now();
  end([now](const Call& call) { return now >= call.deadline; });
}

void LocalAppends::stop() {
  {
    const base::MutexLock lock(mutex_);
    stopping_ = true;
  }
  end([](const Call& call) { return !call.has_begun; });
}

template <typename Condition>
void LocalAppends::end(const Condition& condition) {
  std::vector<CallPtr> ended;
  {
    const base::MutexLock lock(mutex_);
    for (const auto& [sequence, call] : open_)
      if (condition(*call)) ended.push_back(call);
    for (const CallPtr& call : ended) close(call);
  }
  for (const CallPtr& call : ended) call->done(std::move(call->outcomes));
  if (!ended.empty()) begin_next();
}

}  // namespace lynxdb::cluster
