// Runs all I/O of a Raft member on one thread, in the order of submission, so that the consensus
// thread keeps sending heartbeats while the disk stalls.
//
// Writes that queue up behind a running task are merged and share one sync. The first failure is
// final: nothing queued after it runs. The owner bounds the queue by checking is_full().
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <variant>

#include "cluster/raft_disk/raft_disk.h"
#include "consensus/raft/ready.h"
#include "platform/base/mutex.h"
#include "platform/base/result.h"
#include "platform/base/thread.h"

namespace lynxdb::cluster {

// Thread-safe, except for start() and stop().
class RaftDiskQueue {
 public:
  using Job = std::function<Result<>(RaftDisk&)>;

  // Called on the disk thread, without locks.
  struct Handlers {
    // Steps 2 and 3 of this Ready, and of all before it, are done.
    std::function<void(raft::Ready)> written;
    std::function<void(Error)> failed;
  };

  RaftDiskQueue(std::unique_ptr<RaftDisk> disk, Handlers handlers);
  ~RaftDiskQueue() { stop(); }

  void start();
  // Finishes what is queued. Idempotent.
  void stop() EXCLUDES(mutex_);

  // Takes the writes of `ready` and its `messages_after_sync`, if it has any.
  void write(raft::Ready& ready) EXCLUDES(mutex_);
  void submit(Job job) EXCLUDES(mutex_);
  bool is_full() const EXCLUDES(mutex_);

 private:
  using Task = std::variant<raft::Ready, Job>;

  void run() EXCLUDES(mutex_);
  std::optional<Task> next_task() EXCLUDES(mutex_);
  Result<> perform(Task& task);

  const std::unique_ptr<RaftDisk> disk_;
  const Handlers handlers_;

  mutable base::Mutex mutex_;
  base::CondVar changed_;
  std::deque<Task> tasks_ GUARDED_BY(mutex_);
  bool stopping_ GUARDED_BY(mutex_) = false;

  base::Thread thread_;
};

}  // namespace lynxdb::cluster
