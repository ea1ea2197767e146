#include "server/sockets/socket_doors.h"

#include <algorithm>
#include <utility>

#include "platform/base/index_name.h"
#include "server/auth/gate.h"
#include "server/sockets/datagram_port.h"
#include "server/sockets/protocols.h"
#include "server/sockets/stream_port.h"
#include "services/auth/audit_log.h"
#include "services/auth/caller.h"

namespace lynxdb::server {
namespace sockets {
namespace {

// Senders of datagrams cannot be made to wait, so more of theirs is kept.
constexpr std::size_t kDatagramQueueBytes = 128U << 20U;

Result<> check_door_index(const std::string& index) {
  if (base::is_index_name(index) && index != auth::kAuditIndex && index != auth::kAlertsIndex)
    return {};
  return Error{ErrorCode::kInvalidArgument, "events cannot be stored in the index '" + index + "'",
               "use letters, digits, '_', '.' and '-'; _audit and _alerts are reserved"};
}

Result<std::shared_ptr<SSL_CTX>> door_tls(const config::ServerConfig& config,
                                          const std::string& client_ca_file) {
  CertificateFiles files{config.tls.cert_file, config.tls.key_file};
  if (files.certificate.empty() && config.data_dir.empty())
    return Error{ErrorCode::kInvalidArgument, "there is no certificate",
                 "set tls.cert_file and tls.key_file"};
  if (files.certificate.empty()) files = TRY(self_signed_certificate(config.data_dir));
  return load_port_tls(files, client_ca_file);
}

// As a request with this key would be, so that modes, counters and the audit log are the same.
Result<Admission> admit_fluent(Gate& gate, const std::string& index, std::string_view api_key,
                               const std::string& peer) {
  Request head;
  head.method = Method::kPost;
  head.method_text = "FORWARD";
  head.client = head.peer = peer;
  head.headers.add("X-LynxDB-Token", api_key);
  Route route;
  route.pattern = "fluent.listen";
  route.needs = auth::Permission::kIngest;
  route.refusal = [](const Request&, const ApiError& error) {
    return Response{.body = error.code == "AUTH_REQUIRED" ? "the user name is not an API key"
                                                          : error.message};
  };
  if (gate.defers(route)) return Error{ErrorCode::kUnavailable, "this node is catching up"};
  if (const std::optional<Response> refusal = gate.admit(head, route))
    return Error{ErrorCode::kForbidden, refusal->body};
  Admission admission{.still_holds = gate.watch(head),
                      .is_in_doubt = [&gate] { return gate.authority().is_catching_up(); }};
  if (head.caller != nullptr)
    admission.check_source = [caller = head.caller, index](std::string_view source) {
      return caller->check_write(index, source);
    };
  if (head.caller != nullptr) admission.key = head.caller->presented_key();
  return admission;
}

struct Door {
  std::string name;
  const std::optional<config::Address>& address;
  ingest::Origin origin;
  std::unique_ptr<DatagramReader> (*make_reader)() = nullptr;
  MakeSession make_session{};
  std::optional<std::string> tls_client_ca_file{};  // None: no TLS. "": any sender.
};

std::vector<Door> doors_of(const config::ServerConfig& config, const FluentAccess& access) {
  const ingest::Origin syslog{.sourcetype = config.syslog.parser == "raw" ? "raw" : "",
                              .index = config.syslog.index};
  const ingest::Origin gelf{.index = config.gelf.index};
  return {{"syslog.udp", config.syslog.udp, syslog, make_syslog_reader},
          {"syslog.tcp", config.syslog.tcp, syslog, nullptr, make_syslog_session},
          {"syslog.tls", config.syslog.tls, syslog, nullptr, make_syslog_session,
           config.syslog.client_ca_file},
          {"gelf.udp", config.gelf.udp, gelf, make_gelf_reader},
          {"gelf.tcp", config.gelf.tcp, gelf, nullptr, make_gelf_session},
          {"fluent.listen", config.fluent.listen, ingest::Origin{.index = config.fluent.index},
           nullptr, [&access](Link& link) { return make_fluent_session(link, access); },
           config.fluent.tls ? std::optional<std::string>("") : std::nullopt}};
}

struct PortMetric {
  std::string_view name;
  std::string_view help;
  std::atomic<std::uint64_t> PortCounters::* value;
};

constexpr PortMetric kPortMetrics[] = {
    {"door_received_total", "Messages read.", &PortCounters::received},
    {"door_stored_total", "Messages stored.", &PortCounters::stored},
    {"door_refused_total", "Messages that can never be stored.", &PortCounters::refused},
    {"door_dropped_total", "Datagrams and messages that were lost.", &PortCounters::dropped},
    {"door_senders_refused_total", "Connections and datagrams that were rejected.",
     &PortCounters::senders_refused},
    {"door_connections", "Open connections.", &PortCounters::connections},
    {"door_waiting_bytes", "Memory used by messages waiting to be stored.",
     &PortCounters::waiting_bytes}};

}  // namespace
}  // namespace sockets

struct SocketDoors::Impl {
  struct TlsPort {
    sockets::StreamPort* port;
    std::string client_ca_file;
  };

