// Tries TLS handshakes with other nodes, to explain those that fail.
// A handshake also makes the other node look for new certificates.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cluster/rpc/tls_probe.h"
#include "node/trust/trust_layout.h"
#include "platform/base/clock.h"
#include "platform/base/result.h"

namespace lynxdb::node {

// For one thread.
class PeerHandshakes {
 public:
  struct Target {
    std::string address;
    std::string name{};  // "" for a seed.
    std::uint64_t incarnation = 0;
    bool is_fenced = false;
  };

  struct Outcome {
    Target target;
    std::optional<cluster::TlsPeer> peer{};  // Nothing: no answer.
    base::Clock::Monotonic since{};          // It has been the same since then.
    base::Clock::Monotonic tried{};

    bool works() const { return peer && peer->is_trusted && peer->accepts_ours; }
    bool fails() const { return peer && !works(); }
    std::string who() const;
  };

  using Probe = std::function<std::optional<cluster::TlsPeer>(const std::string& address)>;

  explicit PeerHandshakes(const base::Clock& clock = base::real_clock()) : clock_(clock) {}

  // Probes the targets that are due, and forgets all other nodes. One that worked is tried again
  // only if it is fenced or replaced, or with `doubts_all`.
  void update(const std::vector<Target>& targets, bool doubts_all, const Probe& probe);
  const std::map<std::string, Outcome>& outcomes() const { return outcomes_; }  // By address.

 private:
  const base::Clock& clock_;
  std::map<std::string, Outcome> outcomes_;
};

// Whether the peer's certificate is in another object store. `listing` is null if this node's store
// does not answer.
bool uses_another_store(const cluster::TlsPeer& peer, const TrustListing* listing);
// Why a handshake failed, as a sentence about "it", with a suggestion.
Error explain_handshake(const cluster::TlsPeer& peer, const TrustListing* listing,
                        const std::string& own_cluster_id);

}  // namespace lynxdb::node
