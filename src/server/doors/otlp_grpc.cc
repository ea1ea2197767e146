#include "server/doors/otlp_grpc.h"

#include <grpcpp/resource_quota.h>
#include <grpcpp/security/server_credentials.h>
#include <grpcpp/server.h>
#include <grpcpp/server_builder.h>

#include <algorithm>
#include <limits>
#include <string>
#include <thread>

#include "platform/base/mutex.h"
#include "server/doors/grpc_acceptor.h"
#include "server/doors/otlp_grpc_call.h"

namespace lynxdb::server {
namespace {

constexpr int kCallsOfConnectionMax = 100;
constexpr unsigned kCertificateRefreshS = 5;
// Clients that ping more often than this are cut off; gRPC's own default is five minutes.
constexpr int kPingIntervalMsMin = 5000;

int as_argument(std::uint64_t number) {
  return static_cast<int>(std::min<std::uint64_t>(number, std::numeric_limits<int>::max()));
}

std::shared_ptr<grpc::ServerCredentials> grpc_credentials(
    const std::optional<CertificateFiles>& files) {
  if (!files) return grpc::InsecureServerCredentials();
  grpc::experimental::TlsServerCredentialsOptions options(
      std::make_shared<grpc::experimental::FileWatcherCertificateProvider>(
          files->key, files->certificate, kCertificateRefreshS));
  options.watch_identity_key_cert_pairs();
  return grpc::experimental::TlsServerCredentials(options);
}

// As sent, so possibly compressed. Each arriving call needs room for this much.
std::size_t grpc_message_bytes_max(const config::ServerConfig& config) {
  return std::min<std::size_t>(config.ingest.max_body_bytes, std::size_t{16} << 20U);
}

// When its quota is used up gRPC resets calls, which clients take for RESOURCE_EXHAUSTED, and they
// drop the batch. So calls are refused for now before the largest requests could use it up.
struct ArrivalLimits {
  std::size_t calls_max = 0;
  std::size_t bytes_max = 0;  // Only oversized requests can exceed it.
};

ArrivalLimits arrival_limits(const config::ServerConfig& config, const BodyBudget& bodies) {
  constexpr std::size_t kCallsLeast = 16;
  constexpr std::size_t kBufferBytes = std::size_t{1} << 20U;
  const std::size_t call_bytes = grpc_message_bytes_max(config) + kBufferBytes;
  const std::size_t calls = std::max(kCallsLeast, bodies.pool.limit_bytes() / call_bytes);
  return {.calls_max = calls, .bytes_max = calls * call_bytes};
}

void set_grpc_limits(const config::ServerConfig& config, const BodyBudget& bodies,
                     grpc::ServerBuilder& builder) {
  constexpr std::size_t kUnmeasuredBytes = std::size_t{200} << 20U;  // Between two measurements.
  builder.SetResourceQuota(
      grpc::ResourceQuota().Resize(arrival_limits(config, bodies).bytes_max + kUnmeasuredBytes));
  builder.SetMaxReceiveMessageSize(as_argument(grpc_message_bytes_max(config)));
  builder.AddChannelArgument(GRPC_ARG_ENABLE_PER_MESSAGE_DECOMPRESSION, 0);
  builder.AddChannelArgument(GRPC_ARG_MAX_CONCURRENT_STREAMS, kCallsOfConnectionMax);
  builder.AddChannelArgument(GRPC_ARG_HTTP2_MIN_RECV_PING_INTERVAL_WITHOUT_DATA_MS,
                             kPingIntervalMsMin);
  builder.AddChannelArgument(GRPC_ARG_KEEPALIVE_PERMIT_WITHOUT_CALLS, 1);
  const auto handshake =
      std::chrono::ceil<std::chrono::milliseconds>(config.http.read_header_timeout);
  builder.AddChannelArgument(GRPC_ARG_SERVER_HANDSHAKE_TIMEOUT_MS,
                             as_argument(static_cast<std::uint64_t>(handshake.count())));
  const auto idle = std::chrono::ceil<std::chrono::milliseconds>(config.http.idle_timeout);
  builder.AddChannelArgument(GRPC_ARG_MAX_CONNECTION_IDLE_MS,
                             as_argument(static_cast<std::uint64_t>(idle.count())));
}

class RunningGrpcServer final : public OtlpGrpcServer, private grpc::CallbackGenericService {
 public:
  RunningGrpcServer(const config::ServerConfig& config, Front& front, BodyBudget& bodies,
                    ConnectionLimit& limit)
      : calls_{.front = front,
               .bodies = bodies,
               .trusted_proxies = config.http.trusted_proxies,
               .message_timeout = config.http.idle_timeout,
               .open_max = config.http.max_connections,
               .arriving_max = arrival_limits(config, bodies).calls_max,
               .arriving_bytes_max =
                   static_cast<std::int64_t>(arrival_limits(config, bodies).bytes_max)},
        limit_(limit),
        acceptor_(limit.per_listener()) {}
  ~RunningGrpcServer() override { stop(std::chrono::nanoseconds(0)); }

