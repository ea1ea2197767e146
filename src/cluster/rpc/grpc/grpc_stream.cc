#include "cluster/rpc/grpc/grpc_stream.h"

#include <algorithm>
#include <utility>

#include "cluster.grpc.pb.h"
#include "cluster/rpc/grpc/channel.h"
#include "platform/base/thread.h"

namespace lynxdb::cluster {
namespace {

// Between two attempts to reach a node.
constexpr std::chrono::milliseconds kStreamPause{50};
// How often an idle stream checks whether its credentials have changed.
constexpr std::chrono::milliseconds kRedialCheck{500};
// Of one frame: what has queued up travels together.
constexpr std::size_t kFrameBytes = std::size_t{4} << 20U;
// More is left to the stream's thread, so that several peers are written in parallel.
constexpr std::size_t kInlineFrameBytes = std::size_t{512} << 10U;

}  // namespace

// Has at most one operation under way.
struct GrpcStream::Call {
  explicit Call(StreamDialer& stream_dialer) : dialer(stream_dialer) {}

  StreamDialer& dialer;
  grpc::CompletionQueue completions;
  grpc::ClientContext context;
  std::unique_ptr<grpc::ClientAsyncWriter<v1::Frame>> writer;

  void begin_write(std::vector<std::string> messages) {
    v1::Frame frame;
    for (std::string& message : messages) frame.add_messages(std::move(message));
    writer->Write(frame, this);
  }

  bool await() {
    void* tag = nullptr;
    bool ok = false;
    return completions.Next(&tag, &ok) && ok;
  }

  State poll() {
    void* tag = nullptr;
    bool ok = false;
    const auto status = completions.AsyncNext(&tag, &ok, gpr_inf_past(GPR_CLOCK_MONOTONIC));
    if (status == grpc::CompletionQueue::TIMEOUT) return State::kPending;
    return ok ? State::kIdle : State::kBroken;
  }

  void finish() {
    context.TryCancel();
    grpc::Status status;
    writer->Finish(&status, this);
    await();
    completions.Shutdown();
    await();
  }
};

GrpcStream::GrpcStream(Options options)
    : options_(std::move(options)), cluster_id_(options_.cluster_id) {
  thread_ = base::Thread([this] { run(); });
}

GrpcStream::~GrpcStream() {
  {
    const base::MutexLock lock(mutex_);
    stopping_ = true;
    if (open_call_ != nullptr) open_call_->context.TryCancel();
    changed_.notify_all();
  }
  thread_.join();
}

bool GrpcStream::enqueue(std::string message) {
  const base::MutexLock lock(mutex_);
  // One may be larger than the queue.
  if (queue_.size() >= options_.queue_messages_max || queue_bytes_ >= options_.queue_bytes_max)
    return false;
  queue_bytes_ += message.size();
  queue_.push_back(std::move(message));
  return true;
}

void GrpcStream::flush() {
  Call* call = nullptr;
  std::vector<std::string> messages;
  {
    const base::MutexLock lock(mutex_);
    // Whoever is writing looks at the queue afterwards.
    if (state_ != State::kIdle || queue_.empty()) return;
    if (queue_bytes_ > kInlineFrameBytes) return changed_.notify_one();
    state_ = State::kBusy;
    call = open_call_;
    messages = take_frame();
  }
  call->begin_write(std::move(messages));
  const State state = call->poll();
  {
    const base::MutexLock lock(mutex_);
    state_ = state;
    if (state == State::kIdle && queue_.empty()) return;
  }
  changed_.notify_one();
}

void GrpcStream::set_cluster_id(const std::string& cluster_id) {
  const base::MutexLock lock(mutex_);
  cluster_id_ = cluster_id;
}

void GrpcStream::run() {
  StreamDialer dialer(options_);
  while (true) {
    Call call(dialer);
    {
      const base::MutexLock lock(mutex_);
      if (stopping_) return;
      open_call_ = &call;
    }
    write_until_broken(call);
    {
      const base::MutexLock lock(mutex_);
      open_call_ = nullptr;
    }
    pause();
  }
}

void GrpcStream::write_until_broken(Call& call) {
  const bool is_raft = options_.traffic == Traffic::kRaft;
  const auto channel = call.dialer.dial();
  const auto stub = v1::Cluster::NewStub(channel);
  v1::FrameEnd end;
  call.writer = is_raft ? stub->AsyncRaft(&call.context, &end, &call.completions, &call)
                        : stub->AsyncReplicate(&call.context, &end, &call.completions, &call);
  v1::Frame frame;
  {
    const base::MutexLock lock(mutex_);
    frame.set_cluster_id(cluster_id_);
  }
  frame.set_address(options_.own_address);
  if (call.await()) {
    call.writer->Write(frame, &call);
    while (call.await() && write_next(call)) {
    }
  }
  ++breaks_;
  call.finish();
}

// Returns true with a write under way.
bool GrpcStream::write_next(Call& call) {
  std::vector<std::string> messages;
  {
    const base::MutexLock lock(mutex_);
    state_ = State::kIdle;
    while (state_ == State::kBusy ||
           (state_ == State::kIdle && queue_.empty() && !stopping_ && !call.dialer.is_outdated()))
      changed_.wait_until(mutex_, base::steady_now() + kRedialCheck);
    const State state = std::exchange(state_, State::kBusy);
    if (state == State::kPending) return true;
    if (state == State::kBroken || stopping_ || call.dialer.is_outdated()) return false;
    messages = take_frame();
  }
  call.begin_write(std::move(messages));
  return true;
}

std::vector<std::string> GrpcStream::take_frame() {
  std::vector<std::string> messages;
  std::size_t bytes = 0;
  while (!queue_.empty() && bytes < kFrameBytes) {
    bytes += queue_.front().size();
    messages.push_back(std::move(queue_.front()));
    queue_.pop_front();
  }
  queue_bytes_ -= std::min(queue_bytes_, bytes);
  return messages;
}

// What waits is old by the time the node is back: both protocols send anew.
void GrpcStream::pause() {
  const auto until = base::steady_now() + kStreamPause;
  const base::MutexLock lock(mutex_);
  while (!stopping_ && changed_.wait_until(mutex_, until)) {
  }
  ++breaks_;
  queue_.clear();
  queue_bytes_ = 0;
}

}  // namespace lynxdb::cluster
