#include "cluster/consensus/raft_disk_queue.h"

#include <iterator>
#include <utility>
#include <vector>

namespace lynxdb::cluster {
namespace {

constexpr std::size_t kDiskTasksMax = 256;
// Entries and messages of one merged write.
constexpr std::size_t kMergedItemsMax = 256;

template <typename T>
void move_to_end(std::vector<T>& from, std::vector<T>& to) {
  to.insert(to.end(), std::make_move_iterator(from.begin()), std::make_move_iterator(from.end()));
  from.clear();
}

bool needs_disk(const raft::Ready& ready) {
  return ready.must_sync || ready.log_reset || ready.hard_state || !ready.entries.empty() ||
         !ready.snapshot_writes.empty() || !ready.messages_after_sync.empty();
}

bool can_merge_writes(const raft::Ready& first, const raft::Ready& next) {
  if (next.log_reset || !first.snapshot_writes.empty()) return false;
  if (first.entries.size() + first.messages_after_sync.size() >= kMergedItemsMax) return false;
  return first.entries.empty() || next.entries.empty() ||
         first.entries.back().index + 1 == next.entries.front().index;
}

// The newer hard state is written before the older entries. That is safe because its commit index
// covers only entries that are durable already.
void move_writes(raft::Ready& from, raft::Ready& to) {
  to.sequence = from.sequence;
  to.must_sync |= from.must_sync;
  if (from.log_reset) to.log_reset = from.log_reset;
  if (from.hard_state) to.hard_state = from.hard_state;
  move_to_end(from.entries, to.entries);
  move_to_end(from.snapshot_writes, to.snapshot_writes);
  move_to_end(from.messages_after_sync, to.messages_after_sync);
}

}  // namespace

RaftDiskQueue::RaftDiskQueue(std::unique_ptr<RaftDisk> disk, Handlers handlers)
    : disk_(std::move(disk)), handlers_(std::move(handlers)) {}

void RaftDiskQueue::start() {
  thread_ = base::Thread([this] { run(); });
}

void RaftDiskQueue::stop() {
  {
    const base::MutexLock lock(mutex_);
    stopping_ = true;
    changed_.notify_one();
  }
  if (thread_.joinable()) thread_.join();
}

void RaftDiskQueue::write(raft::Ready& ready) {
  if (!needs_disk(ready)) return;
  const base::MutexLock lock(mutex_);
  const auto* last = tasks_.empty() ? nullptr : std::get_if<raft::Ready>(&tasks_.back());
  if (last == nullptr || !can_merge_writes(*last, ready)) tasks_.emplace_back(raft::Ready{});
  move_writes(ready, std::get<raft::Ready>(tasks_.back()));
  changed_.notify_one();
}

void RaftDiskQueue::submit(Job job) {
  const base::MutexLock lock(mutex_);
  tasks_.emplace_back(std::move(job));
  changed_.notify_one();
}

bool RaftDiskQueue::is_full() const {
  const base::MutexLock lock(mutex_);
  return tasks_.size() >= kDiskTasksMax;
}

void RaftDiskQueue::run() {
  while (std::optional<Task> task = next_task())
    if (auto done = perform(*task); !done) return handlers_.failed(std::move(done).error());
}

std::optional<RaftDiskQueue::Task> RaftDiskQueue::next_task() {
  const base::MutexLock lock(mutex_);
  while (tasks_.empty() && !stopping_) changed_.wait(mutex_);
  if (tasks_.empty()) return std::nullopt;
  std::optional<Task> task = std::move(tasks_.front());
  tasks_.pop_front();
  return task;
}

Result<> RaftDiskQueue::perform(Task& task) {
  if (const auto* job = std::get_if<Job>(&task)) return (*job)(*disk_);
  auto& ready = std::get<raft::Ready>(task);
  TRY(disk_->write(ready));
  handlers_.written(std::move(ready));
  return {};
}

}  // namespace lynxdb::cluster