  Result<> listen(const config::ServerConfig& config,
                  const std::optional<CertificateFiles>& certificates) {
    TRY(acceptor_.bind(*config.otlp.grpc_listen));
    grpc::ServerBuilder builder;
    set_grpc_limits(config, calls_.bodies, builder);
    const std::shared_ptr<grpc::experimental::ExternalConnectionAcceptor> entrance =
        builder.experimental().AddExternalConnectionAcceptor(
            grpc::ServerBuilder::experimental_type::ExternalConnectionType::FROM_FD,
            grpc_credentials(certificates));
    builder.RegisterCallbackGenericService(this);
    const base::MutexLock lock(mutex_);
    server_ = builder.BuildAndStart();
    if (server_ == nullptr) return Error{ErrorCode::kIo, "cannot start the gRPC server"};
    const auto serve = [entrance](int listener, int descriptor) {
      grpc::experimental::ExternalConnectionAcceptor::NewConnectionParameters connection;
      connection.listener_fd = listener;
      connection.fd = descriptor;
      entrance->HandleNewConnection(&connection);
    };
    const auto refused = [this](const std::string& peer) {
      limit_.note_reached();
      Request head;
      head.client = peer;
      head.is_grpc = true;
      calls_.front.track_refusal(head, {.status = 429,
                                        .message = "too many connections are open",
                                        .suggestion = limit_.advice()});
    };
    acceptor_.start(serve, refused,
                    [this](std::uint64_t bytes) { return calls_.count_received(bytes); });
    return {};
  }

  void stop(std::chrono::nanoseconds grace) override {
    const base::MutexLock lock(mutex_);
    if (server_ == nullptr) return;
    // Shutdown() alone would also wait for clients that only keep their connection.
    const auto end = std::chrono::steady_clock::now() + grace;
    while (calls_.open > 0 && std::chrono::steady_clock::now() < end)
      std::this_thread::sleep_for(std::chrono::milliseconds(5));
    const std::chrono::nanoseconds for_last_bytes =
        std::min<std::chrono::nanoseconds>(grace, std::chrono::milliseconds(200));
    acceptor_.stop();
    server_->Shutdown(gpr_time_from_nanos(for_last_bytes.count(), GPR_TIMESPAN));
    server_.reset();
  }

 private:
  grpc::ServerGenericBidiReactor* CreateReactor(
      grpc::GenericCallbackServerContext* context) override {
    grpc::ServerGenericBidiReactor* const call = begin_grpc_call(*context, calls_);
    acceptor_.count_bytes();
    return call;
  }

  GrpcCalls calls_;
  ConnectionLimit& limit_;
  GrpcAcceptor acceptor_;
  base::Mutex mutex_;
  std::unique_ptr<grpc::Server> server_ GUARDED_BY(mutex_);
};

}  // namespace

Result<std::unique_ptr<OtlpGrpcServer>> OtlpGrpcServer::start(
    const config::ServerConfig& config, const std::optional<CertificateFiles>& certificates,
    Front& front, BodyBudget& bodies, ConnectionLimit& limit) {
  auto server = std::make_unique<RunningGrpcServer>(config, front, bodies, limit);
  if (Result<> listens = server->listen(config, certificates); !listens) {
    Error error = listens.error();
    error.suggestion = "choose a free port, or leave the setting empty";
    return std::move(error).in("otlp.grpc_listen");
  }
  return std::unique_ptr<OtlpGrpcServer>(std::move(server));
}

}  // namespace lynxdb::server
