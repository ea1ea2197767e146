// Why a Raft group cannot elect a leader although its nodes are running. Pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "cluster/rpc/messages.h"
#include "platform/base/result.h"

namespace lynxdb::cluster {

enum class VoterState : std::uint8_t {
  kReady,
  kSilent,
  kEmptied,  // Its node is running, but without the log.
  kInDoubt,  // It votes only once all voters have answered (raft/restart_guard.h).
};

struct VoterStatus {
  std::string name;
  VoterState state = VoterState::kSilent;
};

// From what answered at a voter's address.
VoterState voter_state(const std::optional<Introduction>& answer, const std::string& cluster_id);

// The cause and its remedy. Empty if a majority is ready, or the others are merely silent.
std::optional<Error> quorum_problem(std::span<const VoterStatus> voters);

}  // namespace lynxdb::cluster
