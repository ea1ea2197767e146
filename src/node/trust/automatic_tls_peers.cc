// The thread that talks to other nodes: joining and rotation.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "cluster/rpc/peer_links.h"
#include "cluster/rpc/tls_probe.h"
#include "node/cluster/shared_store.h"
#include "node/trust/automatic_tls.h"

namespace lynxdb::node {
namespace {

constexpr std::chrono::milliseconds kHandshakeTimeout{500};
constexpr std::chrono::milliseconds kGreetingInterval{500};
constexpr std::chrono::seconds kMemberGreetingInterval{3};
// Without a lease for this long, a node suspects that it has missed something.
constexpr std::chrono::seconds kAdriftAfter{3};
// How long a failure must last to be reported.
constexpr std::chrono::seconds kHandshakePatience{4};
constexpr std::chrono::seconds kTrustPatience{15};
constexpr const char* kClusterPortCause = "cluster_port";

// Keeps `since` at the time when `holds` became true. Returns for how long it has been.
std::chrono::nanoseconds time_held(std::optional<base::SteadyTime>& since, bool holds) {
  if (!holds) since.reset();
  if (holds && !since) since = base::steady_now();
  return since ? base::steady_now() - *since : std::chrono::nanoseconds(0);
}

}  // namespace

bool AutomaticTls::may_be_member(const std::string& address) const {
  constexpr std::chrono::seconds kProbeTimeout{2};
  const std::optional<cluster::TlsPeer> peer = cluster::probe_tls(address, *tls_, kProbeTimeout);
  if (!peer) return false;
  if (peer->has_certificate) return true;
  // It may speak plain text, but a proxy also accepts connections for a node that is down.
  cluster::PeerLinks plain({.own_address = {}});
  const auto answer = plain.hello(address, {}, base::steady_now() + kProbeTimeout);
  return answer && !answer->cluster_id.empty();
}

void AutomaticTls::tend_peers() {
  const Shared shared = this->shared();
  if (shared.has_lease && shared.has_lease()) leased_at_ = base::steady_now();
  const bool is_adrift = base::steady_now() - leased_at_ > kAdriftAfter;
  const bool is_published = shared.keyring->is_published();
  if (is_published && shared.metadata == nullptr && (former_cluster_id_.empty() || is_adrift))
    greet_seeds();

  const Targets targets = is_published ? targets_of(shared) : Targets();
  handshakes_.update(targets, is_adrift, [this](const std::string& address) {
    return stopping_ ? std::nullopt : cluster::probe_tls(address, *tls_, kHandshakeTimeout);
  });
  offer_next_key(shared, targets);
  if (stopping_) return;
  judge_peers(shared);
  if (former_cluster_id_.empty() && !shared.has_lease) judge_admission(shared);
}

// Asks the seeds that accept this node for the addresses of the other members.
void AutomaticTls::greet_seeds() {
  if (base::steady_now() < next_greeting_ || handshakes_.outcomes().empty()) return;
  cluster::PeerLinks links({.own_address = {}, .tls = tls_});
  for (const config::Address& seed : config_.cluster.seeds) {
    if (stopping_) return;
    const std::string address = config::address_text(seed);
    const auto known = handshakes_.outcomes().find(address);
    if (known == handshakes_.outcomes().end() || !known->second.works()) continue;
    const auto answer = links.hello(address, {}, base::steady_now() + kHandshakeTimeout);
    if (!answer || answer->cluster_id.empty()) continue;
    for (const cluster::Peer& member : answer->members) members_.insert(member.address);
  }
  next_greeting_ = base::steady_now() +
                   (former_cluster_id_.empty() ? kGreetingInterval : kMemberGreetingInterval);
}

AutomaticTls::Targets AutomaticTls::targets_of(const Shared& shared) const {
  Targets targets;
  if (shared.metadata == nullptr) {
    for (const config::Address& seed : config_.cluster.seeds)
      targets.push_back({.address = config::address_text(seed)});
    // The leader may be no seed, and has to learn this node's certificate too.
    for (const std::string& address : members_) targets.push_back({.address = address});
    return targets;
  }
  const metadata::StatePtr state = shared.metadata->state();
  for (const auto& [id, node] : state->nodes)
    if (node.name != config_.cluster.node_id)
      targets.push_back({node.cluster_address, node.name, node.incarnation, node.fenced});
  // Before any node has registered, or if all have moved, only the seeds can be found.
  const auto is_seed_unknown = [&](const std::string& address) {
    return address != shared.metadata->address() &&
           std::ranges::find(targets, address, &PeerHandshakes::Target::address) == targets.end();
  };
  for (const config::Address& seed : config_.cluster.seeds)
    if (std::string address = config::address_text(seed); is_seed_unknown(address))
      targets.push_back({.address = std::move(address)});
  return targets;
}

// The old key stays in use until every running member accepts the new one.
void AutomaticTls::offer_next_key(const Shared& shared, const Targets& targets) {
  const std::string id = shared.keyring->next_id();
  const bool is_slow = time_held(rotating_since_, shared.keyring->is_rotating()) > kTrustPatience;
  if (id.empty() || id == shared.accepted_id || base::steady_now() < next_offer_) return;
  cluster::ClusterTls next;
  next.set(std::make_shared<const cluster::TlsMaterial>(shared.keyring->next_material()));
  bool is_accepted = true;
  for (const PeerHandshakes::Target& target : targets) {
    if (stopping_) return;
    const auto peer = cluster::probe_tls(target.address, next, kHandshakeTimeout);
    const bool counts = shared.metadata == nullptr || (!target.name.empty() && !target.is_fenced);
    if (counts && peer && peer->has_certificate && !peer->accepts_ours) is_accepted = false;
  }
  next_offer_ = base::steady_now() + (is_slow ? kHandshakePatience : kGreetingInterval);
  if (is_accepted) update([&](Shared& now) { now.accepted_id = id; });
}

void AutomaticTls::judge_peers(const Shared& shared) {
  const base::SteadyTime now = base::steady_now();
  const std::string cluster_id =
      shared.metadata != nullptr ? shared.metadata->state()->cluster_id : former_cluster_id_;
  std::vector<base::Problem> problems;
  std::map<std::string, std::string> reported;
  std::string obstacle;
  for (const auto& [address, outcome] : handshakes_.outcomes()) {
    if (!outcome.fails() || outcome.tried - outcome.since < kHandshakePatience) continue;
    const Error why = explain_handshake(*outcome.peer, shared.listing(), cluster_id);
    const std::string message =
        fmt::format("no TLS connection to {}: {}", outcome.who(), why.message);
    obstacle = message + "; " + why.suggestion;
    if (reported_[address] != message) log_.fail(obstacle);
    reported[address] = message;
    if (problems.empty() && !outcome.target.name.empty())
      problems.push_back(
          {.cause = kClusterPortCause, .message = message, .advice = why.suggestion});
  }
  reported_ = std::move(reported);
  if (rotating_since_ && now - *rotating_since_ > kTrustPatience)
    problems.push_back(
        {.cause = kClusterPortCause,
         .message = "the new key of the cluster port is not accepted by all nodes yet",
         .advice = "check that all nodes can read and write the object store"});
  const base::MutexLock lock(mutex_);
  problems_ = std::move(problems);
  admission_.obstacle = std::move(obstacle);
}

// A new node whose store is not that of the others must not register, and has to say why.
void AutomaticTls::judge_admission(const Shared& shared) {
  const bool is_formed = shared.metadata != nullptr;
  std::string strangers;
  std::size_t stranger_count = 0;
  std::size_t untrusted = 0;
  std::size_t friends = 0;
  for (const auto& [address, outcome] : handshakes_.outcomes()) {
    if (!outcome.peer || (is_formed && (outcome.target.name.empty() || outcome.target.is_fenced)))
      continue;
    if (outcome.peer->is_trusted) ++friends;
    if (!uses_another_store(*outcome.peer, &shared.keyring->listing())) continue;
    ++untrusted;
    if (shared.listing() == nullptr || *shared.refreshed < outcome.since ||
        outcome.tried - outcome.since < kHandshakePatience)
      continue;
    ++stranger_count;
    strangers += (strangers.empty() ? "" : ", ") + outcome.who();
  }
  std::optional<Error> refusal;
  if (is_formed ? stranger_count > friends : 2 * stranger_count > config_.cluster.seeds.size())
    refusal = SharedStore::outnumbered({.strangers = strangers, .is_outnumbered = true});
  const base::MutexLock lock(mutex_);
  admission_.refusal = std::move(refusal);
  admission_.is_ready = is_formed && untrusted <= friends && shared.keyring->is_published();
}

}  // namespace lynxdb::node
