// OpenTelemetry's logs over gRPC. Each call is handed to the Front as the request that the same
// client would send over HTTP, so keys, limits, audit and shutting down are those of that route.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string_view>

#include "platform/base/result.h"
#include "platform/config/server_config.h"
#include "server/connection_limit.h"
#include "server/http/body_memory.h"
#include "server/http/front.h"
#include "server/http/tls_context.h"

namespace lynxdb::server {

inline constexpr std::string_view kOtlpLogsPath = "/v1/logs";
inline constexpr std::string_view kProtobuf = "application/x-protobuf";

// Thread-safe.
class OtlpGrpcServer {
 public:
  // Serves at `otlp.grpc_listen`, which must be set; with TLS when there are `certificates`, whose
  // files it reads again by itself. `front` and `bodies` must outlive it and its requests.
  // Errors: kIo when the address cannot be listened on.
  static Result<std::unique_ptr<OtlpGrpcServer>> start(
      const config::ServerConfig& config, const std::optional<CertificateFiles>& certificates,
      Front& front, BodyBudget& bodies, ConnectionLimit& limit);
  virtual ~OtlpGrpcServer() = default;  // Stops at once.

  // Takes no more calls, waits up to `grace` for those under way, and cancels the rest. Idempotent.
  virtual void stop(std::chrono::nanoseconds grace) = 0;
};

}  // namespace lynxdb::server
