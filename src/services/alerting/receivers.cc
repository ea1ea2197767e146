#include "services/alerting/receivers.h"

#include <algorithm>
#include <utility>

#include "services/catalog/kinds/allowlist.h"
#include "services/catalog/kinds/receiver.h"

namespace lynxdb::alerting {
namespace {

constexpr std::size_t kReceiverTestThreads = 4;
constexpr std::size_t kReceiverTestsWaitingMax = 2;
constexpr std::chrono::milliseconds kReceiverReportInterval{3000};
constexpr std::chrono::milliseconds kReceiverSyncInterval{250};

bool can_evaluate_rules(const config::ClusterConfig& cluster) {
  return !cluster.enabled || std::ranges::count(cluster.roles, "query") > 0;
}

}  // namespace

Receivers::Receivers(Parts parts, const config::ClusterConfig& cluster)
    : node_name_(std::move(parts.node_name)),
      can_evaluate_(can_evaluate_rules(cluster)),
      messenger_(parts.messenger),
      metadata_(parts.metadata),
      dispatcher_({.clock = &parts.clock,
                   .log = std::move(parts.log),
                   .may_send = std::move(parts.may_send)}),
      tests_(kReceiverTestThreads, kReceiverTestsWaitingMax) {
  parts.messenger.handle<GetReceivers>([this](const GetReceivers&) { return report(); });
}

void Receivers::reload(const config::ServerConfig& config) {
  {
    const base::MutexLock lock(sync_mutex_);
    configured_ = config.alerts;
    synced_revision_.reset();
  }
  sync();
}

void Receivers::sync() {
  const base::MutexLock lock(sync_mutex_);
  const metadata::Records records = metadata_.state()->records;
  const std::uint64_t revision = std::max(records.revision(catalog::kReceiverKind.name),
                                          records.revision(catalog::kAllowlistKind.name));
  if (std::exchange(synced_revision_, revision) == revision) return;
  config::AlertsConfig all = configured_;
  all.receivers = catalog::all_receivers(records, configured_);
  dispatcher_.configure(all);
}

void Receivers::start() {
  syncer_.start([this] {
    sync();
    return kReceiverSyncInterval;
  });
  if (!messenger_.is_in_cluster()) return;
  asker_.start([this] {
    ask_other_nodes();
    return kReceiverReportInterval;
  });
}

bool Receivers::try_test(const std::string& audience, std::string receiver,
                         std::function<void(Result<notify::Outcome>)> done) {
  const auto test = [this, audience, receiver = std::move(receiver), done = std::move(done)] {
    Result<notify::Outcome> outcome = dispatcher_.test(receiver);
    {
      const base::MutexLock ended(mutex_);
      testing_.erase(audience);
    }
    done(std::move(outcome));
  };
  const base::MutexLock lock(mutex_);
  if (testing_.contains(audience) || !tests_.try_submit(test)) return false;
  if (!audience.empty()) testing_.insert(audience);
  return true;
}

void Receivers::stop() {
  dispatcher_.stop();
  tests_.stop();
  asker_.stop();
  syncer_.stop();
}

ReceiverReport Receivers::report() const {
  return {node_name_, can_evaluate_ ? dispatcher_.fingerprint() : "", dispatcher_.heartbeat_error(),
          dispatcher_.status()};
}

// A cluster without receivers makes no calls. Nodes that are down or too old are left out.
void Receivers::ask_other_nodes() {
  std::vector<ReceiverReport> others;
  if (!dispatcher_.status().empty())
    for (auto& [node, reply] : messenger_.ask_others(GetReceivers()))
      if (reply) others.push_back(*std::move(reply));
  const base::MutexLock lock(mutex_);
  others_ = std::move(others);
}

ReceiverOverview Receivers::overview() const {
  std::vector<ReceiverReport> reports = {report()};
  {
    const base::MutexLock lock(mutex_);
    reports.insert(reports.end(), others_.begin(), others_.end());
  }
  std::ranges::sort(reports, {}, &ReceiverReport::node);
  return summarize_receivers(reports);
}

void Receivers::write_status(event::JsonWriter& out) const {
  const ReceiverOverview all = overview();
  if (all.receivers.empty() && all.problems.empty()) return;
  const auto is_failing = [](const auto& receiver) { return !receiver.error.empty(); };
  out.name("receivers").begin_object().member("total", all.receivers.size());
  out.member("failing", std::ranges::count_if(all.receivers, is_failing));
  out.name("problems").strings(all.problems).end_object();
}

void Receivers::write_metrics(metrics::MetricsText& out, bool shows_names) const {
  std::vector<notify::ReceiverStatus> receivers = dispatcher_.status();
  if (!shows_names)
    std::erase_if(receivers, [](const auto& one) { return one.name.contains('/'); });
  out.family("receiver_failing", "gauge", "1 while the latest attempt to reach a receiver failed.");
  for (const auto& one : receivers) out.sample(one.error.empty() ? 0 : 1, {{"receiver", one.name}});
  out.family("receiver_queued_messages", "gauge", "Alert messages waiting for delivery.");
  for (const auto& one : receivers) out.sample(one.queued, {{"receiver", one.name}});
  out.family("receiver_messages_total", "counter", "Alert messages, by their final outcome.");
  for (const auto& one : receivers) {
    out.sample(one.delivered, {{"receiver", one.name}, {"outcome", "delivered"}});
    out.sample(one.failed, {{"receiver", one.name}, {"outcome", "failed"}});
  }
  out.family("receiver_failed_attempts_total", "counter", "Failed requests to a receiver.");
  for (const auto& one : receivers) out.sample(one.failed_attempts, {{"receiver", one.name}});
}

}  // namespace lynxdb::alerting
