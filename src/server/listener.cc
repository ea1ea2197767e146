#include "server/listener.h"

#include <sys/stat.h>

#include <cstdlib>
#include <ctime>
#include <utility>

#include "platform/base/machine_limits.h"
#include "server/http/tls_context.h"
#include "server/http_options.h"

namespace lynxdb::server {

Listener::Listener(const config::ServerConfig& config)
    : has_tls_(config.tls.enabled),
      connection_limit_(config, ConnectionLimit::raise_file_limit(config)),
      front_(config.http.cors_origins, config.http.path_prefix) {}

Result<std::unique_ptr<Listener>> Listener::start(const config::ServerConfig& config,
                                                  std::shared_ptr<const StartProgress> progress) {
  std::unique_ptr<Listener> listener(new Listener(config));
  if (progress != nullptr)
    listener->front_.close([progress = std::move(progress)](const Request& request) {
      return answer_while_starting(request, progress->stage());
    });
  TRY(listener->listen(config));
  return listener;
}

Result<> Listener::listen(const config::ServerConfig& config) {
  HttpOptions options = http_options(config);
  options.threads = base::usable_cores();
  options.connections_max = connection_limit_.per_listener();
  options.limit = &connection_limit_;
  options.tls = TRY(tls_context(config));
  http_ = TRY(HttpServer::start(std::move(options), front_));
  if (!config.otlp.grpc_listen) return {};
  std::optional<CertificateFiles> certificates;
  if (has_tls_) certificates = TRY(certificate_files(config));
  grpc_ =
      TRY(OtlpGrpcServer::start(config, certificates, front_, http_->bodies(), connection_limit_));
  return {};
}

void Listener::stop(std::chrono::nanoseconds grace) {
  const auto end = std::chrono::steady_clock::now() + grace;
  if (grpc_ != nullptr) grpc_->stop(grace);
  http_->stop(end - std::chrono::steady_clock::now());
}

std::vector<std::string> Listener::urls() const {
  std::vector<std::string> urls = http_->addresses();
  for (std::string& url : urls) url = (has_tls_ ? "https://" : "http://") + url;
  return urls;
}

Result<> Listener::reload(const config::ServerConfig& config) {
  if (has_tls_) http_->set_tls(TRY(tls_context(config)));
  return {};
}

// Null without TLS.
Result<std::shared_ptr<SSL_CTX>> Listener::tls_context(const config::ServerConfig& config) {
  std::shared_ptr<SSL_CTX> none;
  if (!config.tls.enabled) return none;
  const CertificateFiles files = TRY(certificate_files(config));
  if (config.tls.cert_file.empty())
    fingerprint_ = TRY(server::certificate_fingerprint(files.certificate));
  std::shared_ptr<SSL_CTX> context = TRY(load_tls_context(files));
  certificate_end_s_ = certificate_end_s(context.get());
  return context;
}

Result<CertificateFiles> Listener::certificate_files(const config::ServerConfig& config) {
  if (!config.tls.cert_file.empty())
    return CertificateFiles{config.tls.cert_file, config.tls.key_file};
  return self_signed_certificate(config.data_dir.empty() ? temporary_directory() : config.data_dir);
}

std::optional<double> Listener::certificate_days_left() const {
  constexpr double kDayS = 86'400;
  if (!has_tls_) return std::nullopt;
  return static_cast<double>(certificate_end_s_ - std::time(nullptr)) / kDayS;
}

// Without a data directory a certificate lasts as long as the server.
std::string Listener::temporary_directory() {
  if (temporary_directory_.empty()) {
    std::string name = "/tmp/lynxdb-tls-XXXXXX";
    temporary_directory_ = ::mkdtemp(name.data()) == nullptr ? "/tmp" : name;
  }
  return temporary_directory_;
}

}  // namespace lynxdb::server
