#include "node/cluster/certificate_watch.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <ctime>
#include <utility>

#include "node/cluster/cluster_settings.h"
#include "platform/base/runtime.h"

namespace lynxdb::node {
namespace {

using std::chrono::milliseconds;

constexpr std::chrono::seconds kInterval{5};
// At other nodes whose certificates are known and fine.
constexpr std::chrono::seconds kOthersInterval{30};
constexpr milliseconds kProbeTimeout{500};
constexpr std::int64_t kDayS = 86'400;
// Of its life when people are told: two weeks, or the last quarter of one that is renewed often.
constexpr std::int64_t kWarnDays = 14;
constexpr std::int64_t kWarnPart = 4;

constexpr std::string_view kRenew = "replace it: it is read without a restart";

double days_until(std::int64_t unix_s) {
  return static_cast<double>(unix_s - std::time(nullptr)) / static_cast<double>(kDayS);
}

std::optional<std::int64_t> in_ns(std::int64_t unix_s) { return unix_s * 1'000'000'000; }

// `seen` by a node whose own certificate is fine.
CertificateFault fault_of(const std::string& node, const cluster::TlsPeer& seen) {
  CertificateFault fault{.keeps_apart = !seen.problem.empty()};
  if (seen.valid_until_s != 0 && seen.valid_until_s < std::time(nullptr)) {
    fault.message = fmt::format("the certificate of {} expired on {}", node,
                                cluster::utc_text(seen.valid_until_s));
    fault.advice = fmt::format(
        "renew the file that cluster.tls.cert_file of {} names: it is read without a restart",
        node);
    fault.since_ns = in_ns(seen.valid_until_s);
  } else if (fault.keeps_apart) {
    fault.message = fmt::format("no new connections to {}: {}", node, seen.problem);
    fault.advice = "check cluster.tls of this node and of " + node;
  }
  return fault;
}

}  // namespace

CertificateWatch::CertificateWatch(const config::ServerConfig& config, cluster::ClusterTlsPtr tls,
                                   const NodeLog& log)
    : config_(config),
      is_automatic_(tls != nullptr && tls->is_automatic()),
      tls_(is_automatic_ ? nullptr : std::move(tls)),
      log_(log),
      own_address_(cluster_address(config).text) {
  if (tls_ != nullptr) thread_.start([this] { return step(); });
}

std::string CertificateWatch::kind() const {
  if (is_automatic_) return "automatic";
  return tls_ == nullptr ? "off" : "configured";
}

void CertificateWatch::stop() {
  stopping_ = true;
  thread_.stop();
}

void CertificateWatch::set_metadata(const metadata::MetadataStore& metadata) {
  const base::MutexLock lock(mutex_);
  metadata_ = &metadata;
}

milliseconds CertificateWatch::step() {
  read_files();
  warn_of_end();
  for (const Node& node : others())
    if (!stopping_) look_at(node);
  return kInterval;
}

void CertificateWatch::read_files() {
  if (tls_ == nullptr) return;
  const Result<bool> renewed = tls_->read_again();
  const std::string wrong = renewed ? "" : renewed.error().message;
  {
    const base::MutexLock lock(mutex_);
    if (std::exchange(wrong_files_, wrong) == wrong && !wrong.empty()) return;
  }
  if (!wrong.empty()) log_.warn(wrong + "; the previous certificate stays in use");
  if (renewed && *renewed)
    log_.note("the certificates of the cluster port were re-read: valid until " +
              cluster::utc_text(tls_->now()->valid_until_s));
}

void CertificateWatch::warn_of_end() {
  const cluster::TlsMaterialPtr tls = tls_->now();
  const std::int64_t left_s = tls->valid_until_s - std::time(nullptr);
  const auto days = static_cast<std::int64_t>(std::floor(days_until(tls->valid_until_s)));
  if (left_s >= std::min(kWarnDays * kDayS, tls->lifetime_s / kWarnPart) || days == warned_days_)
    return;
  warned_days_ = days;
  const std::string end = cluster::utc_text(tls->valid_until_s);
  if (days < 0) {
    log_.fail(
        fmt::format("{}: the certificate was valid until {}, and other nodes refuse new "
                    "connections; {}",
                    tls->first_to_end, end, kRenew));
  } else {
    log_.warn(fmt::format("{}: the certificate expires on {}; {}", tls->first_to_end, end, kRenew));
  }
}

std::vector<CertificateWatch::Node> CertificateWatch::others() const {
  std::vector<Node> nodes;
  const base::MutexLock lock(mutex_);
  if (metadata_ != nullptr) {
    for (const auto& [id, node] : metadata_->state()->nodes)
      if (node.name != config_.cluster.node_id) nodes.push_back({node.name, node.cluster_address});
    return nodes;
  }
  for (const config::Address& seed : config_.cluster.seeds)
    if (std::string address = config::address_text(seed); address != own_address_)
      nodes.push_back({"", std::move(address)});
  return nodes;
}

void CertificateWatch::look_at(const Node& node) {
  Look& look = looks_[node.address];
  const auto now = base::steady_now();
  const bool may_be_fine = look.is_fine && look.name == node.name && !has_ended(node.address);
  if (may_be_fine && now < look.at + kOthersInterval) return;
  auto peer = cluster::probe_tls(node.address, *tls_, kProbeTimeout);
  // It may just have been stopped.
  if (peer && !peer->problem.empty()) peer = cluster::probe_tls(node.address, *tls_, kProbeTimeout);
  keep(node.address, peer);
  if (!peer) return;  // That it is away is told elsewhere.
  const Look before = std::exchange(look, {node.name, peer->problem, peer->problem.empty(), now});
  const std::string who =
      node.name.empty() ? node.address : fmt::format("{} ({})", node.name, node.address);
  if (look.is_fine) {
    if (!before.problem.empty())
      log_.note("certificates do not keep this node from " + who + " any longer");
  } else if (before.problem != look.problem || before.name != look.name) {
    log_.fail(fmt::format("no new connections to {}: {}", who, look.problem));
  }
}

void CertificateWatch::keep(const std::string& address,
                            const std::optional<cluster::TlsPeer>& peer) {
  const base::MutexLock lock(mutex_);
  cluster::TlsPeer& seen = seen_[address];
  seen.problem = peer ? peer->problem : "";
  if (peer && peer->valid_until_s != 0) seen.valid_until_s = peer->valid_until_s;
}

// This node's or the other one's.
bool CertificateWatch::has_ended(const std::string& address) const {
  const std::int64_t now_s = std::time(nullptr);
  if (tls_->now()->valid_until_s < now_s) return true;
  const base::MutexLock lock(mutex_);
  const auto known = seen_.find(address);
  return known != seen_.end() && known->second.valid_until_s < now_s;
}

CertificateFaults CertificateWatch::faults(const metadata::State& state) const {
  CertificateFaults faults;
  if (tls_ == nullptr) return faults;
  const cluster::TlsMaterialPtr own = tls_->now();
  const bool has_own_ended = own->valid_until_s < std::time(nullptr);
  if (has_own_ended)
    faults[config_.cluster.node_id] = {
        .message = fmt::format("the certificate of {} expired on {} ({})", config_.cluster.node_id,
                               cluster::utc_text(own->valid_until_s), own->first_to_end),
        .advice = "renew that file: it is read without a restart",
        .since_ns = in_ns(own->valid_until_s)};
  const base::MutexLock lock(mutex_);
  for (const auto& [id, node] : state.nodes) {
    const auto seen = seen_.find(node.cluster_address);
    if (seen == seen_.end() || node.name == config_.cluster.node_id) continue;
    CertificateFault fault = fault_of(node.name, seen->second);
    if (has_own_ended && !fault.since_ns) fault.message.clear();
    if (fault.keeps_apart || !fault.message.empty()) faults[node.name] = std::move(fault);
  }
  return faults;
}

std::optional<double> CertificateWatch::days_left(const metadata::NodeEntry& node) const {
  if (tls_ == nullptr) return std::nullopt;
  if (node.name == config_.cluster.node_id) return days_until(tls_->now()->valid_until_s);
  const base::MutexLock lock(mutex_);
  const auto known = seen_.find(node.cluster_address);
  if (known == seen_.end() || known->second.valid_until_s == 0) return std::nullopt;
  return days_until(known->second.valid_until_s);
}

}  // namespace lynxdb::node
