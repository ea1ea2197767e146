#include "cluster/liveness/link_watch.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "platform/base/rare_path.h"

namespace lynxdb::cluster {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kSmallProbeInterval{1000};
constexpr milliseconds kLargeProbeInterval{2000};
constexpr milliseconds kProbePauseMin{100};
constexpr milliseconds kRoundDelayMax{500};
constexpr milliseconds kLinkHandoverPause{3000};

milliseconds probe_pause_until(base::SteadyTime next) {
  return std::max(kProbePauseMin,
                  std::chrono::duration_cast<milliseconds>(next - base::steady_now()));
}

bool has_only_complete_replica(const metadata::State& state, metadata::NodeId node) {
  return std::ranges::any_of(state.partitions, [&](const auto& entry) {
    const metadata::Replication& copies = entry.second.copies;
    return copies.isr.size() + copies.elr.size() + copies.restarted.size() == 1 &&
           std::ranges::count(copies.isr, node) + std::ranges::count(copies.elr, node) == 1;
  });
}

base::Problem broken_link_problem(LinkFault fault, const std::vector<std::string>& peers) {
  const std::string links = fmt::format("the link to {}", fmt::join(peers, " and to "));
  base::Problem problem{.cause = "broken_link",
                        .message = links + " works again",
                        .advice = "wait: the link is used again once it has proved stable",
                        .blocks_restart = true};
  if (fault == LinkFault::kCut) {
    problem.message = links + " is cut, although both ends are running";
    problem.advice = "check the routes and firewalls between their cluster ports, both ways";
  } else if (fault == LinkFault::kDropsLargePackets) {
    problem.message = links + " drops large packets";
    problem.advice = "check the MTU of these machines, and of the network between them";
  }
  return problem;
}

}  // namespace

LinkWatch::LinkWatch(MetadataEngine& metadata, LinkWatchOptions options)
    : metadata_(metadata),
      options_(std::move(options)),
      calls_(*options_.network, options_.tls, metadata.state()->cluster_id) {
  small_.start([this] { return send_small_probes(); });
  large_.start([this] { return send_large_probes(); });
}

void LinkWatch::stop() {
  calls_.stop();
  small_.stop();
  large_.stop();
}

milliseconds LinkWatch::send_small_probes() {
  const base::SteadyTime next = base::steady_now() + kSmallProbeInterval;
  const metadata::StatePtr state = metadata_.state();
  const metadata::NodeEntry* const own = metadata::find_node(*state, options_.own_name);
  if (own == nullptr) return kProbePauseMin;
  run_round(*state, *own);
  log_changes();
  if (!fitness()) {
    base::reached<"liveness: a node withdraws from a broken link">();
    pass_on_metadata(*state);
  }
  round_due_ = std::max(next, base::steady_now());
  return probe_pause_until(next);
}

void LinkWatch::run_round(const metadata::State& state, const metadata::NodeEntry& own) {
  const LinkTable::Self self{.node = own.id,
                             .has_lease = options_.has_lease(),
                             .is_fit = options_.is_fit(),
                             .is_ingest = own.has(metadata::Role::kIngest),
                             .is_irreplaceable = has_only_complete_replica(state, own.id),
                             .has_stalled = base::steady_now() > round_due_ + kRoundDelayMax};
  std::set<metadata::NodeId> peers;
  for (const auto& [id, node] : state.nodes)
    if (id != own.id) peers.insert(id);
  {
    const base::MutexLock lock(mutex_);
    table_.begin_round(self, peers);
  }
  for (const metadata::NodeId peer : peers) {
    const auto reply = calls_.send_small(state.nodes.at(peer).cluster_address, probe_for(peer));
    const base::MutexLock lock(mutex_);
    table_.record_small(peer, reply ? std::optional(*reply) : std::nullopt);
  }
  const base::MutexLock lock(mutex_);
  table_.end_round();
}

milliseconds LinkWatch::send_large_probes() {
  const base::SteadyTime next = base::steady_now() + kLargeProbeInterval;
  const metadata::StatePtr state = metadata_.state();
  for (const auto& [id, node] : state->nodes) {
    if (!answers(id)) continue;
    const bool has_passed = calls_.send_large(node.cluster_address, probe_for(id)).has_value();
    const base::MutexLock lock(mutex_);
    table_.record_large(id, has_passed);
  }
  return probe_pause_until(next);
}

void LinkWatch::pass_on_metadata(const metadata::State& state) {
  if (base::steady_now() < next_handover_ || !metadata_.leads()) return;
  const auto voters = metadata_.voters();
  const LinkStatus links = status();
  std::vector<std::uint64_t> successors;
  for (const auto& [id, node] : state.nodes) {
    const bool may_lead = voters ? voters->contains(node.raft_id) : node.has(metadata::Role::kMeta);
    if (may_lead && answers(id) && !links.withdrawn.contains(id))
      successors.push_back(node.raft_id);
  }
  if (successors.empty()) return;
  metadata_.pass_leadership(successors[handovers_++ % successors.size()]);
  next_handover_ = base::steady_now() + kLinkHandoverPause;
}

void LinkWatch::log_changes() {
  std::vector<base::Problem> problems;
  check(problems);
  if (problems == logged_) return;
  for (const base::Problem& problem : problems)
    options_.log(problem.message + "; " + problem.advice);
  if (problems.empty()) options_.log("this node has no broken links any more");
  logged_ = std::move(problems);
}

void LinkWatch::check(std::vector<base::Problem>& out) const {
  const LinkStatus links = status();
  const metadata::StatePtr state = metadata_.state();
  std::map<LinkFault, std::vector<std::string>> peers;
  for (const auto& [id, link] : links.broken)
    if (const auto node = state->nodes.find(id); node != state->nodes.end())
      peers[link.is_recovering ? LinkFault::kNone : link.fault].push_back(node->second.name);
  for (const auto& [fault, names] : peers) out.push_back(broken_link_problem(fault, names));
}

Result<ProbeReply> LinkWatch::reply_to(const Probe& probe) const {
  const base::MutexLock lock(mutex_);
  if (auto reply = table_.reply_to(probe)) return *std::move(reply);
  return Error{ErrorCode::kUnavailable, "the probe is meant for another node"};
}

Result<> LinkWatch::fitness() const {
  const base::MutexLock lock(mutex_);
  if (!table_.is_withdrawn()) return {};
  return Error{ErrorCode::kUnavailable, "this node has withdrawn because of a broken link",
               "use another node; `lynxdb status` names the link"};
}

LinkStatus LinkWatch::status() const {
  const base::MutexLock lock(mutex_);
  return table_.status();
}

Probe LinkWatch::probe_for(metadata::NodeId peer) const {
  const base::MutexLock lock(mutex_);
  return table_.probe_for(peer);
}

bool LinkWatch::answers(metadata::NodeId peer) const {
  const base::MutexLock lock(mutex_);
  return table_.answers(peer);
}

}  // namespace lynxdb::cluster
