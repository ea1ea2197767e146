// What the commands on nodes, copies, keys and searches change. A refused command may leave `state`
// half changed: the caller throws it away.
#pragma once

#include "consensus/metadata/command.h"
#include "platform/base/result.h"

namespace lynxdb::metadata {

Result<> change(State& state, const RegisterNode& command);
Result<> change(State& state, const FenceNode& command);
Result<> change(State& state, const UnfenceNode& command);
Result<> change(State& state, const RemoveNode& command);
Result<> change(State& state, const DrainNode& command);
Result<> change(State& state, const WantRebalance& command);
Result<> change(State& state, const RaiseFeatureLevel& command);
Result<> change(State& state, const ChangeIsr& command);
Result<> change(State& state, const AssignReplicas& command);
Result<> change(State& state, const MoveLeader& command);
Result<> change(State& state, const AcceptLoss& command);
Result<> change(State& state, const ElectLeaders& command);
Result<> change(State& state, const CreateKey& command);
Result<> change(State& state, const RevokeKey& command);
Result<> change(State& state, const NoteKeyUse& command);
Result<> change(State& state, const SaveSearch& command);
Result<> change(State& state, const DeleteSearch& command);
Result<> change(State& state, const ChangeRecords& command);
Result<> change(State& state, const SetZone& command);
Result<> change(State& state, const SetReplication& command);

inline Error conflict(std::string what) { return Error{ErrorCode::kConflict, std::move(what)}; }
inline std::string name_of(PartitionId partition) {
  return "partition " + std::to_string(partition.value());
}

Result<PartitionState*> partition_of(State& state, PartitionId id);
Result<> expect_leader_epoch(PartitionId id, const PartitionState& partition, LeaderEpoch epoch);

}  // namespace lynxdb::metadata
