#include "cluster/rpc/grpc/grpc_listener.h"

#include <absl/synchronization/mutex.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "cluster.grpc.pb.h"
#include "cluster/resolve.h"
#include "cluster/rpc/grpc/channel.h"
#include "cluster/rpc/grpc/server_credentials.h"

namespace lynxdb::cluster {
namespace {

// Of threads that serve calls, made as they are needed. Each of nine other nodes has two streams
// and may let 48 calls wait here while a follower is silent, beside the shares of queries: a
// heartbeat must find a thread all the same.
constexpr int kServerThreadsMax = 640;

// With the default of 64 KB, most frames of records would wait for a window update.
constexpr int kStreamWindowBytes = 1 << 20;

grpc::Status grpc_status_of(const Result<>& outcome) {
  if (outcome) return grpc::Status::OK;
  const bool may_pass = outcome.error().code == ErrorCode::kUnavailable;
  return {may_pass ? grpc::StatusCode::UNAVAILABLE : grpc::StatusCode::FAILED_PRECONDITION,
          outcome.error().message};
}

// With automatic TLS, a connection may be older than the revocation of its certificate. So every
// call and frame is checked.
class CallerCheck {
 public:
  CallerCheck(const ClusterTlsPtr& tls, const grpc::ServerContext& context)
      : tls_(tls != nullptr && tls->is_automatic() ? tls.get() : nullptr) {
    const auto auth = tls_ == nullptr ? nullptr : context.auth_context();
    if (auth == nullptr) return;
    const auto names = auth->FindPropertyValues(GRPC_X509_CN_PROPERTY_NAME);
    if (!names.empty()) certificate_id_.assign(names[0].data(), names[0].size());
  }

  Result<> check() const {
    if (tls_ == nullptr) return {};
    if (tls_->now()->trusted_ids.contains(certificate_id_)) return {};
    return Error{ErrorCode::kUnavailable, "the caller has no certificate that this node trusts"};
  }

 private:
  const ClusterTls* const tls_;
  std::string certificate_id_;
};

class GrpcService final : public v1::Cluster::Service {
 public:
  GrpcService(PortHandler& handler, ClusterTlsPtr tls) : handler_(handler), tls_(std::move(tls)) {}

  grpc::Status Hello(grpc::ServerContext* context, const v1::Introduction* request,
                     v1::Introduction* reply) override {
    return call(*context, Method::kHello, *request, *reply);
  }
  grpc::Status Propose(grpc::ServerContext* context, const v1::ProposeRequest* request,
                       v1::ProposeReply* reply) override {
    return call(*context, Method::kPropose, *request, *reply);
  }
  grpc::Status ReadVersion(grpc::ServerContext* context, const v1::ReadVersionRequest* request,
                           v1::ProposeReply* reply) override {
    return call(*context, Method::kReadVersion, *request, *reply);
  }
  grpc::Status Heartbeat(grpc::ServerContext* context, const v1::HeartbeatRequest* request,
                         v1::ProposeReply* reply) override {
    return call(*context, Method::kHeartbeat, *request, *reply);
  }
  grpc::Status Append(grpc::ServerContext* context, const v1::AppendRequest* request,
                      v1::AppendReply* reply) override {
    return call(*context, Method::kAppend, *request, *reply);
  }
  grpc::Status HoldTail(grpc::ServerContext* context, const v1::HoldTailRequest* request,
                        v1::HoldTailReply* reply) override {
    return call(*context, Method::kHoldTail, *request, *reply);
  }
  grpc::Status ReleaseTail(grpc::ServerContext* context, const v1::ReleaseTailRequest* request,
                           v1::FrameEnd* reply) override {
    return call(*context, Method::kReleaseTail, *request, *reply);
  }
  grpc::Status Report(grpc::ServerContext* context, const v1::ReportRequest* request,
                      v1::ReportReply* reply) override {
    return call(*context, Method::kReport, *request, *reply);
  }
  grpc::Status Inquire(grpc::ServerContext* context, const v1::InquireRequest* request,
                       v1::InquireReply* reply) override {
    return call(*context, Method::kInquire, *request, *reply);
  }
  grpc::Status Probe(grpc::ServerContext* context, const v1::ProbeRequest* request,
                     v1::ProbeResponse* reply) override {
    return call(*context, Method::kProbe, *request, *reply);
  }

  // The only request that does not carry its timeout.
  grpc::Status Join(grpc::ServerContext* context, const v1::JoinRequest* request,
                    v1::JoinReply* reply) override {
    const auto left = context->deadline() - std::chrono::system_clock::now();
    return call(*context, Method::kJoin, *request, *reply,
                base::steady_now() + std::chrono::duration_cast<std::chrono::milliseconds>(left));
  }

  grpc::Status RunShare(grpc::ServerContext* context, const v1::RunShareRequest* request,
                        grpc::ServerWriter<v1::ShareReply>* replies) override {
    const CallerCheck caller(tls_, *context);
    if (const Result<> trusted = caller.check(); !trusted) return grpc_status_of(trusted);
    const auto write = [replies, &caller](const RpcMessage& reply) {
      return caller.check().has_value() &&
             replies->Write(static_cast<const v1::ShareReply&>(reply));
    };
    return grpc_status_of(handler_.run_share(
        *request, {.write = write, .cancelled = [context] { return context->IsCancelled(); }}));
  }

  grpc::Status Raft(grpc::ServerContext* context, grpc::ServerReader<v1::Frame>* frames,
                    v1::FrameEnd* /*end*/) override {
    return grpc_status_of(receive(*context, Traffic::kRaft, *frames));
  }
  grpc::Status Replicate(grpc::ServerContext* context, grpc::ServerReader<v1::Frame>* frames,
                         v1::FrameEnd* /*end*/) override {
    return grpc_status_of(receive(*context, Traffic::kReplicas, *frames));
  }

