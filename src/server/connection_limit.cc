#include "server/connection_limit.h"

#include <fmt/format.h>
#include <sys/resource.h>

#include <algorithm>
#include <chrono>

namespace lynxdb::server {
namespace {

// Under a low limit, half of it is reserved instead.
constexpr std::uint64_t kReservedFiles = 4096;

// otlp.http_listen is part of the HTTP listener.
std::uint64_t listener_count(const config::ServerConfig& config) {
  std::uint64_t count = 1;
  for (const auto& address : {config.syslog.tcp, config.syslog.tls, config.gelf.tcp,
                              config.fluent.listen, config.otlp.grpc_listen})
    if (address) ++count;
  return count;
}

std::uint64_t files_needed(const config::ServerConfig& config) {
  const std::uint64_t connections = config.http.max_connections * listener_count(config);
  return connections + std::min(connections, kReservedFiles);
}

std::uint64_t listener_share(const config::ServerConfig& config, std::uint64_t file_limit) {
  const std::uint64_t available = file_limit - std::min(file_limit / 2, kReservedFiles);
  return std::min(config.http.max_connections,
                  std::max<std::uint64_t>(available / listener_count(config), 1));
}

}  // namespace

std::uint64_t ConnectionLimit::raise_file_limit(const config::ServerConfig& config) {
  const std::uint64_t wanted = files_needed(config) + kReservedFiles;
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return wanted;
  const rlimit raised{std::clamp<rlim_t>(wanted, limit.rlim_cur, limit.rlim_max), limit.rlim_max};
  return ::setrlimit(RLIMIT_NOFILE, &raised) == 0 ? raised.rlim_cur : limit.rlim_cur;
}

ConnectionLimit::ConnectionLimit(const config::ServerConfig& config, std::uint64_t file_limit,
                                 const base::Clock& clock)
    : clock_(clock),
      configured_(config.http.max_connections),
      file_limit_(file_limit),
      files_needed_(files_needed(config)),
      per_listener_(listener_share(config, file_limit)) {}

std::string ConnectionLimit::warning() const {
  if (per_listener_ == configured_) return "";
  return fmt::format(
      "the limit of {} open files allows {} connections per listener, fewer than "
      "http.max_connections ({}): {}",
      file_limit_, per_listener_, configured_, advice());
}

std::string ConnectionLimit::advice() const {
  if (per_listener_ == configured_) return "raise http.max_connections";
  return fmt::format("raise the open file limit (ulimit -n, LimitNOFILE) to at least {}",
                     files_needed_);
}

void ConnectionLimit::note_reached() {
  reported_until_ = clock_.monotonic() + std::chrono::minutes(1);
}

std::optional<base::Problem> ConnectionLimit::problem() const {
  if (clock_.monotonic() >= reported_until_.load()) return std::nullopt;
  return base::Problem{
      .cause = "connection_limit",
      .message = fmt::format("a listener reached its limit of {} connections, so idle ones are "
                             "closed or new ones refused",
                             per_listener_),
      .advice = "look for clients that leak connections, or " + advice()};
}

}  // namespace lynxdb::server
