#include "node/cluster/cluster_settings.h"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <netdb.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <memory>
#include <ranges>
#include <set>
#include <utility>

#include "node/cluster/rebuild.h"
#include "node/feature_levels.h"
#include "node/node_context.h"
#include "node/storage_options.h"

namespace lynxdb::node {
namespace {

// With what else is in the command.
constexpr std::size_t kRestoredBytesMax = kRebuiltManifestBytesMax + 4096;

using std::chrono::milliseconds;

std::string numeric(const sockaddr& address, socklen_t size) {
  std::array<char, NI_MAXHOST> text{};
  const int failed =
      ::getnameinfo(&address, size, text.data(), text.size(), nullptr, 0, NI_NUMERICHOST);
  return failed == 0 ? text.data() : "";
}

// The addresses of this machine's interfaces, as numbers.
std::set<std::string> own_addresses() {
  std::set<std::string> addresses;
  ifaddrs* first = nullptr;
  if (::getifaddrs(&first) != 0) return addresses;
  const std::unique_ptr<ifaddrs, decltype(&::freeifaddrs)> owner(first, &::freeifaddrs);
  for (const ifaddrs* entry = first; entry != nullptr; entry = entry->ifa_next) {
    if (entry->ifa_addr == nullptr) continue;
    const auto family = entry->ifa_addr->sa_family;
    if (family != AF_INET && family != AF_INET6) continue;
    addresses.insert(
        numeric(*entry->ifa_addr, family == AF_INET ? sizeof(sockaddr_in) : sizeof(sockaddr_in6)));
  }
  return addresses;
}

// All of 127.0.0.0/8, which no interface lists: Debian's /etc/hosts has the machine's own name at
// 127.0.1.1. Nodes that share a machine are told apart by their ports.
bool is_loopback(const std::string& address) {
  return address.starts_with("127.") || address == "::1";
}

bool is_own(const std::string& host, const std::set<std::string>& own) {
  if (host == host_name()) return true;
  addrinfo* first = nullptr;
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  if (::getaddrinfo(host.c_str(), nullptr, &hints, &first) != 0) return false;
  const std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)> owner(first, &::freeaddrinfo);
  for (const addrinfo* entry = first; entry != nullptr; entry = entry->ai_next) {
    const std::string address = numeric(*entry->ai_addr, entry->ai_addrlen);
    if (is_loopback(address) || own.contains(address)) return true;
  }
  return false;
}

// A name that means this machine, but only here, as Debian's own name does: whoever listens at one
// address of the network cannot be reached by it from here.
bool is_loopback_name(const std::string& host) {
  const bool is_address = host.find_first_not_of("0123456789.") == std::string::npos ||
                          host.find(':') != std::string::npos;
  return !is_address && is_own(host, {});
}

bool is_any(const std::string& host) { return host.empty() || host == "0.0.0.0" || host == "::"; }

}  // namespace

Result<> check_cluster(const config::ServerConfig& config) {
  const auto wrong = [](std::string message, std::string suggestion) {
    return Error{ErrorCode::kInvalidArgument, std::move(message), std::move(suggestion)};
  };
  if (config.cluster.node_id.empty())
    return wrong("a cluster node needs a name",
                 "set cluster.node_id to a unique value on each node");
  if (config.cluster.seeds.empty() && config.cluster.metadata == config::MetadataEngine::kRaft)
    return wrong("a cluster node needs seed addresses",
                 "set cluster.seeds to the addresses of the first nodes, the same on each node");
  if (config.data_dir.empty())
    return wrong("a cluster node needs a data directory", "set data_dir");
  if (config.storage.s3_bucket.empty() && config.storage.object_store.empty())
    return wrong("the nodes of a cluster must share an object store",
                 "set storage.s3_bucket, or storage.object_store: file:///a/shared/directory when "
                 "all nodes are on one machine");
  for (const auto& [key, value] :
       {std::pair("cluster.advertise", &config.cluster.advertise),
        std::pair("cluster.advertise_http", &config.cluster.advertise_http)}) {
    const auto address = config::parse_address(*value);
    if (!value->empty() && address && is_any(address->host))
      return wrong(std::string(key) + " is where others reach this node: " + *value + " is nowhere",
                   "give its host name or an address, or leave the key out");
  }
  return {};
}

std::vector<std::string> seed_addresses(const config::ServerConfig& config) {
  return {std::from_range, std::views::transform(config.cluster.seeds, config::address_text)};
}

