// Writes to the partitions that this node leads. While they wait for the copies of other nodes they
// hold memory, which is counted, and no thread: however many partitions lack a copy, the others are
// written.
#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cluster/rpc/data_handlers.h"
#include "platform/base/check.h"
#include "platform/base/mutex.h"
#include "platform/base/thread_pool.h"

namespace lynxdb::cluster {

// Takes appends in their order, and waits for nothing. `decided` comes once for each, by its
// number, on any thread or within the call.
using AppendHere = std::function<void(
    std::vector<storage::AppendRequest> requests,
    std::function<void(std::size_t request, Result<storage::Appended>)> decided)>;

// Nothing is known of the events, or nothing was done: a retry does no harm.
inline Error retriable(std::string why) {
  return {ErrorCode::kUnavailable, std::move(why), "retry with the same batch id"};
}

// Requests at one stage of their way, and the memory that they take.
struct RequestLoad {
  std::size_t requests = 0;
  std::size_t bytes = 0;

  // The first may always wait: there is no request that is too large.
  bool has_room(std::size_t more, std::size_t requests_max, std::size_t bytes_max) const {
    return requests == 0 || (requests < requests_max && bytes + more <= bytes_max);
  }
  void add(std::size_t more) {
    ++requests;
    bytes += more;
  }
  void remove(std::size_t less) {
    LYNXDB_CHECK(requests > 0 && bytes >= less);
    --requests;
    bytes -= less;
  }
};

struct LocalAppendsOptions {
  // With the store at a time: so many calls, and more while they take no more memory than that. A
  // store refuses what it has no room for (kOverloaded): better to wait here.
  std::size_t begun_max = 32;
  std::size_t begun_bytes_max = std::size_t{32} << 20U;
  // That wait for their turn. Beyond it calls are answered at once (kUnavailable).
  std::size_t waiting_max = 512;
  std::size_t waiting_bytes_max = std::size_t{128} << 20U;
};

// Thread-safe.
class LocalAppends {
 public:
  using Done = std::function<void(AppendOutcomes)>;

  // `append` must answer all that it was given before this goes: the destructor waits for it.
  LocalAppends(AppendHere append, LocalAppendsOptions options);
  ~LocalAppends();

  // `bytes`: what the requests take. `done` gets an outcome for each, on any thread or within this
  // call; it must not block. kUnavailable for what is not decided at `deadline`: a retry with the
  // same batch id is safe. Within a storage::WriteScope, a small call begins on this thread.
  void append(std::vector<storage::AppendRequest> requests, std::size_t bytes, Deadline deadline,
              Done done) EXCLUDES(mutex_);
  // Answers what is out of time. To be called again and again while something is under way.
  void end_late() EXCLUDES(mutex_);
  // Answers what waits for its turn. What has begun is the store's to answer. Idempotent.
  void stop() EXCLUDES(mutex_);

 private:
  struct Call;
  using CallPtr = std::shared_ptr<Call>;

  std::optional<Error> admit(const CallPtr& call) EXCLUDES(mutex_);
  void begin_next(const CallPtr& on_this_thread = nullptr) EXCLUDES(mutex_);
  CallPtr next() EXCLUDES(mutex_);
  void decided(const CallPtr& call, std::size_t request, Result<storage::Appended> outcome)
      EXCLUDES(mutex_);
  void close(const CallPtr& call) REQUIRES(mutex_);
  template <typename Condition>
  void end(const Condition& condition) EXCLUDES(mutex_);

  const AppendHere append_;
  const LocalAppendsOptions options_;
  base::Mutex mutex_;
  base::CondVar all_decided_;
  std::uint64_t admitted_ GUARDED_BY(mutex_) = 0;
  // By sequence. Whoever takes one out answers it.
  std::map<std::uint64_t, CallPtr> open_ GUARDED_BY(mutex_);
  std::deque<CallPtr> queue_ GUARDED_BY(mutex_);
  RequestLoad waiting_ GUARDED_BY(mutex_);
  RequestLoad begun_ GUARDED_BY(mutex_);
  std::size_t undecided_ GUARDED_BY(mutex_) = 0;  // Requests of what has begun.
  bool stopping_ GUARDED_BY(mutex_) = false;
  base::ThreadPool threads_;  // They encode. Last: they end before what they use.
};

}  // namespace lynxdb::cluster
