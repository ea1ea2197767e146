#include "server/http_options.h"

#include <algorithm>

#include "server/es/es_ingest.h"

namespace lynxdb::server {

HttpOptions http_options(const config::ServerConfig& config) {
  constexpr std::uint64_t kPoolLeast = 64U << 20U;
  constexpr std::size_t kSlack = 1U << 20U;
  HttpOptions options;
  options.listen = config.listen;
  options.also_listen = config.otlp.http_listen;
  options.read_header_timeout = config.http.read_header_timeout;
  options.idle_timeout = config.http.idle_timeout;
  options.connections_max = config.http.max_connections;
  options.trusted_proxies = config.http.trusted_proxies;
  // Half of what queries may use together: bodies are in work for a short time only.
  options.body_pool_bytes = std::max(kPoolLeast, config.query.global_query_pool_bytes / 2);
  // The largest body, packed and unpacked: there is always a way for it.
  options.body_reserve_bytes = 2 * refused_body_bytes_max(config.ingest.max_body_bytes) + kSlack;
  return options;
}

}  // namespace lynxdb::server
