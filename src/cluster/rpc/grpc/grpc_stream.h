// Messages to one node, which may be lost: a queue, and a thread that keeps a stream to its cluster
// port.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <string>
#include <vector>

#include "cluster/rpc/network.h"
#include "platform/base/mutex.h"
#include "platform/base/thread.h"

namespace lynxdb::cluster {

class GrpcStream final : public PeerStream {
 public:
  explicit GrpcStream(Options options);
  ~GrpcStream() override;

  bool enqueue(std::string message) override;
  // Starts to write what is queued, on this thread if that is little.
  void flush() override;
  std::uint64_t breaks() const override { return breaks_; }
  void set_cluster_id(const std::string& cluster_id) override;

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

  base::Thread thread_;
};

}  // namespace lynxdb::cluster
