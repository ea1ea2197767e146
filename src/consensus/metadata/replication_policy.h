// The replication factor and min_isr that an operator set with SetReplication. The policy is kept
// as a durable record, so it also survives a rebuild or restore. State::replication_factor and
// State::min_isr are the values in effect.
#pragma once

#include <cstdint>
#include <optional>

#include "consensus/metadata/state.h"

namespace lynxdb::metadata {

inline constexpr std::uint32_t kReplicationFactorMax = 7;

struct ReplicationPolicy {
  std::uint32_t replication_factor = 1;
  std::uint32_t min_isr = 1;

  friend bool operator==(const ReplicationPolicy&, const ReplicationPolicy&) = default;
};

bool is_valid(const ReplicationPolicy& policy);

// Empty if the cluster still has the values that it was created with.
std::optional<ReplicationPolicy> stored_replication_policy(const State& state);
// The values in effect, but with the min_isr that the cluster is heading for.
ReplicationPolicy target_replication_policy(const State& state);

// Runs after every command. A higher min_isr takes effect only once every partition has that many
// replicas in sync, so raising it never stops writes. Other changes take effect at once.
void enforce_replication_policy(State& state);

}  // namespace lynxdb::metadata