OwnAddress cluster_address(const config::ServerConfig& config) {
  const config::ClusterConfig& cluster = config.cluster;
  if (!cluster.advertise.empty()) return {cluster.advertise};
  if (!is_any(cluster.listen.host)) return {config::address_text(cluster.listen)};
  const std::set<std::string> own = own_addresses();
  for (const config::Address& seed : cluster.seeds)
    if (seed.port == cluster.listen.port && is_own(seed.host, own))
      return {config::address_text(seed)};
  return {.text = config::address_text({.host = host_name(), .port = cluster.listen.port}),
          .is_guess = true};
}

std::string http_address(const config::ServerConfig& config, const std::string& cluster_address) {
  if (!config.cluster.advertise_http.empty()) return config.cluster.advertise_http;
  if (!is_any(config.listen.host)) return config::address_text(config.listen);
  const auto cluster = config::parse_address(cluster_address);
  return config::address_text(
      {.host = cluster ? cluster->host : host_name(), .port = config.listen.port});
}

Result<cluster::ClusterTlsPtr> cluster_tls(const config::ServerConfig& config) {
  const config::TlsConfig& tls = config.cluster.tls;
  if (!tls.enabled) return cluster::ClusterTlsPtr();
  return cluster::read_cluster_tls(
      {.cert_file = tls.cert_file, .key_file = tls.key_file, .ca_file = tls.ca_file});
}

namespace {

// What both engines are told alike.
template <typename Options>
Options metadata_options(const config::ServerConfig& config) {
  const config::ClusterConfig& from = config.cluster;
  Options options;
  options.directory = config.data_dir;
  options.node_name = from.node_id;
  options.seeds = seed_addresses(config);
  options.listen = config::address_text(
      {.host = from.listen.host.empty() ? "0.0.0.0" : from.listen.host, .port = from.listen.port});
  options.partition_count = static_cast<std::uint32_t>(from.partition_count);
  options.replication_factor = static_cast<std::uint32_t>(from.replication_factor);
  options.min_isr = static_cast<std::uint32_t>(from.min_isr);
  options.wants_level = wanted_level(from.feature_level_max);
  return options;
}

bool has_meta_role(const config::ServerConfig& config) {
  return (node_roles(config) & static_cast<std::uint8_t>(metadata::Role::kMeta)) != 0;
}

}  // namespace

cluster::RaftMetadataOptions raft_metadata_options(const config::ServerConfig& config) {
  auto options = metadata_options<cluster::RaftMetadataOptions>(config);
  OwnAddress own = cluster_address(config);
  options.advertise = std::move(own.text);
  options.advertise_is_guess = own.is_guess;
  options.may_vote = has_meta_role(config);
  const config::Address& listen = config.cluster.listen;
  if (!is_any(listen.host) && !is_loopback(listen.host))
    for (const config::Address& seed : config.cluster.seeds)
      if (seed.port == listen.port && is_loopback_name(seed.host))
        options.own_seed = config::address_text(seed);
  // What a cluster is rebuilt from comes as one entry.
  options.group.raft.entry_bytes_max = kRestoredBytesMax;
  options.group.raft.uncommitted_bytes_max = 2 * kRestoredBytesMax;
  return options;
}

cluster::EtcdMetadataOptions etcd_metadata_options(const config::ServerConfig& config) {
  auto options = metadata_options<cluster::EtcdMetadataOptions>(config);
  options.advertise = cluster_address(config).text;
  options.may_lead = has_meta_role(config);
  options.etcd = {.endpoints = config.cluster.etcd_endpoints,
                  .ca_file = config.cluster.etcd_tls.ca_file,
                  .cert_file = config.cluster.etcd_tls.cert_file,
                  .key_file = config.cluster.etcd_tls.key_file,
                  .user = config.cluster.etcd_user,
                  .password = config.cluster.etcd_password};
  options.prefix = config.cluster.etcd_prefix;
  while (options.prefix.ends_with('/')) options.prefix.pop_back();
  return options;
}

replication::Options replication_options(const config::ServerConfig& config) {
  replication::Options options;
  options.lease_ms = in_ms(config.cluster.lease_duration).count();
  options.lag_max_ms = in_ms(config.cluster.isr_lag_timeout).count();
  options.pushes = true;
  return options;
}

std::uint8_t node_roles(const config::ServerConfig& config) {
  const auto& names = config.cluster.roles;
  if (names.empty()) return metadata::kAllRoles;
  const auto bit = [&](std::string_view name, metadata::Role role) {
    const bool has = std::ranges::contains(names, name);
    return has ? static_cast<unsigned>(role) : 0U;
  };
  return static_cast<std::uint8_t>(bit("meta", metadata::Role::kMeta) |
                                   bit("ingest", metadata::Role::kIngest) |
                                   bit("query", metadata::Role::kQuery));
}

}  // namespace lynxdb::node
