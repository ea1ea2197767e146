#include "cluster/rpc/grpc/grpc_calls.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "cluster.grpc.pb.h"
#include "cluster/rpc/grpc/channel.h"
#include "platform/base/mutex.h"

namespace lynxdb::cluster {
namespace {

Error call_error(const std::string& address, const grpc::Status& status) {
  if (status.error_code() == grpc::StatusCode::DEADLINE_EXCEEDED)
    return Error{ErrorCode::kTimeout, address + ": did not answer in time"};
  return Error{ErrorCode::kUnavailable,
               address + ": " + (status.ok() ? "stopped in the middle" : status.error_message())};
}

grpc::Status call_stub(v1::Cluster::Stub& stub, grpc::ClientContext& context, Method method,
                       const RpcMessage& request, RpcMessage& reply) {
  using Stub = v1::Cluster::Stub;
  const auto invoke = [&]<typename Request, typename Reply>(grpc::Status (Stub::*member)(
                          grpc::ClientContext*, const Request&, Reply*)) {
    return (stub.*member)(&context, static_cast<const Request&>(request),
                          static_cast<Reply*>(&reply));
  };
  switch (method) {
    case Method::kHello:
      return invoke(&Stub::Hello);
    case Method::kJoin:
      return invoke(&Stub::Join);
    case Method::kPropose:
      return invoke(&Stub::Propose);
    case Method::kReadVersion:
      return invoke(&Stub::ReadVersion);
    case Method::kHeartbeat:
      return invoke(&Stub::Heartbeat);
    case Method::kAppend:
      return invoke(&Stub::Append);
    case Method::kHoldTail:
      return invoke(&Stub::HoldTail);
    case Method::kReleaseTail:
      return invoke(&Stub::ReleaseTail);
    case Method::kReport:
      return invoke(&Stub::Report);
    case Method::kInquire:
      return invoke(&Stub::Inquire);
    case Method::kProbe:
      return invoke(&Stub::Probe);
  }
  return {grpc::StatusCode::UNIMPLEMENTED, "unknown call"};
}

class GrpcCalls final : public PeerCalls {
 public:
  GrpcCalls(Traffic traffic, ClusterTlsPtr tls) : traffic_(traffic), tls_(std::move(tls)) {}

  bool is_connected(const std::string& address, base::SteadyTime deadline) override {
    constexpr std::chrono::milliseconds kConnectTimeout{200};
    const auto until = std::min(deadline, base::steady_now() + kConnectTimeout);
    return channel(address)->WaitForConnected(grpc_deadline(until));
  }

  bool has_connection(const std::string& address) override {
    return channel(address)->GetState(true) == GRPC_CHANNEL_READY;
  }

  Result<> call(const std::string& address, Method method, const RpcMessage& request,
                RpcMessage& reply, base::SteadyTime deadline) override {
    grpc::ClientContext context;
    const auto stub = TRY(begin(address, context, deadline));
    const grpc::Status status = call_stub(*stub, context, method, request, reply);
    end(context);
    if (status.ok()) return {};
    return call_error(address, status);
  }

  std::unique_ptr<ReplyStream> run_share(const std::string& address, const RpcMessage& request,
                                         base::SteadyTime deadline) override;

  // stop() cancels the call until end() is called with the same context.
  Result<std::unique_ptr<v1::Cluster::Stub>> begin(const std::string& address,
                                                   grpc::ClientContext& context,
                                                   base::SteadyTime deadline) EXCLUDES(mutex_) {
    context.set_deadline(grpc_deadline(deadline));
    auto stub = v1::Cluster::NewStub(channel(address));
    const base::MutexLock lock(mutex_);
    if (stopped_) return Error{ErrorCode::kUnavailable, "this node is stopping"};
    open_.push_back(&context);
    return stub;
  }
  void end(grpc::ClientContext& context) EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    std::erase(open_, &context);
  }

  void stop() override EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    stopped_ = true;
    for (grpc::ClientContext* context : open_) context->TryCancel();
  }

