// Messages to one node, which may be lost: a queue, and a thread that keeps a stream to its cluster
// port.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "cluster/rpc/cluster_tls.h"
#include "platform/base/mutex.h"

namespace lynxdb::cluster {

enum class StreamKind : std::uint8_t { kRaft, kReplicas };

// Thread-safe.
class PeerStream {
 public:
  struct Options {
    StreamKind kind = StreamKind::kRaft;
    std::string address;
    std::string own_address;
    ClusterTlsPtr tls{};
    std::string cluster_id;
    std::size_t queue_messages_max = 0;
    std::size_t queue_bytes_max = 0;
  };

  explicit PeerStream(Options options);
  ~PeerStream();

  // Drops it when the queue is full.
  void send(std::string message);
  // The same, but it may stay in the queue until flush(). False: it was dropped.
  bool enqueue(std::string message);
  // Starts to write what is queued, on this thread if that is little. Never blocks.
  void flush();
  // Grows whenever queued or written messages may have been lost.
  std::uint64_t breaks() const { return breaks_; }
  // The next stream says it.
  void set_cluster_id(const std::string& cluster_id);

 private:
  struct Call;
  enum class State : std::uint8_t {
    kBusy,     // A thread is using the call, or none is open.
    kIdle,     // Any thread may write.
    kPending,  // flush() began a write that the stream's thread has to wait for.
    kBroken,
  };

  void run();
  void write_until_broken(Call& call);
  // False: the stream is broken or has to stop.
  bool write_next(Call& call);
  std::vector<std::string> take_frame() REQUIRES(mutex_);
  void pause();

  Options options_;

  base::Mutex mutex_;
  base::CondVar changed_;
  std::deque<std::string> queue_ GUARDED_BY(mutex_);
  std::size_t queue_bytes_ GUARDED_BY(mutex_) = 0;
  std::string cluster_id_ GUARDED_BY(mutex_);
  Call* open_call_ GUARDED_BY(mutex_) = nullptr;
  State state_ GUARDED_BY(mutex_) = State::kBusy;
  std::atomic<std::uint64_t> breaks_{0};
  bool stopping_ GUARDED_BY(mutex_) = false;

  std::thread thread_;
};

}  // namespace lynxdb::cluster