 private:
  grpc::Status call(const grpc::ServerContext& context, Method method, const RpcMessage& request,
                    RpcMessage& reply, base::SteadyTime deadline = base::SteadyTime::max()) {
    if (const Result<> trusted = CallerCheck(tls_, context).check(); !trusted)
      return grpc_status_of(trusted);
    return grpc_status_of(handler_.call(method, request, reply, deadline));
  }

  Result<> receive(const grpc::ServerContext& context, Traffic traffic,
                   grpc::ServerReader<v1::Frame>& frames) {
    const CallerCheck caller(tls_, context);
    TRY(caller.check());
    v1::Frame frame;
    if (!frames.Read(&frame)) return {};
    TRY(handler_.admit(frame.cluster_id()));
    std::vector<std::string_view> messages;
    do {
      TRY(caller.check());
      messages.assign(frame.messages().begin(), frame.messages().end());
      TRY(handler_.receive(traffic, messages));
    } while (frames.Read(&frame));
    return {};
  }

  PortHandler& handler_;
  const ClusterTlsPtr tls_;
};

class GrpcListener final : public PortListener {
 public:
  GrpcListener(PortHandler& handler, const ClusterTlsPtr& tls)
      : service_(handler, tls), credentials_(server_credentials(tls)) {}
  ~GrpcListener() override {
    if (server_ == nullptr) return;
    server_->Shutdown(gpr_time_from_millis(200, GPR_TIMESPAN));
    server_->Wait();
  }
  GrpcListener(const GrpcListener&) = delete;
  GrpcListener& operator=(const GrpcListener&) = delete;

  bool start(const std::string& address);
  int port() const override { return port_; }

 private:
  GrpcService service_;
  const std::shared_ptr<grpc::ServerCredentials> credentials_;
  std::unique_ptr<grpc::Server> server_;
  int port_ = 0;
};

bool GrpcListener::start(const std::string& address) {
  grpc::ServerBuilder builder;
  grpc::ResourceQuota quota;
  quota.SetMaxThreads(kServerThreadsMax);
  builder.SetResourceQuota(quota);
  // With the default of 2, calls that overlap start a thread each, which ends right after them.
  builder.SetSyncServerOption(grpc::ServerBuilder::MAX_POLLERS, 4);
  builder.SetMaxReceiveMessageSize(kRpcMessageBytesMax);
  builder.AddChannelArgument(GRPC_ARG_HTTP2_BDP_PROBE, 0);
  builder.AddChannelArgument(GRPC_ARG_HTTP2_STREAM_LOOKAHEAD_BYTES, kStreamWindowBytes);
  builder.AddChannelArgument(GRPC_ARG_HTTP2_MAX_FRAME_SIZE, kStreamWindowBytes);
  // Two servers on one port would each get some of the calls.
  builder.AddChannelArgument(GRPC_ARG_ALLOW_REUSEPORT, 0);
  builder.AddChannelArgument(GRPC_ARG_HTTP2_MIN_RECV_PING_INTERVAL_WITHOUT_DATA_MS, 1000);
  builder.AddChannelArgument(GRPC_ARG_HTTP2_MAX_PING_STRIKES, 0);
  // Longer than the clients' interval: their pings reset this timer, so only one side sends any.
  builder.AddChannelArgument(GRPC_ARG_KEEPALIVE_TIME_MS, 2500);
  builder.AddChannelArgument(GRPC_ARG_KEEPALIVE_TIMEOUT_MS, 2000);
  builder.AddChannelArgument(GRPC_ARG_KEEPALIVE_PERMIT_WITHOUT_CALLS, 1);
  builder.AddChannelArgument(GRPC_ARG_SERVER_HANDSHAKE_TIMEOUT_MS, kTlsHandshakeMs);
  builder.RegisterService(&service_);
  builder.AddListeningPort(address, credentials_, &port_);
  server_ = builder.BuildAndStart();
  return server_ != nullptr && port_ != 0;
}

// gRPC does not say why it cannot listen, so this tries the address without it.
std::string why_not_bound(const std::string& address) {
  const Resolved resolved = resolve(address);
  const addrinfo* const at = resolved.first.get();
  if (at == nullptr) return "the host name cannot be resolved";
  const int socket = ::socket(at->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (socket < 0) return std::generic_category().message(errno);
  const int reuse = 1;
  ::setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &reuse, sizeof reuse);
  const int cause = ::bind(socket, at->ai_addr, at->ai_addrlen) == 0 ? 0 : errno;
  ::close(socket);
  return cause == 0 ? "the port is free now, but gRPC did not start"
                    : std::generic_category().message(cause);
}

}  // namespace

Result<std::unique_ptr<PortListener>> listen_with_grpc(const std::string& address,
                                                       PortHandler& handler,
                                                       const ClusterTlsPtr& tls) {
  // Debian's abseil notes the order of all of gRPC's locks, under one lock for the whole process.
  absl::SetMutexDeadlockDetectionMode(absl::OnDeadlockCycle::kIgnore);
  auto listener = std::make_unique<GrpcListener>(handler, tls);
  if (listener->start(address)) return std::unique_ptr<PortListener>(std::move(listener));
  listener.reset();
  return Error{ErrorCode::kIo,
               "cannot listen on " + address + " for the cluster: " + why_not_bound(address),
               "set cluster.listen to a free port on an address of this machine"};
}

}  // namespace lynxdb::cluster