  Result<std::unique_ptr<sockets::Port>> make_port(const config::ServerConfig& config,
                                                   const sockets::Door& door);

  ingest::Ingester& ingester;
  Gate& gate;
  shippers::Registry& registry;
  const base::Log log;
  sockets::FluentAccess fluent_access{};
  std::vector<std::unique_ptr<sockets::Port>> ports{};
  std::vector<TlsPort> tls_ports{};
  ConnectionLimit* limit = nullptr;
};

Result<std::unique_ptr<sockets::Port>> SocketDoors::Impl::make_port(
    const config::ServerConfig& config, const sockets::Door& door) {
  TRY(sockets::check_door_index(door.origin.index));
  sockets::PortOptions options{.name = door.name,
                               .address = door.address.value_or(config::Address{}),
                               .allowed = config.ingest.allowed_networks,
                               .queue = {.origin = door.origin},
                               .log = log,
                               .registry = &registry};
  if (door.make_reader != nullptr) {
    options.queue.full_bytes = sockets::kDatagramQueueBytes;
    return std::unique_ptr<sockets::Port>(
        std::make_unique<sockets::DatagramPort>(std::move(options), ingester, door.make_reader()));
  }
  sockets::StreamOptions stream{
      .make_session = door.make_session, .connections_max = limit->per_listener(), .limit = limit};
  stream.held_bytes_max =
      std::max<std::size_t>(stream.held_bytes_max, 2 * config.ingest.max_body_bytes);
  if (door.tls_client_ca_file)
    stream.tls = TRY(sockets::door_tls(config, *door.tls_client_ca_file));
  auto port =
      std::make_unique<sockets::StreamPort>(std::move(options), ingester, std::move(stream));
  if (door.tls_client_ca_file) tls_ports.push_back({port.get(), *door.tls_client_ca_file});
  return std::unique_ptr<sockets::Port>(std::move(port));
}

SocketDoors::SocketDoors(ingest::Ingester& ingester, Gate& gate, shippers::Registry& registry,
                         base::Log log)
    : impl_(new Impl{ingester, gate, registry, std::move(log)}) {}

SocketDoors::~SocketDoors() = default;

Result<> SocketDoors::open(const config::ServerConfig& config, ConnectionLimit& limit) {
  impl_->limit = &limit;
  Gate& gate = impl_->gate;
  impl_->fluent_access = {
      .shared_key = config.fluent.shared_key,
      .asks_for_key = [&gate] { return gate.authority().mode() != auth::Mode::kOff; },
      .admit = std::bind_front(sockets::admit_fluent, std::ref(gate), config.fluent.index)};
  for (const sockets::Door& door : sockets::doors_of(config, impl_->fluent_access)) {
    if (!door.address) continue;
    auto made = impl_->make_port(config, door);
    if (!made) return Error(made.error()).in(door.name);
    sockets::Port& port = *impl_->ports.emplace_back(std::move(*made));
    TRY(port.start());
    impl_->log(base::Severity::kInfo, door.name + ": listening on " +
                                          config::address_text(port.address()) + " for the index " +
                                          door.origin.index);
  }
  return {};
}

Result<> SocketDoors::reload(const config::ServerConfig& config) {
  for (const Impl::TlsPort& one : impl_->tls_ports)
    one.port->set_tls(TRY(sockets::door_tls(config, one.client_ca_file)));
  return {};
}

void SocketDoors::begin_stop() {
  for (const auto& port : impl_->ports) port->begin_stop();
}

void SocketDoors::stop(std::chrono::nanoseconds grace) {
  const sockets::Instant deadline = std::chrono::steady_clock::now() + grace;
  begin_stop();
  for (const auto& port : impl_->ports) port->stop(deadline);
}

void SocketDoors::write_metrics(metrics::MetricsText& out) const {
  for (const sockets::PortMetric& metric : sockets::kPortMetrics) {
    out.family(metric.name, metric.name.ends_with("_total") ? "counter" : "gauge", metric.help);
    for (const auto& port : impl_->ports)
      out.sample((port->counters().*metric.value).load(), {{"door", port->name()}});
  }
}

}  // namespace lynxdb::server
