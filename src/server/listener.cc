#include "server/listener.h"

#include <sys/resource.h>
#include <sys/stat.h>

#include <algorithm>
#include <cstdlib>
#include <ctime>
#include <utility>

#include "base/machine_limits.h"
#include "server/http/tls_context.h"
#include "server/http_options.h"

namespace lynxdb::server {
namespace {

// As many descriptors as the connections need, or as the system allows.
void raise_descriptor_limit(std::uint64_t connections) {
  constexpr std::uint64_t kOthers = 1024;  // Segments, logs, spill files.
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur >= connections + kOthers) return;
  limit.rlim_cur = std::min<rlim_t>(limit.rlim_max, connections + kOthers);
  ::setrlimit(RLIMIT_NOFILE, &limit);
}

// Each takes as many connections as HTTP does.
std::uint64_t stream_doors(const config::ServerConfig& config) {
  std::uint64_t doors = 0;
  for (const auto& address :
       {config.syslog.tcp, config.syslog.tls, config.gelf.tcp, config.fluent.listen})
    if (address) ++doors;
  return doors;
}

}  // namespace

Listener::Listener(const config::ServerConfig& config)
    : has_tls_(config.tls.enabled), front_(config.http.cors_origins, config.http.path_prefix) {}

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
  raise_descriptor_limit(config.http.max_connections * (1 + stream_doors(config)));
  HttpOptions options = http_options(config);
  options.threads = base::usable_cores();
  options.tls = TRY(tls_context(config));
  http_ = TRY(HttpServer::start(std::move(options), front_));
  if (!config.otlp.grpc_listen) return {};
  std::optional<CertificateFiles> certificates;
  if (has_tls_) certificates = TRY(certificate_files(config));
  grpc_ = TRY(OtlpGrpcServer::start(config, certificates, front_, http_->bodies()));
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