 private:
  std::shared_ptr<grpc::Channel> channel(const std::string& address) EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    Way& way = ways_[address];
    TlsMaterialPtr tls = material_of(tls_);
    const auto now = base::steady_now();
    if (way.channel != nullptr && must_redial(way.tls, tls))
      way = {open_channel(address, traffic_, tls), tls, now, way.channel};
    // A connection outlives its certificate. One that is gone comes back with what counts now.
    const bool is_renewed = way.channel != nullptr && way.tls != tls &&
                            way.channel->GetState(false) != GRPC_CHANNEL_READY;
    // After a failed lookup gRPC backs off for up to two minutes. A new channel asks again at once.
    constexpr std::chrono::seconds kReopenInterval{2};
    const bool is_failing = way.channel != nullptr && now - way.opened > kReopenInterval &&
                            way.channel->GetState(false) == GRPC_CHANNEL_TRANSIENT_FAILURE;
    if (way.channel == nullptr || is_renewed || is_failing)
      way = {open_channel(address, traffic_, tls), tls, now, nullptr};
    if (way.previous != nullptr) {
      // The other node still accepts the old connection for a moment, so calls need not wait.
      constexpr std::chrono::seconds kOverlap{1};
      if (way.channel->GetState(true) != GRPC_CHANNEL_READY && now < tls->dials_since + kOverlap &&
          way.previous->GetState(false) == GRPC_CHANNEL_READY)
        return way.previous;
      way.previous = nullptr;
    }
    return way.channel;
  }

  struct Way {
    std::shared_ptr<grpc::Channel> channel;
    TlsMaterialPtr tls;
    std::chrono::steady_clock::time_point opened;
    std::shared_ptr<grpc::Channel> previous;  // Until `channel`, which replaces it, has connected.
  };

  const Traffic traffic_;
  const ClusterTlsPtr tls_;
  base::Mutex mutex_;
  std::map<std::string, Way> ways_ GUARDED_BY(mutex_);
  std::vector<grpc::ClientContext*> open_ GUARDED_BY(mutex_);
  bool stopped_ GUARDED_BY(mutex_) = false;
};

class GrpcReplies final : public ReplyStream {
 public:
  GrpcReplies(GrpcCalls& calls, std::string address, const v1::RunShareRequest& request,
              base::SteadyTime deadline)
      : calls_(calls), address_(std::move(address)), request_(request), deadline_(deadline) {}
  ~GrpcReplies() override {
    context_.TryCancel();
    if (reader_ == nullptr) return;
    v1::ShareReply reply;
    while (!ended_ && reader_->Read(&reply)) {
    }
    if (!ended_) (void)reader_->Finish();
    calls_.end(context_);
  }
  GrpcReplies(const GrpcReplies&) = delete;
  GrpcReplies& operator=(const GrpcReplies&) = delete;

  Result<> read(RpcMessage& reply) override {
    if (reader_ == nullptr) {
      stub_ = TRY(calls_.begin(address_, context_, deadline_));
      reader_ = stub_->RunShare(&context_, request_);
    }
    if (reader_->Read(static_cast<v1::ShareReply*>(&reply))) return {};
    ended_ = true;
    return call_error(address_, reader_->Finish());
  }
  void cancel() override { context_.TryCancel(); }

 private:
  GrpcCalls& calls_;
  const std::string address_;
  const v1::RunShareRequest& request_;
  const base::SteadyTime deadline_;
  grpc::ClientContext context_;
  std::unique_ptr<v1::Cluster::Stub> stub_;
  std::unique_ptr<grpc::ClientReader<v1::ShareReply>> reader_;
  bool ended_ = false;
};

std::unique_ptr<ReplyStream> GrpcCalls::run_share(const std::string& address,
                                                  const RpcMessage& request,
                                                  base::SteadyTime deadline) {
  return std::make_unique<GrpcReplies>(*this, address,
                                       static_cast<const v1::RunShareRequest&>(request), deadline);
}

}  // namespace

std::unique_ptr<PeerCalls> open_grpc_calls(Traffic traffic, ClusterTlsPtr tls) {
  return std::make_unique<GrpcCalls>(traffic, std::move(tls));
}

}  // namespace lynxdb::cluster
