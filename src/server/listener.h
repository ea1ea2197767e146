// The port of a server, open from its first second: before there is anything behind it, it says
// what the server waits for.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "platform/base/result.h"
#include "platform/config/server_config.h"
#include "server/connection_limit.h"
#include "server/doors/otlp_grpc.h"
#include "server/http/front.h"
#include "server/http/http_server.h"
#include "server/starting.h"

namespace lynxdb::server {

// Thread-safe, but for reload().
class Listener {
 public:
  // Listens. Until open() every request is answered by what `progress` says; null: nobody asks
  // before. Errors: kIo (the address is taken), kInvalidArgument (certificates).
  static Result<std::unique_ptr<Listener>> start(const config::ServerConfig& config,
                                                 std::shared_ptr<const StartProgress> progress);

  // Its routes may be added until open().
  Front& front() { return front_; }
  void open() { front_.open(); }

  ConnectionLimit& connection_limit() { return connection_limit_; }

  std::uint16_t port() const { return http_->port(); }
  const BodyBudget& bodies() const { return http_->bodies(); }
  std::vector<std::string> urls() const;
  const std::string& certificate_fingerprint() const { return fingerprint_; }
  // Until what HTTPS shows runs out; negative: it has. Nothing without HTTPS.
  std::optional<double> certificate_days_left() const;
  // Takes over changed certificates.
  Result<> reload(const config::ServerConfig& config);
  void stop(std::chrono::nanoseconds grace);

 private:
  explicit Listener(const config::ServerConfig& config);
  Result<> listen(const config::ServerConfig& config);
  Result<std::shared_ptr<SSL_CTX>> tls_context(const config::ServerConfig& config);
  Result<CertificateFiles> certificate_files(const config::ServerConfig& config);
  std::string temporary_directory();

  const bool has_tls_;
  std::string fingerprint_;
  std::atomic<std::int64_t> certificate_end_s_{0};
  std::string temporary_directory_;
  ConnectionLimit connection_limit_;
  Front front_;
  std::unique_ptr<HttpServer> http_;
  std::unique_ptr<OtlpGrpcServer> grpc_;  // Null without otlp.grpc_listen.
};

}  // namespace lynxdb::server
