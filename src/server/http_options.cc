#include "server/http_options.h"

#include "platform/config/memory_shares.h"
#include "server/es/es_ingest.h"

namespace lynxdb::server {

HttpOptions http_options(const config::ServerConfig& config) {
  constexpr std::size_t kSlack = 1U << 20U;
  HttpOptions options;
  options.listen = config.listen;
  options.also_listen = config.otlp.http_listen;
  options.read_header_timeout = config.http.read_header_timeout;
  options.idle_timeout = config.http.idle_timeout;
  options.connections_max = config.http.max_connections;
  options.trusted_proxies = config.http.trusted_proxies;
  options.body_pool_bytes = config::memory_shares(config).request_bodies_bytes;
  // The largest body, packed and unpacked: there is always a way for it.
  options.body_reserve_bytes = 2 * refused_body_bytes_max(config.ingest.max_body_bytes) + kSlack;
  return options;
}

}  // namespace lynxdb::server
