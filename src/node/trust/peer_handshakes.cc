#include "node/trust/peer_handshakes.h"

#include <fmt/format.h>

#include <utility>

namespace lynxdb::node {
namespace {

// A fresh failure usually ends as soon as one side has read the other's certificate.
constexpr std::chrono::seconds kEagerPeriod{3};
constexpr std::chrono::milliseconds kEagerRetry{200};
constexpr std::chrono::seconds kFailureRetry{2};
constexpr std::chrono::seconds kSuccessRetry{5};

bool is_handshake_due(const PeerHandshakes::Outcome& last, bool is_doubted,
                      base::Clock::Monotonic now) {
  if (last.works()) return is_doubted && now - last.tried >= kSuccessRetry;
  if (now - last.since < kEagerPeriod) return now - last.tried >= kEagerRetry;
  return now - last.tried >= kFailureRetry;
}

bool is_same_answer(const std::optional<cluster::TlsPeer>& a,
                    const std::optional<cluster::TlsPeer>& b) {
  if (!a || !b) return !a && !b;
  return a->certificate_id == b->certificate_id && a->has_certificate == b->has_certificate &&
         a->is_trusted == b->is_trusted && a->accepts_ours == b->accepts_ours;
}

}  // namespace

std::string PeerHandshakes::Outcome::who() const {
  return target.name.empty() ? target.address : fmt::format("{} ({})", target.name, target.address);
}

void PeerHandshakes::update(const std::vector<Target>& targets, bool doubts_all,
                            const Probe& probe) {
  std::map<std::string, Outcome> outcomes;
  for (const Target& target : targets) {
    if (outcomes.contains(target.address)) continue;
    const auto last = outcomes_.find(target.address);
    const bool is_new =
        last == outcomes_.end() || last->second.target.incarnation != target.incarnation;
    Outcome outcome = is_new ? Outcome{.target = target} : last->second;
    outcome.target = target;
    if (is_new || is_handshake_due(outcome, doubts_all || target.is_fenced, clock_.monotonic())) {
      std::optional<cluster::TlsPeer> peer = probe(target.address);
      outcome.tried = clock_.monotonic();
      if (is_new || !is_same_answer(peer, outcome.peer)) outcome.since = outcome.tried;
      outcome.peer = std::move(peer);
    }
    outcomes.emplace(target.address, std::move(outcome));
  }
  outcomes_ = std::move(outcomes);
}

bool uses_another_store(const cluster::TlsPeer& peer, const TrustListing* listing) {
  // A node opens its port only after it has published its certificate.
  return listing != nullptr && !peer.certificate_id.empty() && !peer.is_trusted &&
         listing->find(peer.certificate_id) == nullptr;
}

Error explain_handshake(const cluster::TlsPeer& peer, const TrustListing* listing,
                        const std::string& own_cluster_id) {
  const auto because = [](std::string message, std::string suggestion) {
    return Error{ErrorCode::kUnavailable, std::move(message), std::move(suggestion)};
  };
  if (!peer.has_certificate)
    return because(
        "it hung up or does not offer TLS",
        "if it is running, check that this is its cluster port, and that it has the same "
        "cluster.tls.auto and does not run 0.9.0 or older");
  if (peer.certificate_id.empty())
    return because("it presents a certificate of its own",
                   "cluster.tls.enabled must be the same on all nodes");
  if (peer.is_trusted)
    return because("it does not accept the certificate of this node",
                   "check that both nodes use the same object store and can reach it");
  if (listing == nullptr)
    return because("its certificate is not known here, and the object store does not answer",
                   "check the `storage` settings and the network");
  const PublishedCertificate* const published = listing->find(peer.certificate_id);
  if (published == nullptr)
    return because("its object store differs from that of this node",
                   "give all nodes the same storage.s3_bucket, storage.s3_prefix and "
                   "storage.object_store");
  if (!published->counts_for(own_cluster_id))
    return because(fmt::format("it belongs to cluster {}, and this node's data_dir to {}",
                               published->group, own_cluster_id),
                   "correct cluster.seeds, or start one of the two with an empty data_dir");
  return because(published->key() + " in the object store cannot be read",
                 "delete that object, and its node publishes a new one");
}

}  // namespace lynxdb::node
